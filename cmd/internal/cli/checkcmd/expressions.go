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
	a.dir.Folder, err = pluscal.Translate(ctx, tools, a.dir.Folder, q.cfg.Module)
	a.evaluated = a.dir.Folder
	if all := a.f.own.expressions(); err == nil && len(all) > 0 {
		a.evaluated, err = definer{tools, a.dir.Folder, q.cfg.Module}.define(ctx, all)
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
}

// define returns the folder with the expressions. An error names the first bad one.
func (d definer) define(ctx context.Context, all []expression) (specdir.Folder, error) {
	defined, tree, err := d.parse(ctx, all)
	if failure, ok := errors.AsType[*tlc.RunError](err); ok && failure.BadInput {
		return d.folder, d.blame(ctx, all, err)
	} else if err != nil {
		return d.folder, err
	}
	symbols := tree.Symbols(d.module)
	for _, e := range all {
		if entry := tree.Entry(symbols[e.name]); e.flag == flagEval &&
			(entry.IsAction() || entry.IsTemporal()) {
			return d.folder, fmt.Errorf("%s: it has a prime or a temporal operator, expected an "+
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

var unknownOperator = regexp.MustCompile("(?:operator|symbol):? [`'](.+?)'")

// parse returns the folder with some expressions, and its syntax tree. It adds each standard module
// that one of them lacks.
func (d definer) parse(ctx context.Context, all []expression) (specdir.Folder, *sany.Tree, error) {
	for added := []string{}; ; {
		f := d.folder
		for _, module := range added {
			f = f.WithStatement(d.module, "LOCAL INSTANCE "+module, all[0].flag)
		}
		for _, e := range all { // Each begins a line, which keeps the layout of a list of conjuncts.
			f = f.WithStatement(d.module, e.name+" == (\n"+e.text+"\n)", e.flag)
		}
		job := tlc.Job{Files: f.Modules, Module: d.module, ClassPath: f.ClassPath, Dir: f.Dir}
		text, err := d.tools.Export(ctx, job)
		if err == nil {
			tree, err := sany.Read(text)
			return f, tree, err
		}
		module := moduleFor(err)
		if module == "" || len(all) == 0 || slices.Contains(added, module) {
			return f, nil, err
		}
		added = append(added, module)
	}
}

// moduleFor returns the standard module with the operator that an error misses, or "".
func moduleFor(err error) string {
	match := unknownOperator.FindStringSubmatch(err.Error())
	for module, operators := range standardOperators { // An operator is in one module only.
		if match != nil && slices.Contains(operators, match[1]) {
			return module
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
