package prove

import (
	"bytes"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/tla/prove/logic"
	"github.com/viewstamp/viewstamp/internal/tla/tlc"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// This file writes the modules and the cfg with which TLC runs one instance of a proof. For N = 2
// and the claim Counted, the generated module is in essence:
//
//	EXTENDS CounterProof
//	ViewstampValue0 == 2
//	ViewstampClaim0 == Counted
//	ViewstampNext   == Budget /\ (UNCHANGED vars \/ Next)
//
// The cfg replaces N by that value, and checks the claim as an invariant. Budget stops TLC after
// enough states or time. Init, Next and the claims remain the user's text, so the run does not
// depend on the translation.

// TLC confirms a proof through two generated modules. The first extends the proof module, so it
// must add no name that a user might have taken, not even an operator of a standard module. The
// second module therefore holds all that needs those operators.
const (
	harnessModule = "ViewstampCheck"
	valuesModule  = "ViewstampValues"
	claimPrefix   = "ViewstampClaim"
)

// harness is a run of TLC on one instance of a proof.
type harness struct {
	*system
	// values has the constants of the instance.
	values valuation
	// statesMax is the number of states after which TLC stops.
	statesMax int
	// claims names the definitions that TLC checks as invariants.
	claims []string
	// premises has the premise of each theorem.
	premises []premise
}

// invariantJob returns the run that checks the claims.
func (h *harness) invariantJob() tlc.Job {
	checks := []string{"INIT ViewstampInit", "NEXT ViewstampNext"}
	for i := range h.claims {
		checks = append(checks, fmt.Sprintf("INVARIANT %s%d", claimPrefix, i))
	}
	job := h.job(checks)
	applyEdits(job.Files, lists.Map(h.boxes, func(box *expr) edit { return edit{of: box} }))
	return job
}

// job returns a run whose cfg has these lines. It panics with a [logic.Error] if TLC cannot be
// given this instance.
//
// Each state gets a stuttering step too. That tells a state without successors from one whose
// successors TLC had not computed when it stopped.
func (h *harness) job(checks []string) tlc.Job {
	module := []string{
		"---- MODULE " + harnessModule + " ----", "EXTENDS " + h.module.name,
		"ViewstampAid == INSTANCE " + valuesModule, "ASSUME ViewstampAid!Begin(0)",
	}
	values := []string{
		"---- MODULE " + valuesModule + " ----", "EXTENDS Integers, TLC",
		// TLC would evaluate a definition without a parameter once, in advance.
		// Its duration counts from the start of the JVM, which earlier runs may have used.
		`Begin(v) == TLCSet(1, TLCGet("duration"))`,
		fmt.Sprintf(`Budget(v) == TLCGet("distinct") >= %d \/ TLCGet("duration") >= TLCGet(1) + %d `+
			`=> TLCSet("exit", TRUE)`, h.statesMax, int(h.searchTime().Seconds())),
	}
	config := append(slices.Clone(checks), "CHECK_DEADLOCK FALSE")
	constants := slices.Concat(h.module.constants, slices.Sorted(maps.Keys(h.constants)))
	for i, name := range lists.Unique(constants) {
		if h.constants[name] == nil || slices.Contains(h.outsiders, name) {
			config = append(config, fmt.Sprintf("CONSTANT %s = %[1]s", name))
			continue
		}
		values = append(values, fmt.Sprintf("Value%d == %s", i, h.format(name)))
		module = append(module, fmt.Sprintf("ViewstampValue%d == ViewstampAid!Value%[1]d", i))
		config = append(config, fmt.Sprintf("CONSTANT %s <- ViewstampValue%d", name, i))
	}
	some := h.variables[0] // It makes each claim a predicate on states.
	for i, name := range h.claims {
		module = append(module, fmt.Sprintf("%s%d == %s = %[3]s => %s", claimPrefix, i, some, name))
	}
	initial, next := defInit, defNext
	if len(h.history) > 0 {
		c := copier{system: h.system, names: map[string]string{}}
		initial, next = defInit+` /\ `+defHistory+defInit, c.copy(h.module.definitions[defNext])
		module = append(module, c.definitions...)
	}
	if h.module.definitions[defConstraint] != nil {
		initial, next = initial+` /\ `+defConstraint, "("+next+` /\ `+defConstraint+"')"
	}
	all := "<<" + strings.Join(h.variables, ", ") + ">>"
	module = append(module, "ViewstampInit == "+initial,
		fmt.Sprintf(`ViewstampNext == ViewstampAid!Budget(%s) /\ (UNCHANGED %s \/ %s)`, some, all, next),
		`ViewstampSpec == ViewstampInit /\ [][ViewstampNext]_`+all)
	files := h.module.withoutAssumptions()
	files[harnessModule+".tla"] = []byte(strings.Join(module, "\n") + "\n====\n")
	files[valuesModule+".tla"] = []byte(strings.Join(values, "\n") + "\n====\n")
	return tlc.Job{
		Files: files, Module: harnessModule, Config: strings.Join(config, "\n") + "\n", Short: true,
		ClassPath: h.module.classPath,
	}
}

// format returns the value of a constant in TLA+.
func (h *harness) format(name string) string {
	if !logic.IsFinite(h.constants[name]) {
		panic(logic.Error("the constant " + name + " is infinite"))
	}
	return logic.Format(h.values.evaluator().Expand(h.constants[name]))
}

// assume matches both spellings of the keyword.
var assume = regexp.MustCompile(`\bASSUM(E|PTION)\b`)

// withoutAssumptions returns the files with AXIOM in place of each ASSUME, which makes TLC skip
// it. A proof claims all of Scope, and Scope may allow more than the assumptions do.
func (m *Module) withoutAssumptions() map[string][]byte {
	files := maps.Clone(m.files)
	for _, entry := range m.tree.Assumptions(m.name) {
		name := entry.Module() + ".tla"
		lines := bytes.Split(files[name], []byte("\n"))
		if first, _ := entry.Lines(); files[name] != nil && 0 < first && first <= len(lines) {
			lines[first-1] = assume.ReplaceAllFunc(lines[first-1], func(word []byte) []byte {
				return fmt.Appendf(nil, "%-*s", len(word), "AXIOM") // Columns matter in TLA+.
			})
			files[name] = bytes.Join(lines, []byte("\n"))
		}
	}
	return files
}
