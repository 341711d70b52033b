package prove

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/tla/sany"
	"github.com/viewstamp/viewstamp/internal/tla/specdir"
	"github.com/viewstamp/viewstamp/internal/tla/tlc"
	"github.com/viewstamp/viewstamp/internal/tla/tlccfg"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// This file loads a proof module, and finds its definitions by name. A proof talks to the prover
// through names with a fixed meaning, such as Inductive and Safety (system.go). The prover must
// therefore be sure which definition such a name stands for. A proof of the wrong Next would be
// correct, and would tell the user nothing.

// Module is a parsed module, with everything that it extends.
type Module struct {
	// name is that of the root module, such as VSRProof.
	name string
	// definitions has each operator that the root module can use, by its name.
	definitions map[string]*definition
	// variables and constants are the names that the module declares, sorted.
	variables, constants []string
	// symbols has SANY's number for each name. A module that is instantiated may use the same
	// names for other things.
	symbols map[string]string
	// files has the text of the modules, by names such as VSR.tla. It lacks those in jars.
	files map[string][]byte
	// classPath is [Options.ClassPath].
	classPath []string
	// configured has the SPECIFICATION of M.cfg, where this module is MProof. It may be empty.
	configured []string
	// tree is what SANY has made of the files.
	tree *sany.Tree
	// shadowed has the definitions whose names stand for others, as Safety does for ProofSafety.
	shadowed []*definition
	// statements has the THEOREM statements of the user's modules.
	statements []statement
}

// statement is a THEOREM or a LEMMA.
type statement struct {
	// name is empty for a statement without a name.
	name string
	// body is the formula that it states.
	body *expr
	// source is the statement in SANY's tree, with its proof if it has one.
	source *sany.Node
}

// hasProof reports whether a proof follows the statement.
func (s statement) hasProof() bool {
	return slices.Contains([]string{"obvious", "by", "steps"}, s.source.Find("*").Tag())
}

// all returns each definition once.
func (m *Module) all() []*definition {
	names := slices.Sorted(maps.Keys(m.definitions))
	current := lists.Map(names, func(name string) *definition { return m.definitions[name] })
	return lists.Unique(append(current, m.shadowed...))
}

// quote returns the text of an expression, or "" if it is in a library.
func (m *Module) quote(x *expr) string {
	return x.source.Span().Quote(string(m.files[x.source.Module()+".tla"]))
}

// Parse reads a module through SANY. The keys of files are names like VSR.tla or VSR.cfg.
func Parse(
	ctx context.Context, tools *tlc.Tools, files map[string][]byte, module string,
	classPath ...string,
) (*Module, error) {
	config := tlccfg.Parse(string(files[strings.TrimSuffix(module, Suffix)+".cfg"]))
	files = maps.Clone(files)
	maps.DeleteFunc(files, func(name string, _ []byte) bool { return strings.HasSuffix(name, ".cfg") })
	for _, name := range sany.StandardModules { // The library of TLAPS has copies of some.
		if !specdir.IsOwn(files, classPath, name) {
			delete(files, name+".tla")
		}
	}
	text, err := tools.Export(ctx, tlc.Job{Files: files, Module: module, ClassPath: classPath})
	if err != nil {
		return nil, explainMistake(files, err)
	}
	tree, err := sany.Read(text)
	if err != nil {
		return nil, fmt.Errorf("parse module %s: %w", module, err)
	}
	for _, name := range sany.StandardModules {
		if files[name+".tla"] != nil && slices.Contains(tree.Modules(), name) {
			return nil, &InputError{name + ".tla", "a standard module has this name, and TLC replaces " +
				"its operators by built-in ones; rename the module, or delete the file if it is a copy"}
		}
	}
	m := newModule(tree, files, module, classPath)
	m.configured = config.Names("SPECIFICATION")
	return m, m.checkSubject()
}

// explainMistake adds to a failure of SANY what its own message lacks.
func explainMistake(files map[string][]byte, failure error) error {
	run, ok := errors.AsType[*tlc.RunError](failure)
	if !ok {
		return failure
	}
	for _, name := range renamable {
		if strings.Contains(run.Message, "Operator "+name+" already defined") {
			run.Message += "; leave the second definition out, or name it " + renamed + name
		}
	}
	for _, name := range slices.Sorted(maps.Keys(files)) {
		if !run.BadInput && len(bytes.TrimSpace(files[name])) == 0 {
			return &InputError{name, "the file is empty; write a module into it, or delete it"}
		}
	}
	return failure
}

// A specification may itself define a name that has a fixed meaning in a proof, such as Safety.
// The proof module can then put the prefix renamed before that name.
const renamed = "Proof"

// renamable has the names that may get the prefix [renamed].
var renamable = []string{
	defScope, defAxioms, defNamed, defInductive, defSafety, defLiveness, defLemmas, defStepLemmas,
}

// newModule sorts the symbols of the root module into definitions, variables and constants.
func newModule(
	tree *sany.Tree, files map[string][]byte, module string, classPath []string,
) *Module {
	m := &Module{
		name: module, definitions: map[string]*definition{}, symbols: tree.Symbols(module),
		files: files, classPath: classPath, tree: tree,
	}
	r := reader{m.tree, map[string]*definition{}}
	for _, name := range slices.Sorted(maps.Keys(m.symbols)) {
		switch e := m.tree.Entry(m.symbols[name]); {
		case e.Standard() != "":
		case e.IsDefinition():
			m.definitions[name] = r.definition(m.symbols[name])
		case e.IsVariable():
			m.variables = append(m.variables, name)
		default:
			m.constants = append(m.constants, name)
		}
	}
	for _, name := range renamable {
		if d := m.definitions[renamed+name]; d != nil {
			if old := m.definitions[name]; old != nil {
				m.shadowed = append(m.shadowed, old)
			}
			m.definitions[name] = d
		}
	}
	for _, e := range tree.Theorems(module) {
		if m.isOwn(e) {
			m.statements = append(m.statements, statement{tree.TheoremName(e), r.expr(e.Body()), e})
		}
	}
	return m
}

// isOwn reports whether a statement is the user's. That of a library is no part of the question.
func (m *Module) isOwn(statement *sany.Node) bool {
	return specdir.IsOwn(m.files, m.classPath, statement.Module())
}

// checkSubject refuses a module MProof that is not about the module M beside it. A proof that was
// copied from another one may still extend the other's module.
func (m *Module) checkSubject() error {
	subject, isProof := strings.CutSuffix(m.name, Suffix)
	if !isProof || m.files[subject+".tla"] == nil {
		return nil
	}
	remedy := "; begin the proof with EXTENDS " + subject + ", or name it after its own module"
	theirs := m.tree.Symbols(subject)
	if !slices.Contains(m.tree.Modules(), subject) {
		return &InputError{m.name + ".tla", "the module does not extend " + subject + remedy}
	}
	for _, name := range []string{defInit, defNext} {
		if d := m.definitions[name]; d != nil && theirs[name] != "" &&
			m.origin(d.source) != m.origin(m.tree.Entry(theirs[name])) {
			return &InputError{d.source.Where(), fmt.Sprintf(
				"the proof is about this %s, and not about the one in %s%s", name,
				m.tree.Entry(theirs[name]).Where(), remedy)}
		}
	}
	return nil
}

// origin returns the place of the text that a definition stands for. It looks through instances
// and through definitions such as Next == I!Next.
func (m *Module) origin(d *sany.Node) string {
	body := d.Body()
	for seen := map[*sany.Node]bool{}; !seen[d]; body = d.Body() {
		seen[d] = true
		if used := m.tree.Operator(body); used.IsDefinition() && len(used.Find("params").Children) == 0 {
			d = used
		}
	}
	return body.Where() + ":" + body.Find("location", "column", "begin").Text
}

// conjuncts returns the conjuncts of a definition, or nil if there is none of that name. A proof
// can extend another, as in ProofLemmas == Lemmas /\ More, and then has the other's conjuncts too.
func (m *Module) conjuncts(name string) (all []*expr) {
	if m.definitions[name] == nil {
		return nil
	}
	for _, c := range m.definitions[name].body.conjuncts() {
		if c.isInherited(name) && c.def.source.Module() != m.name {
			all = append(all, c.def.body.conjuncts()...)
		} else {
			all = append(all, c)
		}
	}
	return all
}

// isInherited reports whether x uses a definition of that name in a proof module.
func (x *expr) isInherited(name string) bool {
	return x.kind == kindDefined && x.name == name && len(x.args) == 0 && !x.def.recursive &&
		strings.HasSuffix(x.def.source.Module(), Suffix)
}

// owns reports whether the symbol of x is the one that the module knows by that name.
func (m *Module) owns(x *expr) bool { return x.id != "" && m.symbols[x.name] == x.id }

// isVariable reports whether x is a variable of the root module. A variable of an instantiated
// module is none, even if it has the same name.
func (m *Module) isVariable(x *expr) bool {
	return m.owns(x) && slices.Contains(m.variables, x.name)
}
