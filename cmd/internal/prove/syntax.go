package prove

import (
	"bytes"
	"context"
	"encoding/xml"
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/model/tlc"
)

// The kinds of expressions.
const (
	kindNumber    = "number"
	kindString    = "string"
	kindBuiltIn   = "built-in"  // An operator of TLA+ or of a standard module.
	kindDefined   = "defined"   // A call of a definition.
	kindDeclared  = "declared"  // A constant or a variable.
	kindParameter = "parameter" // A parameter, a bound variable or @.
	kindLet       = "let"       // Its argument, with local definitions.
	kindInstance  = "instance"  // Its argument, with the substitutions of an INSTANCE.
	kindOperator  = "operator"  // A definition or a LAMBDA that is passed as an argument.
)

// standardModules are those whose operators the translator knows.
var standardModules = []string{"Naturals", "Integers", "Sequences", "FiniteSets", "TLC", "Bags"}

// expr is an expression as SANY, the parser of TLC, has resolved it.
type expr struct {
	kind     string
	name     string // An operator's name, or a literal's text.
	id       string // SANY's number for the symbol that name refers to.
	where    string // File and line.
	args     []*expr
	bindings []binding // Bound variables and their sets, or substitutions.
	locals   []*definition
	def      *definition
}

type binding struct {
	id, name string
	to       *expr
}

type definition struct {
	id, name string
	params   []string // Their numbers.
	body     *expr
	// recursive is true if the body calls the definition, directly or not.
	recursive bool
}

// Module is a parsed module, with everything that it extends.
type Module struct {
	name        string
	definitions map[string]*definition
	variables   []string
}

// Parse reads a module through SANY. The keys of files are names like VSR.tla.
func Parse(
	ctx context.Context, tools *tlc.Tools, files map[string][]byte, module string,
) (*Module, error) {
	output, err := exportXML(ctx, tools, files, module)
	start := bytes.Index(output, []byte("<?xml"))
	if err != nil || start < 0 || bytes.Contains(output[:start], []byte("*** Errors")) {
		// The exporter does not describe a mistake in the module, but the parser does.
		if mistake := tools.SANY(ctx, files, module); mistake != nil {
			return nil, blameEmptyFile(files, mistake)
		}
		return nil, fmt.Errorf("export module %s from SANY: no XML: %w", module, err)
	}
	var root element
	if err := xml.Unmarshal(output[start:], &root); err != nil {
		return nil, fmt.Errorf("read SANY's export of module %s: %w", module, err)
	}
	return readModule(&root, module, files), nil
}

// blameEmptyFile explains a failure of SANY that has no message, as an empty file causes.
func blameEmptyFile(files map[string][]byte, failure error) error {
	if run, ok := errors.AsType[*tlc.RunError](failure); !ok || run.BadInput {
		return failure
	}
	for _, name := range slices.Sorted(maps.Keys(files)) {
		if len(bytes.TrimSpace(files[name])) == 0 {
			return &InputError{name, "the file is empty; write a module into it, or delete it"}
		}
	}
	return failure
}

func exportXML(
	ctx context.Context, tools *tlc.Tools, files map[string][]byte, module string,
) (output []byte, err error) {
	folder, err := os.MkdirTemp("", "viewstamp-prove-")
	if err != nil {
		return nil, err
	}
	defer func() { err = multierr.Append(err, os.RemoveAll(folder)) }()
	scratch := filepath.Join(folder, "scratch") // SANY unpacks the standard modules there.
	if err := os.Mkdir(scratch, 0o700); err != nil {
		return nil, err
	}
	for name, text := range files {
		if err := os.WriteFile(filepath.Join(folder, filepath.Base(name)), text, 0o600); err != nil {
			return nil, err
		}
	}
	cmd := exec.CommandContext(ctx, tools.Java, "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1",
		"-Dfile.encoding=UTF-8", "-Djava.io.tmpdir="+scratch, "-cp", tools.Jar,
		"tla2sany.xml.XMLExporter", "-o", module+".tla")
	cmd.Dir = folder
	return cmd.Output()
}

// element is a node of SANY's XML.
type element struct {
	XMLName  xml.Name
	Text     string     `xml:",chardata"`
	Children []*element `xml:",any"`
}

// find follows a path of tags. The tag * is the last child. A missing element is empty.
func (e *element) find(path ...string) *element {
	if len(path) == 0 {
		return e
	}
	for _, child := range slices.Backward(e.Children) {
		if path[0] == "*" || child.XMLName.Local == path[0] {
			return child.find(path[1:]...)
		}
	}
	return &element{}
}

func (e *element) tag() string { return e.XMLName.Local }

func (e *element) file() string { return e.find("location", "filename").Text }

type reader struct {
	entries     map[string]*element
	definitions map[string]*definition
	files       map[string][]byte
}

func readModule(root *element, name string, files map[string][]byte) *Module {
	r := reader{map[string]*element{}, map[string]*definition{}, files}
	var self *element
	for _, entry := range root.find("context").Children {
		e := entry.find("*")
		r.entries[entry.find("UID").Text] = e
		if e.tag() == "ModuleNode" && e.find("uniquename").Text == name {
			self = e
		}
	}
	m := &Module{name: name, definitions: map[string]*definition{}}
	for _, ref := range self.Children {
		id := ref.find("UID").Text
		switch e := r.entries[id]; {
		case e == nil:
		case e.tag() == "OpDeclNode":
			if e.find("level").Text == "1" {
				m.variables = append(m.variables, e.find("uniquename").Text)
			}
		case r.isDefinition(e):
			m.definitions[e.find("uniquename").Text] = r.definition(id)
		}
	}
	return m
}

// isDefinition reports whether the entry has a body to translate. A user's file with the name of a
// standard module is no standard module.
func (r reader) isDefinition(e *element) bool {
	standard := slices.Contains(standardModules, e.file()) && r.files[e.file()+".tla"] == nil
	return e.tag() == "UserDefinedOpKind" && !standard
}

func (r reader) definition(id string) *definition {
	if r.definitions[id] == nil {
		e := r.entries[id]
		d := &definition{id: id, name: e.find("uniquename").Text}
		r.definitions[id] = d
		for _, param := range e.find("params").Children {
			d.params = append(d.params, param.find("FormalParamNodeRef", "UID").Text)
		}
		d.body = r.expr(e.find("body", "*"))
	} else if r.definitions[id].body == nil {
		r.definitions[id].recursive = true
	}
	return r.definitions[id]
}

func (r reader) expr(e *element) *expr {
	x := &expr{where: e.file() + ".tla:" + e.find("location", "line", "begin").Text}
	switch e.tag() {
	case "NumeralNode":
		x.kind, x.name = kindNumber, strings.TrimSpace(e.find("IntValue").Text)
	case "StringNode":
		x.kind, x.name = kindString, e.find("StringValue").Text
	case "AtNode":
		x.kind, x.name, x.id = kindParameter, "@", "@"
	case "LetInNode":
		x.kind, x.args = kindLet, []*expr{r.expr(e.find("body", "*"))}
		for _, ref := range e.find("opDefs").Children {
			if ref.tag() == "UserDefinedOpKindRef" {
				x.locals = append(x.locals, r.definition(ref.find("UID").Text))
			}
		}
	case "SubstInNode":
		x.kind, x.args = kindInstance, []*expr{r.expr(e.find("body", "*"))}
		for _, subst := range e.find("substs").Children {
			id := subst.Children[0].find("UID").Text
			x.bindings = append(x.bindings, binding{id: id, to: r.expr(subst.find("*"))})
		}
	case "OpArgNode":
		r.resolve(x, e.find("argument", "*", "UID").Text)
		x = &expr{kind: kindOperator, name: x.name, where: x.where, args: []*expr{x}}
	case "OpApplNode":
		r.application(x, e)
	default:
		x.kind, x.name = kindBuiltIn, strings.TrimSuffix(e.tag(), "Node")
	}
	return x
}

func (r reader) resolve(x *expr, id string) {
	entry := r.entries[id]
	x.kind, x.id, x.name = kindBuiltIn, id, entry.find("uniquename").Text
	switch {
	case entry.tag() == "FormalParamNode":
		x.kind = kindParameter
	case entry.tag() == "OpDeclNode":
		x.kind = kindDeclared
	case r.isDefinition(entry):
		x.kind, x.def = kindDefined, r.definition(id)
	}
}

func (r reader) application(x *expr, e *element) {
	r.resolve(x, e.find("operator", "*", "UID").Text)
	for _, operand := range e.find("operands").Children {
		x.args = append(x.args, r.expr(operand))
	}
	for _, bound := range e.find("boundSymbols").Children {
		if bound.tag() != "bound" {
			continue // An unbounded quantifier, which has no translation.
		}
		set := r.expr(bound.find("*"))
		for _, ref := range bound.Children[:len(bound.Children)-1] {
			if ref.tag() == "tuple" {
				x.name = "a tuple of bound variables"
				continue
			}
			id := ref.find("UID").Text
			x.bindings = append(x.bindings, binding{id, r.entries[id].find("uniquename").Text, set})
		}
	}
}

// is reports whether x applies one of these built-in operators.
func (x *expr) is(names ...string) bool {
	return x.kind == kindBuiltIn && slices.Contains(names, x.name)
}

func (x *expr) isConjunction() bool { return x.is("$ConjList", `\land`) }

func (x *expr) isDisjunction() bool { return x.is("$DisjList", `\lor`) }

func (x *expr) conjuncts() (all []*expr) {
	if !x.isConjunction() {
		return []*expr{x}
	}
	for _, arg := range x.args {
		all = append(all, arg.conjuncts()...)
	}
	return all
}

// conjuncts returns the conjuncts of a definition, or nil if there is none of that name.
func (m *Module) conjuncts(name string) []*expr {
	if m.definitions[name] == nil {
		return nil
	}
	return m.definitions[name].body.conjuncts()
}
