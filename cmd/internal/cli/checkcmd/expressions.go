package checkcmd

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/internal/check"
	"github.com/viewstamp/viewstamp/internal/tla/ownspec/explain"
	"github.com/viewstamp/viewstamp/internal/tla/pluscal"
	"github.com/viewstamp/viewstamp/internal/tla/sany"
	"github.com/viewstamp/viewstamp/internal/tla/specdir"
	"github.com/viewstamp/viewstamp/internal/tla/tlc"
	"github.com/viewstamp/viewstamp/internal/tla/tlccfg"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// Each expression of --reach and --eval becomes a definition at the end of a copy of the root
// module. No message may show the name of such a definition, or its line.

const flagReach, flagEval = "--reach", "--eval"

// expression is a value of one of those flags.
type expression struct {
	flag, text string
	// name is that of its definition.
	name string
}

// expressions returns the distinct values of both flags.
func (o ownFlags) expressions() (all []expression) {
	for _, text := range lists.Unique(o.reach) {
		all = append(all, expression{flagReach, text, fmt.Sprint("ViewstampExpression", len(all))})
	}
	for _, text := range lists.Unique(o.eval) {
		all = append(all, expression{flagEval, text, fmt.Sprint("ViewstampExpression", len(all))})
	}
	return all
}

// line returns the text on one line.
func (e expression) line() string { return strings.Join(strings.Fields(e.text), " ") }

func (e expression) source() string { return e.flag + " " + cli.ShellWord(e.line()) }

// goals returns those of --reach.
func (o ownFlags) goals() (goals []check.Goal) {
	for _, e := range o.expressions() {
		if e.flag == flagReach {
			goals = append(goals, check.Goal{Name: e.name, Text: e.line(), Source: e.source()})
		}
	}
	return goals
}

// shown returns the expressions of --eval. A run shows them as in (Top - floor) = 3.
func (o ownFlags) shown() (shown []explain.Expression) {
	for _, e := range o.expressions() {
		label := e.line()
		if words.FindString(label) != label {
			label = "(" + label + ")"
		}
		if e.flag == flagEval {
			shown = append(shown, explain.Expression{Name: e.name, Label: label})
		}
	}
	return shown
}

// editCopies translates PlusCal and defines the expressions, in memory. The search of a cfg's
// properties does not get the expressions, so that --eval cannot change it.
func (a *answers) editCopies(ctx context.Context, q question) (err error) {
	tools := a.tlc.Tools()
	if tools == nil || a.dir.Dir == "" {
		return nil // The search says that TLC is missing.
	}
	ctx, stop := a.within(ctx)
	defer stop()
	config := tlccfg.Parse(q.configText())
	a.dir.Folder, err = pluscal.Translate(ctx, tools, a.dir.Folder, q.cfg.Module, config.Definitions())
	a.evaluated = a.dir.Folder
	if all := a.f.own.expressions(); err == nil && len(all) > 0 {
		d := definer{tools, a.dir.Folder, q.cfg.Module, config.ModelValues()}
		var defined extension
		defined, err = d.define(ctx, all)
		a.evaluated, a.modelValues = defined.folder, defined.modelValues
	}
	if len(a.f.own.reach) > 0 {
		a.dir.Folder = a.evaluated
	}
	if ctx.Err() != nil {
		return nil // The search says that it has no time left.
	}
	return err
}

// definer adds expressions to a module.
type definer struct {
	tools  *tlc.Tools
	folder specdir.Folder
	module string
	// modelValues has those of the cfg.
	modelValues []string
}

// extension is a module with expressions.
type extension struct {
	folder specdir.Folder
	// modelValues has those that the module now declares as constants, because an expression names
	// them.
	modelValues []string
}

// evaluatedConfig returns the cfg for the folder with the expressions.
func (a *answers) evaluatedConfig(q question) tlccfg.Config {
	return tlccfg.Parse(q.configText()).WithModelValues(a.modelValues)
}

// define returns the module with the expressions. An error names the first bad one.
func (d definer) define(ctx context.Context, all []expression) (extension, error) {
	unchanged := extension{folder: d.folder}
	defined, tree, err := d.parse(ctx, all)
	if failure, ok := errors.AsType[*tlc.RunError](err); ok && failure.BadInput {
		return unchanged, d.blame(ctx, all, err)
	} else if err != nil {
		return unchanged, err
	}
	symbols := tree.Symbols(d.module)
	for _, e := range all {
		if entry := tree.Entry(symbols[e.name]); e.flag == flagEval &&
			(entry.IsAction() || entry.IsTemporal()) {
			return unchanged, fmt.Errorf("%s: it has a prime or a temporal operator, expected an "+
				"expression of one state", e.source())
		}
	}
	return defined, nil
}

// standardOperators has the operators that an expression may use although its module does not.
var standardOperators = map[string][]string{
	"Integers":   strings.Fields(`+ - -. * < > \leq \geq % \div ^ .. Nat Int`),
	"Sequences":  strings.Fields(`Len Head Tail Append SubSeq SelectSeq Seq \o`),
	"FiniteSets": strings.Fields("Cardinality IsFiniteSet"),
	"TLC":        strings.Fields(":> @@ ToString"),
}

// parse returns the module with some expressions, and its syntax tree. It adds each standard module
// and each model value that one of them lacks.
func (d definer) parse(ctx context.Context, all []expression) (extension, *sany.Tree, error) {
	var x extension
	for added := []string{}; ; {
		f := d.folder
		for _, statement := range added {
			f = f.WithStatement(d.module, statement, all[0].flag)
		}
		for _, e := range all { // Each begins a line, which keeps the layout of a list of conjuncts.
			f = f.WithStatement(d.module, e.name+" == (\n"+e.text+"\n)", e.flag)
		}
		job := tlc.Job{Files: f.Modules, Module: d.module, ClassPath: f.ClassPath, Dir: f.Dir}
		text, err := d.tools.Export(ctx, job)
		if err == nil {
			x.folder = f
			tree, err := sany.Read(text)
			return x, tree, err
		}
		name := tlc.UnknownName(err)
		statement := instanceFor(name)
		if slices.Contains(d.modelValues, name) {
			statement, x.modelValues = "CONSTANT "+name, append(x.modelValues, name)
		}
		if statement == "" || len(all) == 0 || slices.Contains(added, statement) {
			return x, nil, err
		}
		added = append(added, statement)
	}
}

// instanceFor returns the statement that imports a standard operator, or "" for any other name.
func instanceFor(name string) string {
	for module, operators := range standardOperators { // An operator is in one module only.
		if slices.Contains(operators, name) {
			return "LOCAL INSTANCE " + module
		}
	}
	return ""
}

// generatedInError matches what SANY says of the generated definition, and not of the user's text.
var generatedInError = regexp.MustCompile(`^\w+\.tla:\d+: | at line \d+, col(umn)? \d+|` +
	` ?line \d+, col \d+ to line \d+, col \d+ of module \w+| \(the first of \d+ errors\)|` +
	`Was expecting "[^"]*" | and token "[^"]*"`)

// blame finds out whether the module or one of the expressions has caused an error of the parser.
func (d definer) blame(ctx context.Context, all []expression, cause error) error {
	if _, _, err := d.parse(ctx, nil); err != nil {
		return err
	}
	for _, e := range all {
		err := cause
		if len(all) > 1 {
			_, _, err = d.parse(ctx, []expression{e})
		}
		if failure, ok := errors.AsType[*tlc.RunError](err); ok {
			return fmt.Errorf("%s: %s; expected an expression in TLA+ that module %s could have",
				e.source(), strings.TrimSuffix(generatedInError.ReplaceAllString(failure.Message, ""), "."),
				d.module)
		}
	}
	return cause
}
