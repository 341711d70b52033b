package stepper

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/viewstamp/viewstamp/internal/steplog"
	"github.com/viewstamp/viewstamp/internal/tla/term"
	"github.com/viewstamp/viewstamp/internal/tla/tlccfg"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

const (
	// causesMax is the number of guards or values that an explanation lists.
	causesMax = 3
	// mergedMax is the number of causes from which those are picked. Many are repetitions.
	mergedMax = 100
)

// Compare is positive if the attempts of o came further than those of other.
func (o Obstacle) Compare(other Obstacle) int {
	return cmp.Or(cmp.Compare(o.Stage, other.Stage), cmp.Compare(o.Progress, other.Progress))
}

// Merge returns the obstacle that came further, or the causes of both.
func (o Obstacle) Merge(other Obstacle) Obstacle {
	if order := o.Compare(other); order < 0 {
		return other
	} else if order == 0 && len(o.Causes) < mergedMax {
		o.Causes = slices.Concat(o.Causes, other.Causes)
	}
	return o
}

// Explanation says why a logged step does not fit.
type Explanation struct {
	// Summary is one line.
	Summary string
	// Closest is the attempt that came closest, with its message. It is empty if that says no more
	// than the line.
	Closest string
	// Details has a line for that attempt, and for each further guard.
	Details []string
}

// Explain puts an obstacle into words. who is "the log" or "the program".
func (s *Stepper) Explain(o Obstacle, e *steplog.Event, who string) Explanation {
	if len(o.Causes) == 0 {
		return Explanation{Summary: "the spec has no such step"}
	}
	switch first := o.Causes[0]; {
	case o.Stage == StageInvariant:
		return Explanation{Summary: "the state then breaks " + s.Broken(o)}
	case o.Stage == StageField:
		name, logged := follow(e.State, first.Path)
		if first.Whole != nil {
			name, logged = followInTLA(e.State, first, logged)
		}
		same := lists.Filter(o.Causes, func(c Cause) bool {
			return steplog.Text(c.Path) == steplog.Text(first.Path)
		})
		return Explanation{Summary: fmt.Sprintf("%s has %s = %s, but the spec has %s", who, name,
			steplog.Brief(logged), alternatives(same, func(c Cause) string {
				return steplog.Brief(c.Offered)
			}))}
	case first.Outcome == "":
		nearest := alternatives(o.Causes, func(c Cause) string {
			args, _ := c.Offered.([]any)
			return steplog.Call{Action: e.Action, Args: args}.Label()
		})
		return Explanation{
			Summary: fmt.Sprintf("%v offers no such arguments in this state; the nearest: %s",
				first.Place, nearest),
			Details: append(s.aboutConstants(func(k tlccfg.Constant) bool {
				return strings.HasPrefix(k.Value, "{") || unicode.IsDigit(rune(k.Value[0]))
			}), s.offerToCollect(e)...),
		}
	}
	explanation := s.explainGuards(o.Causes)
	closest := steplog.Call{Action: e.Action, Args: o.Causes[0].Args, With: o.Causes[0].With}
	if label := closest.Label(); label != e.Label() && len(closest.Args)+len(closest.With) > 0 {
		explanation.Closest = "the closest attempt is " + label
		explanation.Details = slices.Insert(explanation.Details, 0, explanation.Closest)
	}
	names := word.FindAllString(s.Quote(o.Causes[0].Place), -1)
	explanation.Details = append(explanation.Details, s.aboutConstants(func(k tlccfg.Constant) bool {
		return slices.Contains(names, k.Name) && k.Value != k.Name
	})...)
	explanation.Details = append(explanation.Details, s.offerToCollect(e)...)
	return explanation
}

// InFull returns the two values of an obstacle if [Stepper.Explain] cuts one, and else no line.
func (o Obstacle) InFull(state map[string]any, who string) []string {
	if o.Stage != StageField || len(o.Causes) == 0 {
		return nil
	}
	_, logged := follow(state, o.Causes[0].Path)
	logged, _ = steplog.Unmarked(logged)
	offered := o.Causes[0].Offered
	isCut := func(value any) bool { return strings.HasSuffix(steplog.Brief(value), "...") }
	if !isCut(logged) && !isCut(offered) {
		return nil
	}
	return []string{
		"in full, " + who + " has " + steplog.Text(logged),
		"in full, the spec has " + steplog.Text(offered),
	}
}

// offerToCollect names each constant set that lacks a value which a line gives as its member.
func (s *Stepper) offerToCollect(e *steplog.Event) (offers []string) {
	for _, k := range s.Config.Constants() {
		for _, at := range s.origins[k.Name] {
			value := at.valueIn(e.Call)
			member, err := spell(value, k.Members())
			if err == nil && !slices.Contains(k.Members(), member) {
				offers = append(offers, fmt.Sprintf("%s is not in %s; to take that set from the logs, add "+
					"--collect %[2]s", steplog.Brief(value), k.Name))
			}
		}
	}
	return lists.Unique(offers)
}

var word = regexp.MustCompile(`\w+`)

// aboutConstants names the constants that may be the cause of a rejection. A cfg for a model check
// often has smaller ones than the real system.
func (s *Stepper) aboutConstants(isSuspect func(tlccfg.Constant) bool) []string {
	suspects := lists.Filter(s.Config.Constants(), isSuspect)
	if len(suspects) == 0 {
		return nil
	}
	return []string{fmt.Sprintf("the cfg has %.300s; if the system runs with other values, add "+
		"--set NAME=VALUE", lists.Join(suspects, ", ", func(k tlccfg.Constant) string {
		return k.Name + " = " + k.Value
	}))}
}

// HasClaims reports whether a step of the specification can break an invariant or a property.
func (s *Stepper) HasClaims() bool {
	return len(s.Config.Names(tlccfg.Invariant)) > 0 ||
		slices.ContainsFunc(s.parts, func(p Part) bool { return p.Form == "checked" })
}

// Broken names the invariant or property that is an obstacle. It returns "" for another obstacle.
func (s *Stepper) Broken(o Obstacle) string {
	if o.Stage != StageInvariant {
		return ""
	}
	c := o.Causes[0]
	if c.Place.Line == 0 {
		return "the invariant " + c.Invariant
	}
	return fmt.Sprintf("%s (%v: %s)", c.Invariant, c.Place, s.Quote(c.Place))
}

// AboutGuard says which guard or set has stopped an attempt, without the values that it has read.
func (s *Stepper) AboutGuard(c Cause) string {
	kind := "set"
	if c.Outcome == "false" || c.Outcome == "true" {
		kind = "guard"
	}
	return fmt.Sprintf("the %s at %v is %s: %s", kind, c.Place, c.Outcome, s.Quote(c.Place))
}

func (s *Stepper) explainGuards(causes []Cause) (e Explanation) {
	guards := lists.Distinct(causes, func(c Cause) Place { return c.Place })
	for i, c := range guards[:min(len(guards), causesMax)] {
		text := s.AboutGuard(c)
		var values []string
		for _, operand := range c.Operands {
			name, value := s.Quote(operand.Place), steplog.Brief(operand.Value)
			if value != name && value != steplog.Brief(name) { // A model value only repeats its name.
				values = append(values, name+" is "+value)
			}
		}
		if len(values) > 0 {
			text += "; " + strings.Join(lists.Unique(values), ", ")
		}
		if i == 0 {
			e.Summary = text
		} else {
			e.Details = append(e.Details, "in another branch, "+text)
		}
	}
	return e
}

func alternatives(causes []Cause, text func(Cause) string) string {
	texts := lists.Unique(lists.Map(causes, text))
	if len(texts) > causesMax {
		texts = append(texts[:causesMax], "others")
	}
	return strings.Join(texts, " or ")
}

// follow returns the logged value at a path, and the path as text, such as votes["n1"].
func follow(state map[string]any, path []any) (name string, value any) {
	name = fmt.Sprint(path[0])
	value = state[name]
	if exact, ok := value.(*term.Term); ok {
		value = exact.Logged()
	}
	for _, part := range path[1:] {
		value, _ = steplog.Unmarked(value)
		object, _ := steplog.Fields(value)
		position, isInArray := part.(map[string]any)
		if !isInArray {
			name, value = name+"["+steplog.Brief(part)+"]", object[fmt.Sprint(part)]
			continue
		}
		array, _ := cmp.Or(object["#tup"], object["#set"], value).([]any)
		index, _ := strconv.Atoi(fmt.Sprint(position["index"])) // Java has written an int.
		name, value = name+"["+steplog.Brief(position["key"])+"]", array[index]
	}
	return name, value
}

// followInTLA writes the path of a cause in TLA+, such as votes[n1]. It also returns the value at
// that path if the state has its variable as a term, and else logged.
func followInTLA(state map[string]any, c Cause, logged any) (name string, value any) {
	name = fmt.Sprint(c.Path[0])
	exact, _ := state[name].(*term.Term)
	function := c.Whole
	for _, part := range c.Path[1:] {
		if position, isInArray := part.(map[string]any); isInArray {
			part = position["key"]
		}
		at := slices.IndexFunc(function.Keys, func(key *term.Term) bool {
			return key.Name() == fmt.Sprint(part)
		})
		if at < 0 {
			name, _ = follow(state, c.Path)
			return name, logged
		}
		key := function.Keys[at]
		name, function, exact = name+"["+key.Text+"]", function.At(key), exact.At(key)
	}
	if exact == nil {
		return name, logged
	}
	return name, exact
}
