package verify

import (
	"github.com/viewstamp/viewstamp/cmd/internal/runner"
	"github.com/viewstamp/viewstamp/model/check"
)

// Keys of Check.Figures beside those of model/check.
const (
	FigureTraces = "traces"
	// FigureCounterexample is the number of states of a counterexample.
	FigureCounterexample = "counterexample"
	FigureEvents         = runner.FigureEvents
	FigureStutters       = "stutters"
	FigureFollowed       = "followed"
	FigureRefused        = "refused"
	FigureSeeds          = "seeds"
	FigureTicks          = runner.FigureTicks
	FigureOperations     = runner.FigureOperations
	FigureHistories      = "histories"
	FigureScenarios      = "scenarios"
	FigureTwins          = "twins"
	FigureRejected       = "rejected"
	FigureEquivalent     = "equivalent"
)

// FromOutcome returns a check of package model/check as a [Check].
func FromOutcome(o check.Outcome) Check {
	figures := Figures{}
	for key, value := range o.Figures {
		figures[key] = value
	}
	return Check{
		Name: o.Name, Engine: o.Engine, Status: Status(o.Status.String()), Reason: OneLine(o.Reason),
		Figures: figures, Reproduce: o.Reproduce, Detail: o.Detail,
	}
}

// nameOf is the name of a check of a file: the path as it was given follows the first slash, so
// that it can be read back.
func nameOf(prefix, file string) string { return prefix + "/" + file }
