package coredrive

import (
	"context"
	"fmt"
	"strings"

	"github.com/viewstamp/viewstamp/internal/judge/corerun"
)

// firstStep is the number of a run's first step. As in a counterexample, 1 is the initial state.
const firstStep = 2

// Verdict says whether the cores have done with a run what they must.
type Verdict struct {
	// Play is that of the correct cores.
	Play

	// Obstacle is why the cores cannot follow the run, if it is listed as such.
	Obstacle string
	// Defect is the built-in defect for the run's mutant, or "".
	Defect string
	// Defective is the play of cores with that defect.
	Defective Play
	// Failure says what is wrong. It is empty if the run has passed.
	Failure string
}

// Judge plays a run on correct cores, and again with its built-in defect if it has one.
//
// Errors: those of [PlayRun].
func Judge(ctx context.Context, run *corerun.Run) (v Verdict, err error) {
	if v.Play, err = PlayRun(ctx, run, ""); err != nil {
		return v, err
	}
	step := firstStep + len(v.Steps)
	switch listed, isListed := obstacles[run.Name]; {
	case v.Outcome == Rejected:
		v.Failure = fmt.Sprintf("near step %d, Core refuses %s", step, v.Rejection)
	case v.Outcome == Stuck && step == listed.step:
		v.Obstacle = listed.reason
	case v.Outcome == Stuck:
		v.Failure = fmt.Sprintf("the cores do not take step %d, %s", step, v.Next)
	case isListed:
		v.Failure = "the cores follow it, although it is listed as a run that they cannot follow"
	}
	v.Defect = DefectOf(run)
	if v.Defect == "" || v.Failure != "" {
		return v, nil
	}
	if v.Defective, err = PlayRun(ctx, run, v.Defect); v.Defective.Outcome != Rejected {
		v.Failure = fmt.Sprintf("it does not expose cores with the defect %s, so its refusal shows "+
			"nothing", v.Defect)
	}
	return v, err
}

// Story lists each step with the inputs that have caused it, and says how the play has ended.
func (v *Verdict) Story() string {
	var b strings.Builder
	b.WriteString("  1. initial state\n")
	for i, step := range v.Steps {
		fmt.Fprintf(&b, "%3d. %s\n", firstStep+i, step.Step)
		for _, in := range step.Inputs {
			fmt.Fprintf(&b, "       %s\n", in)
		}
	}
	if v.Next != "" {
		fmt.Fprintf(&b, "%3d. %s\n", firstStep+len(v.Steps), v.Next)
	}
	switch {
	case v.Outcome == Followed:
		b.WriteString("The cores follow the run to its end.\n")
	case v.Outcome == Rejected:
		fmt.Fprintf(&b, "Core refuses what a core does here: %s\n", v.Rejection)
	case v.Obstacle != "":
		fmt.Fprintf(&b, "The cores never take this step: %s.\n", v.Obstacle)
	case v.Outcome == Stuck:
		b.WriteString("No input that was tried makes the cores take this step.\n")
	case v.Instead:
		fmt.Fprintf(&b, "The cores refuse this step as the mutant takes it, and take it as Core "+
			"does.\nCore: %s.\n", v.Objection)
	default:
		fmt.Fprintf(&b, "The cores refuse this step.\nCore: %s.\n", v.Objection)
	}
	if v.Defective.Outcome == Rejected {
		fmt.Fprintf(&b, "With the defect %s, Core refuses %s\n", v.Defect, v.Defective.Rejection)
	} else if v.Outcome == Refused && v.Defect == "" {
		b.WriteString("The core has no built-in defect for this mutant, so nothing shows that the " +
			"search has offered the deciding input.\n")
	}
	return b.String()
}
