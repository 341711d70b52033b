package checkcmd

import (
	"runtime"

	"github.com/spf13/cobra"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/internal/drive/refine"
	"github.com/viewstamp/viewstamp/internal/spec"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
	"github.com/viewstamp/viewstamp/internal/verify"
	"github.com/viewstamp/viewstamp/model/explore"
)

// checkCore is --core: real cores are driven through all interleavings.
func (t *tool) checkCore(command *cobra.Command, f checkFlags) error {
	other := f.mutants || f.graphs || f.golden || f.writeGolden != "" || f.bug != "" ||
		f.exports.any() || f.engine != runner.EngineGo
	switch {
	case other || f.limits.memory != 0 || f.limits.save != "" || f.limits.resume != "":
		return cli.Usage(command, "--core takes only --cfg, --all, --tier, --json and --time")
	case f.all == (f.cfg != ""):
		return cli.Usage(command, "--core needs either --cfg NAME or --all")
	}
	if err := f.refuseEdits(spec.Cfg{Module: "VSR"}); err != nil {
		return err
	}
	report := t.newReport(f, "VSR")
	report.Details = true
	ctx, stop := f.limits.within(command.Context())
	defer stop()
	var section runner.Section
	for _, cfg := range refine.Cfgs() {
		if f.all && (f.tier == spec.TierNightly || !cfg.Nightly) {
			section.Jobs = append(section.Jobs, verify.Core(cfg, 1, nil))
		}
	}
	if f.cfg != "" {
		cfg, err := refine.Lookup(f.cfg)
		if err != nil {
			return err
		}
		progress := func(at explore.Progress) {
			report.Bar.States(cfg.Name, at)
		}
		section.Jobs = []runner.Job{verify.Core(cfg, runtime.GOMAXPROCS(0), progress)}
	}
	return report.Run(ctx, []runner.Section{section})
}
