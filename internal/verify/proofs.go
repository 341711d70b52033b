package verify

import (
	"context"
	"fmt"

	"github.com/viewstamp/viewstamp/internal/spec"
	"github.com/viewstamp/viewstamp/internal/tla/prove"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
)

// proofCost estimates the CPU seconds of one proof.
const proofCost = 30

// planProofs returns the section that checks the proof modules, if the sizes include it.
func planProofs(sizes Sizes, models *Models) []runner.Section {
	if sizes.proofStates == 0 {
		return nil
	}
	var all []runner.Job
	for _, module := range prove.Proved(spec.Files()) {
		reproduce := fmt.Sprintf("viewstamp prove %s --confirm %d", module, sizes.proofStates)
		job := runner.NewJob("prove/"+module, prove.Engine, reproduce,
			func(ctx context.Context, c *runner.Check) error {
				needed, err := spec.ModuleFiles(module + prove.Suffix)
				if err != nil {
					return err
				}
				options := prove.Options{States: sizes.proofStates, Pooled: models.pooled}
				err = prove.Check(ctx, needed, module, options, c)
				if c.Status == runner.Passed && c.Figures[prove.FigureConfirmed] == 0 {
					c.Status, c.Reason = runner.Undecided, "TLC has confirmed the proof on no instance"
				}
				if n, has := c.Figures[prove.FigureTheoremsConfirmed]; c.Status == runner.Passed && has &&
					n == 0 {
					c.Status, c.Reason = runner.Undecided, "TLC has confirmed the theorems on no instance"
				}
				return err
			})
		job.Cost = proofCost
		all = append(all, job)
	}
	return []runner.Section{section("proofs", all...)}
}
