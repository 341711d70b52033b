package coredrive

import (
	"context"
	"fmt"
	"strings"

	"github.com/viewstamp/viewstamp/internal/judge/corerun"
)

// firstStep is the number of a run's first step. As in a counterexample, 1 is the initial state.
const firstStep = 2

// Verdict says whether the hosts have done with a script what they must.
type Verdict struct {
	// Attempt is that of the correct hosts.
	Attempt

	// Obstacle is why the hosts cannot follow the script, if it is listed as such.
	Obstacle string
	// Defect is the built-in defect for the script's mutant, or "".
	Defect string
	// Defective is the attempt of hosts with that defect.
	Defective Attempt
	// Reason says what is wrong. It is empty if the script has passed.
	Reason string
}

// Judge plays a script on correct hosts, and again with its built-in defect if it has one.
//
// Errors: those of [Follow].
func Judge(ctx context.Context, script *corerun.Run) (v Verdict, err error) {
	if v.Attempt, err = Follow(ctx, script, ""); err != nil {
		return v, err
	}
	step := firstStep + len(v.Steps)
	switch listed, isListed := obstacles[script.Name]; {
	case v.Outcome == Rejected:
		v.Reason = fmt.Sprintf("from step %d on, %s", step, v.Failure)
	case v.Outcome == Stuck && step == listed.step:
		v.Obstacle = listed.reason
	case v.Outcome == Stuck:
		v.Reason = fmt.Sprintf("the hosts do not take step %d, %s", step, v.Next)
	case isListed:
		v.Reason = "the hosts follow it, although it is listed as a run that they cannot follow"
	}
	v.Defect = DefectOf(script)
	if v.Defect == "" || v.Reason != "" {
		return v, nil
	}
	if v.Defective, err = Follow(ctx, script, v.Defect); v.Defective.Outcome != Rejected {
		v.Reason = fmt.Sprintf("it does not expose hosts with the defect %s, so its refusal shows "+
			"nothing", v.Defect)
	}
	return v, err
}

// Story lists the steps that the hosts have taken, and says how the play has ended.
func (v *Verdict) Story() string {
	var b strings.Builder
	b.WriteString("  1. initial state\n")
	for i, step := range v.Steps {
		fmt.Fprintf(&b, "%3d. %s\n", firstStep+i, step)
	}
	if v.Next != "" {
		fmt.Fprintf(&b, "%3d. %s\n", firstStep+len(v.Steps), v.Next)
	}
	switch {
	case v.Outcome == Followed:
		b.WriteString("The hosts follow the run to its end.\n")
	case v.Outcome == Rejected:
		fmt.Fprintf(&b, "The run fails: %s\n", v.Failure)
	case v.Obstacle != "":
		fmt.Fprintf(&b, "The hosts never take this step: %s.\n", v.Obstacle)
	case v.Outcome == Stuck:
		b.WriteString("No input that was tried makes the hosts take this step. Core allows more than " +
			"the code does, so CoreRuns.tla may need a run that the hosts can follow.\n")
	case v.Instead:
		fmt.Fprintf(&b, "The hosts refuse this step as the mutant takes it, and take it as Core "+
			"does.\nCore: %s.\n", v.Objection)
	default:
		fmt.Fprintf(&b, "The hosts refuse this step.\nCore: %s.\n", v.Objection)
	}
	if v.Defective.Outcome == Rejected {
		fmt.Fprintf(&b, "With the defect %s, %s\n", v.Defect, v.Defective.Failure)
	} else if v.Outcome == Refused && v.Defect == "" {
		b.WriteString("The core has no built-in defect for this mutant, so nothing shows that the " +
			"hosts have got the deciding input.\n")
	}
	return b.String()
}
