package prove

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/viewstamp/viewstamp/internal/tla/prove/logic"
	"github.com/viewstamp/viewstamp/internal/tla/sany"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// Inference writes its result into the proof module, between two comments like those of PlusCal:
//
//	\* BEGIN INFERRED
//	Inferred1 == \A n \in Node : state[n] = "sending" => token = n
//	Inductive == Shapes /\ OneSender /\ Inferred1
//	\* END INFERRED
//
// It changes no other line, and a later run replaces the block.
const (
	blockBegin = `\* BEGIN INFERRED`
	blockEnd   = `\* END INFERRED`
	// factsName is the name under which the block instantiates SetFacts. EXTENDS would need a change
	// of the user's text, and could clash with the names of the specification.
	factsName = "InferredFacts"
	factsLine = factsName + " == INSTANCE SetFacts"
	// lineMax is the length above which a definition gets further lines.
	lineMax = 100
	// namesPerLine is the number of conjuncts in each of those lines.
	namesPerLine = 6
)

// draft is the definitions that inference adds to a proof module.
type draft struct {
	// module is the user's module with those definitions.
	module *Module
	added  []*definition
}

func newDraft(m *Module) *draft {
	d := &draft{module: new(*m)}
	d.module.definitions, d.module.symbols = maps.Clone(m.definitions), maps.Clone(m.symbols)
	return d
}

// define adds a definition, and returns a use of it.
func (d *draft) define(name string, body *expr) *expr {
	added := &definition{id: "inferred " + name, name: name, body: body, source: &sany.Node{}}
	d.module.definitions[name], d.module.symbols[name] = added, added.id
	d.added = append(d.added, added)
	return added.call()
}

// defineNumbered defines the first free name of the form Inferred1.
func (d *draft) defineNumbered(prefix string, body *expr) *expr {
	number := 1
	for d.module.symbols[prefix+strconv.Itoa(number)] != "" {
		number++
	}
	return d.define(prefix+strconv.Itoa(number), body)
}

// defineList makes a list such as Inductive the conjunction of some names. If the user has that
// list, the new one is ProofInductive, which takes its place.
func (d *draft) defineList(list string, names []*expr) {
	name := list
	if old := d.module.definitions[list]; old != nil {
		if len(d.module.conjuncts(list)) == len(names) {
			return
		}
		if name = renamed + list; old.name == name {
			old.body.refuse("--infer needs the name %s for its own list; rename the specification's %s, "+
				"and give that name to this definition", name, list)
		}
	}
	d.module.definitions[list] = d.define(name, joined(`\land`, names)).def
}

// draftOf returns the module with the search's conjuncts and some axioms.
func (f *inference) draftOf(base *draft, axioms []*expr) *draft {
	d := newDraft(base.module)
	d.added = slices.Clone(base.added)
	if len(axioms) > 0 {
		names := lists.Map(axioms, func(x *expr) *expr { return d.defineNumbered("Counting", x) })
		d.defineList(defAxioms, slices.Concat(d.module.conjuncts(defAxioms), names))
	}
	d.defineList(defInductive, lists.Map(f.conjuncts, func(c *conjunct) *expr {
		if c.clause == nil {
			return c.formula
		}
		return d.defineNumbered("Inferred", c.formula)
	}))
	return d
}

// axiomChoices returns the lists of facts about sizes with which a proof is tried, from none on.
// The solver does not know that two majorities of Node meet, and needs Overlap(Node) for that. The
// prover proves such a fact before it relies on it.
func (f *inference) axiomChoices() [][]*expr {
	choices := [][]*expr{nil}
	counted := lists.Filter(f.domains, func(d *domain) bool { return d.isCounted && !d.isVariable })
	for _, name := range []string{"Overlap", "Monotone"} {
		fact := f.module.definitions[factsName+"!"+name]
		if fact == nil || len(counted) == 0 {
			continue
		}
		more := lists.Map(counted, func(d *domain) *expr {
			call := fact.call()
			call.args = []*expr{d.text}
			return call
		})
		choices = append(choices, slices.Concat(choices[len(choices)-1], more))
	}
	return choices
}

// firstOpen has the solver try the safety proof of a draft, for all constants. It returns the first
// obligation that stays open, or nil.
func (f *inference) firstOpen(ctx context.Context, d *draft, o Options) (*system, *Open, error) {
	y := newSystem(d.module, f.fixed)
	all := lists.Filter(y.obligations(), func(ob *Obligation) bool { return ob.rule == nil })
	answers, err := f.solver.prove(ctx, all, o)
	if i := slices.IndexFunc(answers, func(a answer) bool { return a.verdict != unsat }); i >= 0 {
		return y, &Open{Obligation: all[i]}, err
	}
	return y, nil, err
}

// complete searches until the solver proves the invariant. It keeps the axioms that it needs in
// f.axioms.
func (f *inference) complete(ctx context.Context, base *draft, o Options) error {
	if err := f.addFirstWorlds(ctx, worldSizeMax); err != nil {
		return err
	}
	choices := f.axiomChoices()
	for isSettled := false; ; {
		if !isSettled {
			if err := f.settle(ctx); err != nil {
				return err
			}
		}
		f.axioms = choices[0]
		y, open, err := f.firstOpen(ctx, f.draftOf(base, f.axioms), o)
		if err != nil || open == nil {
			return err
		}
		// Where quorums are counted, the likeliest cause is that the solver has no fact about them.
		hasLearned := false
		if len(f.axioms) > 0 || len(choices) == 1 {
			if hasLearned, err = f.learnFrom(ctx, y, open, o.Size); err != nil {
				return err
			}
		}
		if isSettled = !hasLearned; isSettled {
			choices = choices[1:]
		}
		if len(choices) == 0 {
			return &stuckError{"the invariant is inductive for small constants, but Z3 does not prove it"}
		}
	}
}

// settle makes the conjuncts inductive in the searched worlds, with as few of them as it can.
func (f *inference) settle(ctx context.Context) error {
	if err := f.strengthen(ctx); err != nil {
		return err
	}
	return f.minimize(ctx)
}

// learnFrom reacts to an obligation that stays open, and reports whether it has changed anything.
//
// An invariant of the small worlds may fail with other constants, such as five nodes. So it turns
// to the other worlds first, and then to that of the prover's own counterexample. At last it
// excludes that counterexample itself. This helps with a claim beside the invariant, such as that
// Head(queue) has a value in an action, and with numbers that are larger than those of the worlds.
func (f *inference) learnFrom(ctx context.Context, y *system, open *Open, size int) (bool, error) {
	if f.searchAllWorlds() {
		return true, nil
	}
	if err := y.refute(ctx, f.solver, open, size); err != nil || open.example == nil {
		return false, err
	}
	s, err := f.sampleOf(ctx, open)
	if err != nil || f.searchAllWorlds() {
		return true, err
	}
	f.counterexamples++
	if len(open.variables) == 0 || f.exclude(ctx, s, nil) == nil {
		return false, cmp.Or(context.Cause(ctx),
			error(&stuckError{"it found no conjunct with which " + open.claim()}))
	}
	return true, nil
}

// sampleOf returns the first state of the prover's counterexample, in a world that has been
// sampled.
func (f *inference) sampleOf(ctx context.Context, open *Open) (*sampled, error) {
	constants := valuation{}
	for _, name := range f.unknown {
		constants[name] = open.example.valueOf(f.constants[name])
	}
	w, err := f.addWorld(ctx, constants, open.example.size, walksMore)
	s := &sampled{world: w, values: maps.Clone(w.constants)}
	for _, name := range open.variables {
		s.values[name] = logic.Canonical(open.example.valueOf(f.now.values[name]))
	}
	return s, err
}

// lines returns the text of the added definitions.
func (d *draft) lines() (lines []string) {
	w := writer{module: d.module}
	for _, added := range d.added {
		body := w.text(added.body, levelAny)
		if strings.HasPrefix(body, factsName) && !slices.Contains(lines, factsLine) {
			lines = append(lines, factsLine)
		}
		switch line := added.name + " == " + body; {
		case len(line) <= lineMax:
			lines = append(lines, line)
		case added.body.isConjunction():
			lines = append(lines, added.name+" ==")
			for parts := range slices.Chunk(added.body.args, namesPerLine) {
				lines = append(lines, `  /\ `+w.text(joined(`\land`, parts), levelAny))
			}
		case added.body.is("$BoundedForall"):
			inner, head := w.bind(added.body.bindings)
			lines = append(lines, added.name+` == \A `+head+" :",
				"  "+inner.text(added.body.args[0], levelAny))
		default:
			lines = append(lines, added.name+" ==", "  "+body)
		}
	}
	return lines
}

// withBlock returns the text of a module with these lines as its block. The block stands before the
// line that ends the module. Without lines there is no block.
func withBlock(name, text string, block []string) (string, error) {
	lines := strings.SplitAfter(text, "\n")
	find := func(prefix string) int {
		isInside := false // Any text may stand before the module.
		return slices.IndexFunc(lines, func(line string) bool {
			isInside = isInside || strings.Contains(line, "MODULE")
			return isInside && strings.HasPrefix(strings.TrimSpace(line), prefix)
		})
	}
	begin, end := find(blockBegin), find(blockEnd)+1
	switch {
	case begin < 0 && end == 0:
		begin = find("====")
		end = begin
	case begin < 0 || end <= begin:
		return "", &InputError{name, "expected the line " + blockBegin + ", and after it " + blockEnd +
			"; restore the missing line, or remove the other"}
	}
	if begin < 0 {
		return "", &InputError{name, "expected a line ==== at the end of the module"}
	}
	if len(block) > 0 {
		block = slices.Concat([]string{blockBegin + `: "prove --infer" replaces these lines.`}, block,
			[]string{blockEnd})
	}
	ending := "\n"
	if strings.Contains(text, "\r\n") {
		ending = "\r\n"
	}
	block = lists.Map(block, func(line string) string { return line + ending })
	return strings.Join(slices.Replace(lines, begin, end, block...), ""), nil
}
