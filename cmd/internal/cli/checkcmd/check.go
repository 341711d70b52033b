package checkcmd

import (
	"context"
	"fmt"
	"os"
	"runtime"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/internal/check"
	"github.com/viewstamp/viewstamp/internal/spec"
	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
	"github.com/viewstamp/viewstamp/internal/verify"
)

// checkFlags are the flags of "viewstamp check".
type checkFlags struct {
	cfg, engine, bug, tier, writeGolden string
	exports                             exports
	mutants, all, graphs, golden, json  bool
	core, full                          bool
	codeMutants, writeTable             bool
	bySwarm, rate                       bool
	seeds                               uint64
	mutantNames                         []string
	limits                              limits
	own                                 ownFlags
	list                                bool
	part                                cli.Part
	// told are the cfgs whose counterexamples are explained, others those that show
	// the same mutants of the same modules.
	told, others []string
}

// tool gives the commands of this package their environment.
type tool struct{ *cli.Env }

// Command returns "viewstamp check".
func Command(env *cli.Env) *cobra.Command {
	t := &tool{env}
	var f checkFlags
	command := &cobra.Command{
		Use:   "check [SPEC]",
		Short: "model check a TLA+ spec, and explain its counterexamples",
		Long:  checkHelp,
		Args:  cobra.ArbitraryArgs,
	}
	f.flags(command.Flags())
	cli.Choices(command, "engine", runner.EngineGo, runner.EngineTLC, cli.EngineBoth)
	cli.Choices(command, "tier", spec.TierCI, spec.TierNightly)
	command.SetUsageFunc(printUsage)
	command.RunE = func(command *cobra.Command, args []string) error {
		if err := f.takeSpec(command, args); err != nil {
			return err
		}
		var err error
		f.part, err = cli.PartOf(command)
		switch {
		case err != nil:
			return err
		case command.Flags().Changed("worker"):
			return t.work(command, f)
		case f.part.Shard != nil && (!f.all || f.core || f.codeMutants || f.list):
			return cli.Usage(command, "--shard splits the cfgs of --all, without --core; "+
				"--serve splits one search")
		case f.list && f.own.spec != "":
			return t.listFolder(f)
		case f.list && f.codeMutants && !f.json:
			return t.listCode(f)
		case f.list:
			return t.list(f.own.module, f.json)
		case f.isOwn(command):
			return t.checkOwn(command, f)
		case f.codeMutants:
			return t.checkCode(command, f)
		case len(f.mutantNames) > 0 || f.writeTable || f.bySwarm || f.rate ||
			command.Flags().Changed("seeds"):
			return cli.Usage(command,
				"--name, --write-table, --by-swarm, --rate and --seeds need --code-mutants")
		case f.core:
			return t.checkCore(command, f)
		}
		return t.checkCfgs(command, f)
	}
	return command
}

// checkCfgs checks the built-in cfgs that the flags select.
func (t *tool) checkCfgs(command *cobra.Command, f checkFlags) error {
	manifest, err := spec.Read()
	if err != nil {
		return err
	}
	if err := f.resolveNames(manifest); err != nil {
		return cli.Usage(command, "%v", err)
	}
	if f.bug != "" && f.cfg == "" && len(f.modes()) == 0 {
		f.told, f.others = cfgsOfMutant(manifest, f.bug)
		f.cfg = f.told[0]
	}
	if f.lacksModel(manifest) && !command.Flags().Changed("engine") {
		f.engine = runner.EngineTLC
	}
	if err := f.validate(command, manifest); err != nil {
		return err
	}
	if err := f.validateTold(command); err != nil {
		return err
	}
	if err := f.validateLimits(command); err != nil {
		return err
	}
	if err := f.refuseLimitsOfTLC(command, f.lacksModel(manifest)); err != nil {
		return err
	}
	if err := t.Outputs(command, nil, outputFlags...); err != nil {
		return err
	}
	if err := f.refuseEdits(f.cfgs(manifest)...); err != nil {
		return err
	}
	if f.writeGolden != "" {
		return t.writeGoldenFiles(command.Context(), f, manifest)
	}
	t.sayOthers(f)
	if err := t.warnOfChanges(f, manifest); err != nil {
		return err
	}
	return t.runCheck(command.Context(), f, manifest)
}

// hasModel reports whether the module of a cfg has a Go model.
func hasModel(c spec.Cfg) bool { return c.Tier != spec.TierNever }

// lacksModel reports whether --cfg names a cfg that only TLC can check.
func (f checkFlags) lacksModel(manifest *spec.Manifest) bool {
	cfg, err := manifest.Lookup(f.cfg)
	return err == nil && !hasModel(cfg)
}

// flags declares the flags.
func (f *checkFlags) flags(flags *pflag.FlagSet) {
	flags.StringVar(&f.cfg, "cfg", "", "use this cfg file, or the cfg of this name")
	flags.BoolVar(&f.list, "list", false,
		"list your cfgs, the built-in cfgs and mutants, or those of --code-mutants")
	f.own.flags(flags)
	flags.StringVar(&f.engine, "engine", runner.EngineGo, "model checker: go, tlc or both")
	flags.StringVar(&f.bug, "bug", "",
		"explain the counterexample of this spec mutant; with --cfg, enable it in that cfg")
	flags.BoolVar(&f.full, "full", false, "with --bug, also print the whole initial state")
	f.exports.flags(flags)
	f.limits.flags(flags)
	flags.BoolVar(&f.mutants, "mutants", false,
		"after a pass, show which guards the properties need; without SPEC, check the built-in mutants")
	flags.BoolVar(&f.all, "all", false, "check every cfg of --tier, with mutants")
	cli.ShardFlag(flags, "--all")
	flags.StringVar(&f.tier, "tier", spec.TierCI, "with --all: ci, or nightly, which includes ci")
	flags.BoolVar(&f.core, "core", false,
		"run the production protocol code through all interleavings of --cfg or --all")
	flags.BoolVar(&f.codeMutants, "code-mutants", false,
		"check that every mutant of the production code is caught")
	flags.StringSliceVar(&f.mutantNames, "name", nil,
		"with --code-mutants: only these names or patterns, such as wal_*,vsr_no_nonce")
	flags.BoolVar(&f.bySwarm, "by-swarm", false,
		"with --code-mutants: the simulator alone must catch them; without --name, this takes the "+
			"mutants of liveness, storage and recovery")
	flags.BoolVar(&f.rate, "rate", false, "with --by-swarm: run all seeds and count those that fail")
	f.seeds = huntSeeds
	flags.Var((*seedCount)(&f.seeds), "seeds", "with --by-swarm: run seeds 1..N, given as 1..N or N")
	flags.BoolVar(&f.writeTable, "write-table", false,
		"with --code-mutants: rewrite the table of results in the source tree")
	flags.BoolVar(&f.graphs, "graphs", false,
		"compare the state graphs of Go and TLC, for --cfg or all cfgs with golden files")
	flags.BoolVar(&f.golden, "golden", false,
		"compare the state graphs of Go with the golden files, for --cfg or all")
	flags.StringVar(&f.writeGolden, "write-golden", "",
		"write golden files to this folder where Go and TLC agree")
	flags.BoolVar(&f.json, "json", false, "print one JSON object on stdout and nothing else")
}

// modes are the flags that say what to check, of those that were given.
func (f checkFlags) modes() []string {
	var modes []string
	for _, mode := range []struct {
		name string
		set  bool
	}{
		{"--mutants", f.mutants},
		{"--all", f.all},
		{"--graphs", f.graphs},
		{"--golden", f.golden},
		{"--write-golden", f.writeGolden != ""},
	} {
		if mode.set {
			modes = append(modes, mode.name)
		}
	}
	return modes
}

// validate refuses flags that make no sense together.
func (f checkFlags) validate(command *cobra.Command, manifest *spec.Manifest) error {
	modes := f.modes()
	narrow := f.cfg != "" || f.bug != "" || f.exports.any()
	switch {
	case len(modes) == 0 && f.cfg == "":
		return cli.Usage(command,
			"nothing to check, expected a spec such as Raft.tla, or --cfg NAME, --bug NAME, --mutants "+
				"or --all for the built-in specs; --list shows the names")
	case len(modes) > 1:
		return cli.Usage(command, "%s cannot be combined; choose one", strings.Join(modes, " and "))
	case narrow && (f.mutants || f.all):
		return cli.Usage(command,
			"--cfg, --bug, --trace, --tla, --itf and --mermaid apply to one cfg and cannot be "+
				"combined with %s", modes[0])
	case f.bug != "" && f.cfg == "":
		return cli.Usage(command, "--bug %s with %s also needs --cfg NAME", f.bug, modes[0])
	case f.bug != "" && f.writeGolden != "":
		return cli.Usage(command,
			"--bug cannot be combined with --write-golden: golden files record clean models, without "+
				"mutants")
	case f.golden && (f.bug != "" || f.engine != runner.EngineGo):
		return cli.Usage(command,
			"--golden checks only the Go model without mutants; remove --bug and --engine")
	}
	if err := f.exports.validate(command); err != nil {
		return err
	}
	if f.cfg == "" {
		return nil
	}
	cfg, err := manifest.Lookup(f.cfg)
	if err != nil {
		return err
	}
	if f.exports.html != "" && hasModel(cfg) && !hasPage(cfg) {
		return refusePage(command, manifest, cfg)
	}
	return f.validateCfg(command, cfg, len(modes) > 0)
}

func (f checkFlags) validateCfg(command *cobra.Command, cfg spec.Cfg, graph bool) error {
	switch {
	case !hasModel(cfg) && (graph || f.exports.any() || f.engine != runner.EngineTLC):
		return cli.Usage(command, "module %s has no Go model, so only TLC can check cfg %s; remove "+
			"the other flags, or use --spec to export a counterexample", cfg.Module, cfg.Name)
	case f.exports.any() && (graph || f.engine == runner.EngineTLC):
		return cli.Usage(command,
			"--trace, --tla, --itf, --mermaid and --html write counterexamples of the Go model; use "+
				"--engine go or both, without --graphs or --golden")
	case f.exports.trace != "" && !check.HasTraces(cfg):
		return cli.Usage(command,
			"--trace supports only module VSR, but cfg %s is of module %s; use --itf or --tla",
			cfg.Name, cfg.Module)
	case graph && !cfg.IsClean():
		return cli.Usage(command,
			"cfg %s enables a mutant; state graphs are compared only for clean cfgs", cfg.Name)
	case (f.golden || f.writeGolden != "") && !cfg.Golden:
		return cli.Usage(command,
			"cfg %s has no golden file; use --graphs to compare it with TLC", cfg.Name)
	}
	return nil
}

// needsTLC reports whether the checks run TLC.
func (f checkFlags) needsTLC() bool {
	return f.graphs || f.writeGolden != "" || !f.golden && f.engine != runner.EngineGo
}

// runCheck checks what the flags ask for.
func (t *tool) runCheck(ctx context.Context, f checkFlags, manifest *spec.Manifest) error {
	finish, err := f.limits.throughFiles(t.Data())
	if err != nil {
		return err
	}
	if cfg, err := manifest.Lookup(f.cfg); err == nil { // --resume needs one cfg.
		if err := t.dropOutdatedSearch(&f.limits, cfg, f.bug); err != nil {
			return multierr.Combine(err, finish())
		}
	}
	report := t.newReport(f, f.modules(manifest)...)
	models := &verify.Models{TLC: verify.NoTLC("not asked for")}
	models.Options.Bug = f.bug
	models.Options.MemoryMax = int64(f.limits.memory)
	models.Options.SaveTo, models.Options.ResumeFrom = f.limits.save, f.limits.resume
	ctx, stop := f.limits.within(ctx)
	defer stop()
	if f.needsTLC() {
		models.TLC = verify.FindTLC(ctx)
		report.TLC = models.TLC.Tools().Describe()
	}
	report.Minor = true
	if f.cfg != "" {
		report.Details = true
		models.Options.Workers = runtime.GOMAXPROCS(0)
		if !f.graphs && !f.golden && f.engine == runner.EngineGo {
			models.Options.Progress = progressOn(report.Bar)
		}
	}
	if len(f.told) > 0 {
		models.Options.Bug = "" // It is the cfg's own.
		models.Tell, models.TellAll = true, f.full
	}
	report.Part = f.part
	report.Do(ctx, f.part.Sections(f.sections(models, manifest)), runtime.GOMAXPROCS(0))
	if f.part.Shard != nil && f.engine != runner.EngineTLC {
		f.part.Whole.Coverage[check.CoverageName] = models.Reached()
	}
	if err := multierr.Combine(models.Refused(), finish()); err != nil {
		return err
	}
	return t.end(report, f.exports, models.Counterexample(f.cfg), nil)
}

// sections are what the flags ask for.
func (f checkFlags) sections(models *verify.Models, manifest *spec.Manifest) []runner.Section {
	s := selection{models: models, manifest: manifest, engine: f.engine}
	golden := func(c spec.Cfg) bool { return c.Golden && (f.cfg == "" || c.Name == f.cfg) }
	switch {
	case f.graphs && f.cfg != "":
		return []runner.Section{s.jobs(f.names, models.Graphs)}
	case f.graphs:
		return []runner.Section{s.jobs(golden, models.Graphs)}
	case f.golden && f.cfg != "":
		return []runner.Section{s.jobs(golden, models.Golden)}
	case f.golden:
		return []runner.Section{
			{Jobs: []runner.Job{verify.Manifest(), verify.GoldenFiles()}},
			s.jobs(golden, models.Golden),
			{Jobs: []runner.Job{models.Adequacy(manifest.GoldenCfgs())}},
		}
	case f.mutants:
		return s.mutants()
	case f.all:
		return s.all(f.tier, f.part.Shard == nil)
	}
	return s.both(f.names)
}

// names reports whether a cfg is one of those that the flags name.
func (f checkFlags) names(c spec.Cfg) bool {
	return c.Name == f.cfg || slices.Contains(f.told, c.Name)
}

// selection makes sections of the cfgs of the manifest.
type selection struct {
	models   *verify.Models
	manifest *spec.Manifest
	engine   string
}

func (s selection) jobs(keep func(spec.Cfg) bool, job func(spec.Cfg) runner.Job) runner.Section {
	return runner.Section{Jobs: lists.Map(s.manifest.Select(keep), job)}
}

// both are sections for the engines that were asked for.
func (s selection) both(keep func(spec.Cfg) bool) []runner.Section {
	return s.either([]runner.Section{s.jobs(keep, s.models.Go)}, s.jobs(keep, s.models.ByTLC))
}

// either returns the sections of the engines that were asked for.
func (s selection) either(byGo []runner.Section, byTLC runner.Section) []runner.Section {
	switch s.engine {
	case runner.EngineGo:
		return byGo
	case runner.EngineTLC:
		return []runner.Section{byTLC}
	}
	return append(byGo, byTLC)
}

func (s selection) mutants() []runner.Section {
	mutants := s.manifest.Select(func(c spec.Cfg) bool { return !c.IsClean() })
	return s.either([]runner.Section{
		verify.MutantSection("mutants/go", runner.EngineGo, lists.Filter(mutants, hasModel), s.models.Go),
		{Jobs: s.models.ClaimJobs(s.manifest)},
	}, verify.MutantSection("mutants/tlc", runner.EngineTLC, mutants, s.models.ByTLC))
}

// all are all cfgs of a tier. With coverage, it also judges whether they cover the models.
func (s selection) all(tier string, coverage bool) []runner.Section {
	nightly := tier == spec.TierNightly
	inGo := func(c spec.Cfg) bool { return nightly && hasModel(c) || c.Tier == tier }
	inTLC := func(c spec.Cfg) bool { return c.TierTLC == tier || nightly && c.TierTLC == spec.TierCI }
	byGo := []runner.Section{s.jobs(inGo, s.models.Go)}
	if coverage {
		byGo = append(byGo, s.models.Coverage())
	}
	return s.either(byGo, s.jobs(inTLC, s.models.ByTLC))
}

// writeGoldenFiles is --write-golden.
func (t *tool) writeGoldenFiles(ctx context.Context, f checkFlags, manifest *spec.Manifest) error {
	if info, err := os.Stat(f.writeGolden); err != nil || !info.IsDir() {
		return fmt.Errorf("--write-golden %s: no such folder; create it first", f.writeGolden)
	}
	report := t.newReport(f, f.modules(manifest)...)
	written := 0
	for _, c := range verify.WriteGolden(ctx, verify.FindTLC(ctx), f.writeGolden, f.cfg) {
		report.Add(c)
		if c.Status == runner.Passed {
			written++
		}
	}
	fmt.Fprintf(t.Stderr, "viewstamp: %d golden files written to %s\n", written, f.writeGolden)
	return report.End()
}
