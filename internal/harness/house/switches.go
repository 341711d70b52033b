package house

import (
	"regexp"
	"slices"
	"strings"
)

// A switch is a definition that a cfg can override, such as Seals == FALSE. The solver takes such a
// definition at its word unless the proof's Scope says that it may have any value. The proof then
// holds only while the switch is off, and says nothing of the behaviour behind it.

// provedModules are the modules whose proofs must hold for each value of each switch.
var provedModules = []string{"Core", "Disk"}

var (
	// switchLine matches the definition of a switch that no cfg sets yet.
	switchLine = regexp.MustCompile(`^(\w+)\s*==\s*(?:TRUE|FALSE)\s*(?:\\\*.*)?$`)
	// assignment matches the name that a cfg gives a value.
	assignment = regexp.MustCompile(`(\w+)\s*(?:=|<-)`)
	// implication matches the rest of a line that only relates switches to each other.
	implication = regexp.MustCompile(`[^<]=>.*`)
	// instanceLine matches an instance without a name, which brings all definitions of its module.
	instanceLine = regexp.MustCompile(`(?m)^INSTANCE\s+(\w+)`)
)

// checkSwitches requires the conjunct "S \in BOOLEAN" in the Scope of a proof for each switch S,
// and no conjunct that fixes S.
func checkSwitches(t *Tree, report report) {
	for _, module := range provedModules {
		scope, found := find(t.closure(module+"Proof"), "Scope")
		if !found {
			continue
		}
		_, body, _ := strings.Cut(scope.body(), "==")
		body = implication.ReplaceAllString(body, " =>")
		conjuncts := strings.Split(strings.Join(strings.Fields(body), ""), `/\`)
		for _, name := range t.switches(module) {
			isFree := func(c string) bool { return c == name+`\inBOOLEAN` }
			fixes := regexp.MustCompile(`^\(?(~|\\lnot|\\neg)?` + name + `(\)?$|[=#][^>]|/=|<=>|\\in\{)`)
			if !slices.ContainsFunc(conjuncts, isFree) || slices.ContainsFunc(conjuncts, fixes.MatchString) {
				report(scope.module.Path, scope.line, `the proof fixes the switch %s, expected "%s \in `+
					`BOOLEAN" in Scope and no other value; a deliberate defect belongs in BugNames`, name, name)
			}
		}
	}
}

// switches returns the switches that a module can read, sorted. It leaves out those of an instance
// that neither the module nor one of its cfgs names, because they belong to the other module's
// proof.
func (t *Tree) switches(module string) (names []string) {
	var assigned []string
	for folder, cfgs := range t.cfgs() {
		for _, cfg := range cfgs {
			for _, match := range assignment.FindAllSubmatch(cfg.text, -1) {
				if strings.HasPrefix(folder, module) {
					assigned = append(assigned, string(match[1]))
				}
			}
		}
	}
	own := t.closure(module)
	parts := slices.Clone(own)
	for _, part := range own {
		if match := instanceLine.FindSubmatch(part.File.text); match != nil {
			parts = append(parts, t.closure(string(match[1]))...)
		}
	}
	for _, part := range parts {
		for _, line := range part.text {
			match := definitionLine.FindStringSubmatch(line)
			if match == nil {
				continue
			}
			isDeclared := switchLine.MatchString(line) || strings.HasSuffix(part.Path, "Switches.tla")
			if slices.Contains(assigned, match[1]) || isDeclared && slices.Contains(own, part) {
				names = append(names, match[1])
			}
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}
