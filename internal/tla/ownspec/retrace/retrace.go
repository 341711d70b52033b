package retrace

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/tla/ownspec/explain"
	"github.com/viewstamp/viewstamp/internal/tla/ownspec/stepper"
	"github.com/viewstamp/viewstamp/internal/tla/sany"
	"github.com/viewstamp/viewstamp/internal/tla/savedrun"
	"github.com/viewstamp/viewstamp/internal/tla/term"
	"github.com/viewstamp/viewstamp/internal/tla/tlccfg"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// Result is the verdict on a saved run. It is never a pass.
type Result struct {
	// IsFailure says that the specification allows Run, which ends in a violation or an error.
	IsFailure bool
	// Property is the violated one, or [tlc.Deadlock]. It is empty for an error.
	Property string
	// Reason is the verdict in one line.
	Reason string
	// Run is what there is to explain. It may have no state.
	Run explain.Run
	// Notes say what the file has left open.
	Notes []string
}

// tracer has the state of [Check].
type tracer struct {
	spec  *stepper.Stepper
	saved *savedrun.Run
}

// Check follows a saved run. spec needs an outline.
//
// Errors: the file has no states of this specification, or the evaluator has failed. A formula
// without a value gives a result.
func Check(spec *stepper.Stepper, saved *savedrun.Run) (*Result, error) {
	t := tracer{spec, saved}
	notes, err := t.compareNames()
	if err != nil {
		return nil, err
	}
	ends, refusal, err := t.follow()
	if err != nil {
		return nil, err
	}
	result := refusal
	for _, end := range ends {
		r, err := t.judge(end, refusal)
		if err != nil {
			return nil, err
		}
		if result == nil || r.IsFailure {
			result = r
		}
		if r.IsFailure {
			break
		}
	}
	result.Notes = slices.Concat(saved.Notes, notes, t.compareConstants(), result.Notes)
	if !result.IsFailure {
		result.Notes = append(result.Notes, t.doubts(result)...)
	} else if bounds := spec.Config.Names("CONSTRAINT", "ACTION_CONSTRAINT"); len(bounds) > 0 {
		result.Notes = append(result.Notes, "these constraints only bound a search, and were not "+
			"checked: "+strings.Join(bounds, ", "))
	}
	return result, nil
}

// compareNames says how the names in the file differ from the variables.
func (t tracer) compareNames() (notes []string, err error) {
	var missing []string
	for i, s := range t.saved.States {
		lacks := lists.Filter(t.spec.Variables, func(name string) bool { return s.Values[name] == nil })
		if len(lacks) == len(t.spec.Variables) {
			return nil, fmt.Errorf("state %d has none of the variables of module %s (%.200s); if an ALIAS "+
				"has hidden them, run TLC without it, or else name the spec of this run", i+1,
				t.spec.Module, strings.Join(lacks, ", "))
		}
		missing = lists.Unique(append(missing, lacks...))
		for _, name := range t.spec.Variables {
			if v := s.Exact.At(term.NewString(name)); v != nil && v.HasOpaque() {
				return nil, fmt.Errorf("line %d: state %d has %s = %.80s, expected a whole, finite value "+
					"as TLC prints it", s.Line, i+1, name, v)
			}
		}
	}
	if len(missing) > 0 {
		notes = append(notes, fmt.Sprintf("the file lacks the variables %s, as with an ALIAS or an "+
			"earlier spec; their values here come from the spec's steps, and TLC's may have differed",
			strings.Join(missing, ", ")))
	}
	others := lists.Filter(slices.Sorted(maps.Keys(t.saved.States[0].Values)), func(name string) bool {
		return name != savedrun.Label && !slices.Contains(t.spec.Variables, name)
	})
	if len(others) > 0 {
		notes = append(notes, "these names in the file are no variables, and were not checked: "+
			strings.Join(others, ", "))
	}
	return notes, nil
}

// compareConstants names each constant to which the file gives another value than the cfg.
func (t tracer) compareConstants() (notes []string) {
	for _, k := range t.spec.Config.Constants() {
		saved := t.saved.Constants[k.Name]
		was, is := term.Parse(saved), term.Parse(k.Value)
		if saved != "" && was.Kind != term.Opaque && is.Kind != term.Opaque && was.Text != is.Text {
			notes = append(notes, fmt.Sprintf("TLC ran with %s = %.200s, and this replay with %.200s; "+
				"--set changes a constant", k.Name, was, is))
		}
	}
	return notes
}

// unrepeatable matches the operators whose value depends on TLC's search.
var unrepeatable = regexp.MustCompile(`^(TLCGet|Random\w+|JavaTime)$`)

// doubts lists the causes, other than a repair, for which a run may not have failed again.
func (t tracer) doubts(r *Result) (notes []string) {
	if r.Run.Stop != nil && len(t.spec.Config.Names(tlccfg.Alias)) > 0 {
		notes = append(notes, "the cfg has an ALIAS; if that shows a variable with another value, run "+
			"TLC without it")
	}
	if len(t.spec.Config.Constants()) > 0 && t.saved.Constants == nil {
		notes = append(notes, "the constants are those of the cfg; if TLC ran with others, add "+
			"--set NAME=VALUE")
	}
	tree := t.spec.Tree()
	symbols := tree.Symbols(t.spec.Module)
	entry := func(name string) *sany.Node { return tree.Entry(symbols[name]) }
	roots := t.spec.Config.Names("SPECIFICATION", "INIT", "NEXT", tlccfg.Invariant, tlccfg.Property)
	for _, n := range tree.Below(lists.Map(roots, entry)...) {
		if name := tree.Operator(n).Name(); unrepeatable.MatchString(name) &&
			tree.Operator(n).Standard() != "" {
			notes = append(notes, "the spec uses "+name+", which may have had another value in TLC's search")
		}
	}
	return lists.Unique(notes)
}
