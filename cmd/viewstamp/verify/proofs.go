package verify

import (
	"context"
	"fmt"

	"github.com/viewstamp/viewstamp/internal/check/runner"
	"github.com/viewstamp/viewstamp/internal/tla/prove"
	"github.com/viewstamp/viewstamp/spec"
)

// proofCost estimates the CPU seconds of one proof.
const proofCost = 30

// planProofs returns the section that checks the proof modules, if the sizes include it.
func planProofs(sizes Sizes, models *Models) []Section {
	if sizes.proofStates == 0 {
		return nil
	}
	var all []Job
	for _, module := range prove.Proved(spec.Files()) {
		reproduce := fmt.Sprintf("viewstamp prove %s --confirm %d", module, sizes.proofStates)
		job := runner.NewJob("prove/"+module, prove.Engine, reproduce,
			func(ctx context.Context, c *Check) error {
				needed, err := spec.ModuleFiles(module + prove.Suffix)
				if err != nil {
					return err
				}
				options := prove.Options{States: sizes.proofStates, Pooled: models.pooled}
				err = prove.Check(ctx, needed, module, options, c)
				if c.Status == Passed && c.Figures[prove.FigureConfirmed] == 0 {
					c.Status, c.Reason = Undecided, "TLC has confirmed the proof on no instance"
				}
				if n, has := c.Figures[prove.FigureTheoremsConfirmed]; c.Status == Passed && has && n == 0 {
					c.Status, c.Reason = Undecided, "TLC has confirmed the theorems on no instance"
				}
				return err
			})
		job.Cost = proofCost
		all = append(all, job)
	}
	return []Section{section("proofs", all...)}
}
