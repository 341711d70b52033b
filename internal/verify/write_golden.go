package verify

import (
	"cmp"
	"context"
	"strings"

	"github.com/viewstamp/viewstamp/internal/check"
	"github.com/viewstamp/viewstamp/internal/spec"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
)

// WriteGolden writes the golden files of all golden cfgs, or of the one that is named,
// into a folder: each only if TLC's graph and the Go model's are equal. The first one
// that is not ends it with a failed check. If the named cfg's module has changed, all its
// golden files are written, because they share one hash.
func WriteGolden(ctx context.Context, toolbox Toolbox, folder, cfg string) []runner.Check {
	reproduce := "viewstamp check --write-golden " + folder
	if toolbox.tools == nil {
		return []runner.Check{toolbox.without("golden/write", reproduce)}
	}
	var cfgs []spec.Cfg
	if cfg != "" {
		var err error
		if cfgs, err = withStaleSiblings(cfg); err != nil {
			return []runner.Check{runner.Errored("golden/write", runner.EngineTLC, reproduce, err)}
		}
	}
	pooled, release := toolbox.tools.Pooled()
	outcomes, err := check.WriteGolden(ctx, pooled, folder, cfgs...)
	err = cmp.Or(err, release())
	var checks []runner.Check
	for _, o := range outcomes {
		c := FromOutcome(o.Outcome)
		c.Name = strings.Replace(c.Name, "graph/", "graphs/", 1)
		checks = append(checks, c)
	}
	if err != nil {
		job := runner.Job{Name: "golden/write", Engine: runner.EngineTLC, Reproduce: reproduce}
		checks = append(checks, runner.Conclude(ctx, job.Empty(), err))
	}
	return checks
}

// withStaleSiblings returns a cfg, or all golden cfgs of its module if that has changed.
func withStaleSiblings(name string) ([]spec.Cfg, error) {
	manifest, err := spec.Read()
	if err != nil {
		return nil, err
	}
	cfg, err := manifest.Lookup(name)
	if err != nil {
		return nil, err
	}
	changed, err := spec.ChangedSinceGolden([]spec.Cfg{cfg})
	return manifest.Select(func(c spec.Cfg) bool {
		return c.Name == cfg.Name || len(changed) > 0 && c.Golden && c.Module == cfg.Module
	}), err
}
