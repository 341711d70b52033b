package coreeval

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/viewstamp/viewstamp/internal/spec"
	"github.com/viewstamp/viewstamp/internal/tla/eval"
	"github.com/viewstamp/viewstamp/internal/tla/tlc"
	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/model/core"
)

// Judge has Core.tla and its proof. It is safe for concurrent use.
type Judge struct{ module *eval.Module }

// Load parses the embedded modules, which needs Java.
func Load(ctx context.Context, tools *tlc.Tools) (*Judge, error) {
	const name = "CoreProof"
	files, err := spec.ModuleFiles(name)
	if err != nil {
		return nil, err
	}
	xml, err := tools.Export(ctx, tlc.Job{Files: files, Module: name})
	if err != nil {
		return nil, fmt.Errorf("parse %s: %w", name, err)
	}
	module, err := eval.Parse(name, xml)
	return &Judge{module}, err
}

// Options vary a check.
type Options struct {
	// Bugs are mutants that only the text gets, for a negative control.
	Bugs []string
	// Spoils is how many altered steps both judges get before each step of the run.
	Spoils int
}

// Verdict describes a run whose steps the text allows.
type Verdict struct {
	// Steps counts those that an action of the text has taken.
	Steps int
	// Stutters counts those that change nothing, such as an answer to an earlier boot.
	Stutters int
	// Unjudged counts those of a feature level that the text lacks.
	Unjudged int
	// Refused counts the altered steps that both judges have refused.
	Refused int
	// Exceeded has the conjuncts of ProofConstraint that the run has broken.
	Exceeded []string
}

// IsProved reports whether the proof covers the whole run.
func (v Verdict) IsProved() bool { return v.Unjudged == 0 && len(v.Exceeded) == 0 }

// ErrDiffers says that the text and the Go model disagree on a step.
var ErrDiffers = errors.New("the specification Core.tla and its Go model differ")

// trial is the check of one run.
type trial struct {
	encoder
	Verdict

	// model is the Go model's present state.
	model *core.State
	// text is the same state in the text, with the counters and the proof's history.
	text eval.State
	// found is what the boot that is being judged has found on its disk.
	found eval.Value
}

// Check takes the steps of a run again, in the Go model and in the text. The run must have a step.
func (j *Judge) Check(run *Run, o Options) (Verdict, error) {
	t := &trial{model: core.New(run.config), encoder: encoder{
		Machine: j.module.NewMachine(), views: run.numberedViews(),
		logs: map[*core.Entry]eval.Value{}, votes: map[*core.Vote]eval.Value{},
	}}
	var err error
	failure := t.Try(func() { err = t.follow(run, o) })
	if err = cmp.Or(failure, err); err != nil {
		taken := t.Steps + t.Stutters + t.Unjudged
		return t.Verdict, fmt.Errorf("group %s, after %d steps: %w", run.Group, taken, err)
	}
	return t.Verdict, nil
}

func (t *trial) follow(run *Run, o Options) error {
	if err := t.begin(); err != nil {
		return err
	}
	t.Give("Bugs", t.Set(lists.Map(o.Bugs, t.String)...))
	renamed, spoiler := renaming{}, newSpoiler(t, uint64(len(run.steps)))
	for _, recorded := range run.steps {
		step := renamed.step(recorded)
		for range o.Spoils {
			if err := spoiler.offer(*step); err != nil {
				return err
			}
		}
		if err := t.take(step); err != nil {
			return err
		}
		if step.Kind == core.Request {
			renamed[recorded.Entry] = t.model.Replicas[step.Replica].Tip
		}
	}
	if whole := t.state(t.model); !agrees(t.text, whole) {
		return fmt.Errorf("%w: at the end, %s", ErrDiffers, t.difference(t.text, whole))
	}
	// The limits read only history and votes, which never shrink. One that was broken stays so.
	isBroken := func(name string) bool { return !t.Holds(name, t.text) }
	t.Exceeded = lists.Filter(t.Conjuncts("ProofConstraint"), isBroken)
	return nil
}

// begin checks the constants and the initial state.
func (t *trial) begin() error {
	t.giveConstants()
	for _, name := range []string{"Scope", "EpochsAreRanges", "PrimaryVotes"} {
		if !t.Holds(name, nil) {
			return fmt.Errorf("%w: the run's constants do not satisfy %s", ErrDiffers, name)
		}
	}
	initial := t.Initial("Init", t.state(t.model))
	if len(initial) == 0 {
		return fmt.Errorf("%w: the model's first state does not satisfy Init", ErrDiffers)
	}
	t.text = t.Initial("HistoryInit", initial[0])[0]
	return nil
}

func (t *trial) giveConstants() {
	c, unbounded := t.model.Config, eval.Int(1<<29)
	faults := lists.Filter(faultNames, func(name string) bool { return c.Copies || name != "copy" })
	for name, value := range map[string]eval.Value{
		"N": eval.Int(absent + 1), "Born": t.view(c.Born), "LastView": eval.Int(len(t.views) - 1),
		"Replicated": eval.Bool(c.Replicated), "Checkpoints": eval.True, "Exact": eval.Bool(c.Exact),
		"Seals": eval.Bool(c.Seals), "Upgrades": eval.Bool(c.Upgrades), "Bugs": t.Set(),
		"HiddenDamage": eval.Bool(c.HiddenDamage), "FormerCheckpoints": eval.Bool(c.FormerCheckpoints),
		"FewerReports": eval.Bool(c.FewerReports),
		"Faults":       t.Set(append(lists.Map(faults, t.String), t.String("disk"))...),
		"MaxRequest":   unbounded, "MaxRead": unbounded, "MaxRestart": unbounded,
		"MaxFault": unbounded, "MaxVictim": unbounded,
		// Only the definitions that are replaced below read these.
		"Founders": eval.Int(1), "Leavers": eval.Int(0), "MaxEpoch": unbounded, "MaxView": unbounded,
	} {
		t.Give(name, value)
	}
	ofView := func(name string, f func(v core.View) eval.Value) {
		results := lists.Map(t.views, f)
		t.Replace(name, func(args []eval.Value) eval.Value { return results[t.Number(args[0])] })
	}
	voters := func(v core.View) core.Replicas {
		return cmp.Or(c.VotersOf(v), core.Only(absent))
	}
	ofView("First", func(v core.View) eval.Value { return t.view(c.First(v)) })
	ofView("VotersFrom", func(v core.View) eval.Value { return t.replicas(voters(v)) })
	ofView("Primary", func(v core.View) eval.Value {
		if c.Primary(v) < 0 { // The text names one for each view, also if it never leads.
			return eval.Int(voters(v).Members()[0])
		}
		return eval.Int(c.Primary(v))
	})
	t.Replace("Reports", func([]eval.Value) eval.Value { return t.Set(t.found) })
}

// outcomes returns the states to which the text leads with a step's choices. s is the model's state
// before the step, and from is the same in the text.
func (t *trial) outcomes(s *core.State, from eval.State, step *core.Step) []eval.State {
	if step.Kind == core.Restart {
		t.found = t.report(step.Report)
	}
	replica := eval.Int(step.Replica)
	all := t.Successors(step.Kind.String(), []eval.Value{replica}, from, nil, t.choices(s, step))
	if step.Kind != core.Merge {
		return all
	}
	return lists.Filter(all, func(next eval.State) bool { // That step also names its result.
		merged := t.At(t.At(*t.variable(next, "rep"), replica), t.String("merged"))
		return t.At(t.At(merged, eval.Int(1)), t.String("log")) == t.log(step.Entry)
	})
}

// take takes a step of the run in both judges.
func (t *trial) take(step *core.Step) error {
	outcomes := t.outcomes(t.model, t.text, step)
	if refusal := t.model.Apply(step); refusal != "" {
		return fmt.Errorf("the model now refuses %s(%d): %s", step.Kind, step.Replica, refusal)
	}
	next := t.stateAfter(t.model, step, t.text)
	switch i := indexOf(outcomes, next); {
	case i >= 0:
		next = outcomes[i]
		if history := "HistoryOf" + step.Kind.String(); t.Defines(history) {
			next = t.Successors(history, []eval.Value{eval.Int(step.Replica)}, t.text, next, nil)[0]
		}
		t.Steps++
	case agrees(t.text, next):
		t.Stutters++
	case step.Kind == core.Merge && step.Blank != 0 && !step.Abstention:
		t.Unjudged++
	default:
		return t.refusal(step, outcomes, next)
	}
	t.text = updated(t.text, next)
	return nil
}

// refusal describes a step of the model that the text does not take.
func (t *trial) refusal(step *core.Step, outcomes []eval.State, next eval.State) error {
	if len(outcomes) == 0 {
		return fmt.Errorf("%w: the text does not enable %s(%d)", ErrDiffers, step.Kind, step.Replica)
	}
	return fmt.Errorf("%w: after %s(%d), %s", ErrDiffers, step.Kind, step.Replica,
		t.difference(outcomes[0], next))
}

func (t *trial) difference(text, model eval.State) string {
	i := firstDifference(text, model)
	return "the text's " + t.Variables()[i] + t.Difference(text[i], model[i])
}

// firstDifference returns the first variable of a partial state that has another value in s, or -1.
func firstDifference(s, partial eval.State) int {
	for i, v := range partial {
		if v != 0 && v != s[i] {
			return i
		}
	}
	return -1
}

func agrees(s, partial eval.State) bool { return firstDifference(s, partial) < 0 }

func indexOf(states []eval.State, partial eval.State) int {
	return slices.IndexFunc(states, func(s eval.State) bool { return agrees(s, partial) })
}

// updated returns s with the variables of a partial state.
func updated(s, partial eval.State) eval.State {
	whole := make(eval.State, len(s))
	for i := range whole {
		whole[i] = cmp.Or(partial[i], s[i])
	}
	return whole
}
