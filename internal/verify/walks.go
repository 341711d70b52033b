package verify

import (
	"context"

	"github.com/viewstamp/viewstamp/internal/drive"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
)

// Keys of Check.Figures of the jobs that follow walks.
const (
	FigureWalks = "walks"
	FigureSteps = "steps"
)

// comparison drives production code along random walks of its model, at bounds that no search
// reaches, and compares the two after every step. The negative control is the same code with a
// defect, which must be found.
type comparison[B, N any] struct {
	bounds []B
	// follow follows one walk and returns its counts; defective follows it with the defect.
	follow, defective func(bound B, seed uint64) (N, error)
	defect            string // in words
	// counted puts the sum of the counts into the figures, and names what there should have been
	// but was not; empty if nothing is missing.
	counted func(sum N, figures runner.Figures) string
}

// walksJob is the job of a comparison, with so many walks at each bound.
func walksJob[B, N any](
	name string,
	walks uint64,
	of comparison[B, N],
) runner.Job {
	return planJob(name, runner.EngineReplay, func(ctx context.Context, c *runner.Check) error {
		c.Status = runner.Passed
		var sum N
		found := 0
		for _, bound := range of.bounds {
			for seed := range walks {
				if ctx.Err() != nil {
					return ctx.Err()
				}
				counts, err := of.follow(bound, seed)
				if err != nil {
					return err
				}
				drive.Add(&sum, counts)
				c.Figures[FigureWalks]++
				if seed > 0 && found > 0 {
					continue // One that is found will do.
				}
				if _, err := of.defective(bound, seed); err != nil {
					found++
				}
			}
		}
		missing := of.counted(sum, c.Figures)
		c.Figures[runner.FigureRejected] = float64(found)
		switch {
		case missing != "":
			c.FailVacuous(missing)
		case found == 0:
			c.Fail("%s was found by no walk", of.defect)
		}
		return nil
	})
}
