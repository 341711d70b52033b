package check

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/cmd/viewstamp/verify"
	"github.com/viewstamp/viewstamp/internal/input"
	"github.com/viewstamp/viewstamp/model/check"
	"github.com/viewstamp/viewstamp/model/tlc"
	"github.com/viewstamp/viewstamp/spec"
)

// ownFlags ask a question that the manifest does not answer.
type ownFlags struct {
	set                  []string
	spec, module, replay string
	simulate             bool
	walks                check.Walks
}

func (o *ownFlags) flags(flags *pflag.FlagSet) {
	flags.StringArrayVar(&o.set, "set", nil, "override a constant, as in MaxCrash=1; may be repeated")
	flags.StringVar(&o.spec, "spec", "", "check the modules and cfgs in this folder with TLC")
	flags.StringVar(&o.module, "module", "", "the module of --cfg FILE, if it cannot be inferred")
	flags.StringVar(&o.replay, "replay", "", "follow this ITF trace in the model; do not search")
	flags.BoolVar(&o.simulate, "simulate", false, "walk randomly instead of visiting every state")
	flags.IntVar(&o.walks.Count, "walks", 10_000, "with --simulate: number of walks")
	flags.IntVar(&o.walks.Steps, "steps", 200, "with --simulate: most steps in a walk")
	flags.Uint64Var(&o.walks.Seed, "seed", 1, "with --simulate: the same seed gives the same walks")
	flags.String("serve", "", "search with distributed TLC, as the server at `HOST:PORT`")
	flags.String("worker", "", "work for the distributed TLC server at `HOST:PORT`")
}

// isOwn reports whether any flag of an own question is given.
func (f checkFlags) isOwn(command *cobra.Command) bool {
	return isFile(f.cfg) || slices.ContainsFunc(
		[]string{"set", "spec", "module", "replay", "simulate", "walks", "steps", "seed", "serve"},
		command.Flags().Changed)
}

func (f *checkFlags) validateOwn(command *cobra.Command) error {
	changed := command.Flags().Changed
	o, sampling := f.own, f.own.simulate || f.own.replay != ""
	if (o.spec != "" || changed("serve")) && !changed("engine") {
		f.engine = verify.EngineTLC
	}
	for _, flag := range []string{
		"mutants", "graphs", "golden", "write-golden", "core", "code-mutants", "full",
	} {
		if changed(flag) {
			return cli.Usage(command, "--%s checks the embedded cfgs as they are; it cannot be "+
				"combined with --set, --spec, --simulate, --replay, --serve or a cfg file", flag)
		}
	}
	one := f.cfg != "" || f.bug != ""
	switch {
	case !one && (o.spec == "" || len(o.set) > 0 || o.module != "" || sampling), one && f.all:
		return cli.Usage(command, "these flags need one cfg; use --cfg NAME, --cfg FILE or --bug NAME")
	case changed("serve") && (!one || f.engine != verify.EngineTLC):
		return cli.Usage(command, "--serve runs one search in TLC; give --cfg and remove --engine")
	case o.simulate && o.replay != "":
		return cli.Usage(command, "--simulate and --replay cannot be combined; choose one")
	case !o.simulate && (changed("walks") || changed("steps") || changed("seed")):
		return cli.Usage(command, "--walks, --steps and --seed need --simulate")
	case o.walks.Count < 1 || o.walks.Steps < 1 || o.walks.Steps > 1_000_000:
		return cli.Usage(command, "expected --walks of at least 1, and --steps of 1 to 1000000")
	case sampling && (f.engine != verify.EngineGo || changed("save") || changed("resume")):
		return cli.Usage(command, "--simulate and --replay run the Go model without a search; "+
			"remove --engine, --spec, --save and --resume")
	case f.exports.any() && f.engine == verify.EngineTLC:
		return cli.Usage(command,
			"--trace, --tla, --itf, --mermaid and --html need --engine go or both")
	}
	return errors.Join(f.exports.validate(command), f.validateLimits(command))
}

// questions resolves --cfg, --bug, --set and --spec.
func (f checkFlags) questions(manifest *spec.Manifest, dir folder) ([]question, error) {
	if f.cfg == "" && f.bug == "" {
		return dir.questions(manifest, f.all, f.tier)
	}
	argument, set := f.cfg, f.own.set
	if f.cfg == "" {
		if err := f.resolveNames(manifest); err != nil {
			return nil, err
		}
		cfgs, _ := cfgsOfMutant(manifest, f.bug)
		argument = cfgs[0]
	} else if f.bug != "" {
		set = slices.Concat(set, []string{"Bugs=" + f.bug})
	}
	q, err := dir.ask(manifest, argument, f.own.module)
	if err != nil {
		return nil, err
	}
	for _, assignment := range set {
		if err := q.set(assignment); err != nil {
			return nil, fmt.Errorf("--set %s: %w", assignment, err)
		}
	}
	if f.engine != verify.EngineTLC && q.unreadable != nil {
		return nil, fmt.Errorf("%w; --engine tlc reads every cfg that TLC accepts", q.unreadable)
	}
	return []question{q}, nil
}

// checkOwn answers the user's own questions, one after the other, each on all CPUs.
func (t *tool) checkOwn(command *cobra.Command, f checkFlags, manifest *spec.Manifest) error {
	if err := f.validateOwn(command); err != nil {
		return err
	}
	err := t.Outputs(command, []string{f.cfg, f.own.replay}, outputFlags...)
	var dir folder
	if err == nil && f.own.spec != "" {
		dir, err = readFolder(f.own.spec)
	}
	if err != nil {
		return err
	}
	questions, err := f.questions(manifest, dir)
	if err == nil {
		questions, err = cli.Share(f.part, questions, "cfgs")
	}
	if err != nil {
		return err
	}
	server, err := t.server(command)
	if err != nil {
		return err
	}
	finish, err := f.limits.throughFiles(t.Data())
	if err != nil {
		return err
	}
	ctx, stop := f.limits.within(command.Context())
	defer stop()
	a := answers{f: f, dir: dir, command: command, report: t.ownReport(f, dir, questions)}
	a.report.Part, a.server = f.part, server
	if f.engine != verify.EngineGo {
		a.tlc = verify.FindTLC(ctx)
	}
	for _, q := range questions {
		if err := a.answer(ctx, q); err != nil {
			return errors.Join(err, finish())
		}
	}
	if err := finish(); err != nil {
		return err
	}
	return t.end(a.report, f.exports, a.found)
}

// ownReport starts the report, and warns where the user may believe that other modules are checked.
func (t *tool) ownReport(f checkFlags, dir folder, questions []question) *cli.Report {
	var report *cli.Report
	if dir.dir == "" {
		module := questions[0].cfg.Module
		report = t.newReport(f, module)
		for _, up := range []string{".", "../.."} { // Beside the cfg, or as exported.
			near := filepath.Join(filepath.Dir(f.cfg), up)
			if _, err := os.Stat(filepath.Join(near, module+".tla")); err == nil && isFile(f.cfg) {
				fmt.Fprintf(t.Stderr, "viewstamp: warning: checking the embedded modules; add "+
					"--spec %s to check those in that folder\n", near)
			}
		}
	} else {
		report = t.NewReport("check", f.json)
		report.Spec = &cli.Spec{Source: dir.dir, Modules: map[string]string{}}
		var differs []string
		for _, q := range questions {
			report.Spec.Modules[q.cfg.Module] = spec.SHA256Of(dir.modules, q.cfg.Module)
			if slices.Contains(spec.Modules(), q.cfg.Module) {
				differs = append(differs, q.differs...)
			}
		}
		report.Spec.Changed = slices.Compact(slices.Sorted(slices.Values(differs)))
	}
	report.Details, report.Minor = len(questions) == 1, true
	return report
}

// answers runs the engines and collects their results.
type answers struct {
	f       checkFlags
	dir     folder
	command *cobra.Command
	report  *cli.Report
	tlc     verify.Toolbox
	server  *tlc.Server           // Nil unless the search is distributed.
	found   *check.Counterexample // Of the Go model.
}

func (a *answers) answer(ctx context.Context, q question) error {
	options := check.Options{Workers: runtime.GOMAXPROCS(0)}
	if a.f.engine != verify.EngineTLC {
		if err := a.add(q, verify.EngineGo, func() (check.Outcome, error) {
			return a.byGo(ctx, q, options)
		}); err != nil {
			return err
		}
	}
	if a.f.engine == verify.EngineGo {
		return nil
	}
	options.Files, options.Config, options.Server = a.dir.modules, q.text, a.server
	return a.add(q, verify.EngineTLC, func() (check.Outcome, error) {
		return a.tlc.Check(ctx, q.cfg, options), nil
	})
}

func (a *answers) byGo(ctx context.Context, q question, o check.Options) (check.Outcome, error) {
	switch own := a.f.own; {
	case len(q.differs) > 0 || q.unreadable != nil:
		return check.Outcome{
			Name: "check/" + q.cfg.Name, Engine: check.EngineGo, Status: check.Undecided,
			Reason: "the Go model does not correspond to these files; only TLC can check them",
		}, nil
	case own.simulate:
		return check.Simulate(ctx, q.cfg, own.walks)
	case own.replay != "":
		text, err := input.ReadFile(own.replay)
		if err != nil {
			return check.Outcome{}, fmt.Errorf("--replay: %w", err)
		}
		outcome, err := check.Replay(q.cfg, strings.NewReader(text))
		if err != nil {
			err = fmt.Errorf("--replay %s: %w", own.replay, err)
		}
		return outcome, err
	}
	limits := a.f.limits
	o.MemoryMax, o.SaveTo, o.ResumeFrom = int64(limits.memory), limits.save, limits.resume
	o.Progress = a.report.Bar.States
	return check.Go(ctx, q.cfg, o)
}

// add reports the outcome of one engine.
func (a *answers) add(q question, engine string, run func() (check.Outcome, error)) error {
	began := time.Now()
	outcome, err := run()
	if err != nil {
		return err
	}
	c := verify.FromOutcome(outcome)
	c.Seconds = time.Since(began).Round(time.Millisecond).Seconds()
	c.Reproduce = a.reproduce(q, engine)
	if found := outcome.Counterexample; found != nil {
		c.Figures[verify.FigureCounterexample], c.Detail = float64(found.States), found.Text
		if engine == verify.EngineGo {
			a.found = found
		}
	}
	a.report.Add(c)
	return nil
}

// reproduce is the command line that asks one question of one engine.
func (a *answers) reproduce(q question, engine string) string {
	line := "viewstamp check --cfg " + cli.ShellWord(q.argument) + " --engine " + engine
	for _, assignment := range a.f.own.set {
		line += " --set " + cli.ShellWord(assignment)
	}
	for _, name := range []string{"bug", "spec", "module", "replay", "walks", "steps", "seed"} {
		if flag := a.command.Flags().Lookup(name); flag.Changed && (name != "bug" || a.f.cfg != "") {
			line += " --" + name + " " + cli.ShellWord(flag.Value.String())
		}
	}
	if a.f.own.simulate {
		line += " --simulate"
	}
	return line
}
