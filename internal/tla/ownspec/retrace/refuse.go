package retrace

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"regexp"

	"github.com/viewstamp/viewstamp/internal/steplog"
	"github.com/viewstamp/viewstamp/internal/tla/ownspec/explain"
	"github.com/viewstamp/viewstamp/internal/tla/ownspec/stepper"
	"github.com/viewstamp/viewstamp/internal/tla/term"
)

// refuse says why no step leads from a path to a goal. from is nil for the first state.
func (t tracer) refuse(from *path, g goal) (*Result, error) {
	if from == nil {
		return t.refuseFirst(g)
	}
	stop := &explain.Stop{Number: g.number, Action: g.action}
	r := &Result{Run: t.runOf(from)}
	r.Run.Stop = stop
	why, err := t.findCause(from, g, stop)
	if errors.Is(err, stepper.ErrUndefined) {
		why, err = err.Error(), nil
	}
	action := g.action
	if d := stop.Step; action == "" && len(stop.Guards) > 0 && d.Named >= 0 {
		action = d.Calls[d.Named].Name
		if d.Outer >= 0 && d.Outer != d.Named {
			action = d.Calls[d.Outer].Name + " > " + action
		}
	}
	r.Reason = fmt.Sprintf("the spec does not allow %s, %s: %s", r.Run.StepTo(g.number),
		cmp.Or(action, t.spec.Next), why)
	return r, err
}

// findCause completes a stop, and returns its cause in one line. A repair has usually added a guard
// to an action, or else changed its effect.
func (t tracer) findCause(from *path, g goal, stop *explain.Stop) (string, error) {
	q := t.query(g, g.action)
	blocked, err := t.spec.FindBlocked(from.number, q)
	if err != nil {
		return "", err
	}
	if len(blocked.Guards) > 0 {
		stop.Blocked = blocked
		return t.falseAt("guard", blocked.Guards[0]), nil
	}
	nearest, err := t.nearest(from, g)
	if err != nil {
		return "", err
	}
	if nearest != nil {
		stop.Why = []string{"the file differs from its result by:"}
		for _, line := range explain.Changes(nearest, g.exact) {
			stop.Why = append(stop.Why, "  "+line)
		}
		stop.State, stop.IsNearest = nearest, true
		stop.Step, err = t.spec.Derive(from.state, nearest, q.Call)
		if err == nil && stop.Step != nil {
			stop.Ranges, err = t.spec.Ranges(stop.Step, from.state)
		}
		return "the spec's nearest step leads to another state", err
	}
	why, err := t.obstacle(from, g, g.action)
	stop.Why = append([]string{why.Summary}, why.Details...)
	return why.Summary, err
}

// nearest returns the successor that differs least from a goal with types, or nil.
func (t tracer) nearest(from *path, g goal) (best *term.Term, err error) {
	if g.exact == nil {
		return nil, nil
	}
	answer, err := t.ask(from, t.query(goal{}, g.action))
	least := 0
	for _, step := range answer.Steps[:min(len(answer.Steps), fitsMax)] {
		state, err := t.spec.Values(step.To)
		if err != nil {
			return nil, err
		}
		if d := distance(state, g.exact); best == nil || d < least {
			best, least = state, d
		}
	}
	return best, err
}

var word = regexp.MustCompile(`\w+`)

// distance counts the paths at which two states differ, and the words that only one of them has.
// A reply with another field is thus nearer than no reply.
func distance(state, wanted *term.Term) int {
	sum, surplus := len(explain.Changes(state, wanted)), map[string]int{}
	for i, name := range wanted.Keys {
		for _, w := range word.FindAllString(wanted.Parts[i].Text, -1) {
			surplus[name.Text+w]++
		}
		for _, w := range word.FindAllString(state.At(name).Text, -1) {
			surplus[name.Text+w]--
		}
	}
	for _, count := range surplus {
		sum += max(count, -count)
	}
	return sum
}

// obstacle explains the attempt that came furthest, as for a line of a log.
func (t tracer) obstacle(from *path, g goal, action string) (stepper.Explanation, error) {
	q := t.query(g, action)
	q.Explain, q.InTLA = true, true
	answer, err := t.ask(from, q)
	line := &steplog.Event{Call: q.Call, State: maps.Clone(q.State)}
	for i := 0; g.exact != nil && i < len(g.exact.Keys); i++ {
		line.State[g.exact.Keys[i].Name()] = g.exact.Parts[i]
	}
	return t.spec.Explain(answer.Obstacle, line, "the file"), err
}

func (t tracer) refuseFirst(g goal) (*Result, error) {
	r := &Result{Reason: "state 1 is no initial state of the spec: "}
	r.Run.Stop = &explain.Stop{}
	if g.isWhole {
		if f, _ := t.spec.RefuteInitial(g.exact); f != nil { // After an error, the values say more.
			r.Reason += t.falseAt("formula", f)
			r.Run.States, r.Run.Actions = []*term.Term{g.exact}, []string{""}
			r.Run.Stop.Guards = []*stepper.Falsehood{f}
			return r, nil
		}
	}
	why, err := t.obstacle(nil, g, "")
	r.Reason += why.Summary
	return r, err
}

// falseAt names a false formula. It quotes only one of a single line, whose layout has no meaning.
func (t tracer) falseAt(kind string, f *stepper.Falsehood) string {
	text := fmt.Sprintf("the %s at %v is false", kind, f.Place)
	if f.Place.Line == f.Place.LastLine {
		text += ": " + t.spec.Quote(f.Place)
	}
	return text
}
