package mutants

import (
	"context"
	"fmt"
)

// Rate builds the simulators of a mutant with it and runs the seeds from 1 up, all of them, also
// those behind one that fails; none of them may fail without it. It says how many do, which is
// how likely it is that one seed finds the mutant.
//
// The verdict is Caught if at least one seed fails, and Survived if none does.
func (r *Runner) Rate(ctx context.Context, p Patch, seeds uint64) (Verdict, Seeds) {
	var found Seeds
	without := func() error { return r.huntsNothing(ctx, p.Simulators(), 1, seeds) }
	v := r.try(ctx, p, target{folder: hunter}, without, func(program string) (v Verdict, ran result) {
		ran = r.start(ctx, huntMax, r.root, program, p.Simulators(), "1", fmt.Sprint(seeds), RateAll)
		v, found = judgeHunt(ctx, ran)
		return v, ran
	})
	return v, found
}

// RateAll asks the program that runs seeds to go on behind one that fails.
const RateAll = "all"
