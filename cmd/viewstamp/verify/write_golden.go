package verify

import (
	"context"
	"strings"

	"github.com/viewstamp/viewstamp/internal/check/runner"
	"github.com/viewstamp/viewstamp/model/check"
	"github.com/viewstamp/viewstamp/spec"
)

// WriteGolden writes the golden files of all golden cfgs, or of the one that is named,
// into a folder: each only if TLC's graph and the Go model's are equal. The first one
// that is not ends it with a failed check.
func WriteGolden(ctx context.Context, toolbox Toolbox, folder, cfg string) []Check {
	reproduce := "viewstamp check --write-golden " + folder
	if toolbox.tools == nil {
		return []Check{toolbox.without("golden/write", reproduce)}
	}
	var cfgs []spec.Cfg
	if cfg != "" {
		found, err := spec.Lookup(cfg)
		if err != nil {
			return []Check{Errored("golden/write", EngineTLC, reproduce, err)}
		}
		cfgs = append(cfgs, found)
	}
	outcomes, err := check.WriteGolden(ctx, toolbox.tools, folder, cfgs...)
	var checks []Check
	for _, o := range outcomes {
		c := FromOutcome(o.Outcome)
		c.Name = strings.Replace(c.Name, "graph/", "graphs/", 1)
		checks = append(checks, c)
	}
	if err != nil {
		job := Job{Name: "golden/write", Engine: EngineTLC, Reproduce: reproduce}
		checks = append(checks, runner.Conclude(ctx, job.Empty(), err))
	}
	return checks
}
