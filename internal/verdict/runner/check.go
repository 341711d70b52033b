package runner

import (
	"encoding/json"
	"fmt"
	"strings"

	"github.com/viewstamp/viewstamp/internal/verdict/account"
	"github.com/viewstamp/viewstamp/internal/verdict/coverage"
)

// Status is the verdict of a check, as the tool's JSON writes it.
type Status string

const (
	// Passed: the check ran to its end and found what it must find.
	Passed Status = "passed"
	// Failed: it found something else; Check.Reason says what.
	Failed Status = "failed"
	// Skipped: it could not run here. It never counts as passed.
	Skipped Status = "skipped"
	// Undecided: a limit or an interruption ended it before it had a verdict.
	Undecided Status = "undecided"
)

// What did a check, as the tool's JSON names it (Check.Engine).
const (
	EngineGo      = "go"
	EngineTLC     = "tlc"
	EngineSim     = "sim"
	EngineReplay  = "replay"
	EngineConform = "conform"
	EngineLin     = "lin"
)

// Keys of Check.Figures that several commands use.
const (
	FigureEvents         = "events"
	FigureTicks          = "ticks"
	FigureOperations     = "operations"
	FigureTraces         = "traces"
	FigureCounterexample = "counterexample"
	FigureStutters       = "stutters"
	FigureFollowed       = "followed"
	FigureRefused        = "refused"
	FigureSeeds          = "seeds"
	FigureHistories      = "histories"
	FigureScenarios      = "scenarios"
	FigureTwins          = "twins"
	FigureRejected       = "rejected"
	FigureEquivalent     = "equivalent"
)

// Figures are what a check counted, by key. Each is a whole number or a rate.
type Figures map[string]float64

// Add adds each of more to the figure of the same name.
func (f Figures) Add(more Figures) {
	for name, value := range more {
		f[name] += value
	}
}

// Check is what one check found.
type Check struct {
	// Name says what was checked, from the general to the particular: "check/ci-111".
	Name string `json:"name"`
	// Section is the name of the section that reported the check, if it has one.
	Section string `json:"section,omitempty"`
	// Module is the module of the user's own spec to which a checked cfg belongs.
	Module string `json:"module,omitempty"`
	// Goal is the predicate that a check of the user's own spec should reach, as the user wrote it.
	Goal string `json:"goal,omitempty"`
	// Engine is one of the Engine constants.
	Engine string `json:"engine"`
	Status Status `json:"status"`
	// Reason says in one line why the check is not passed; empty if it is.
	Reason  string  `json:"reason"`
	Figures Figures `json:"figures"`
	// Reproduce is the command that does this check alone.
	Reproduce string `json:"reproduce"`
	// Coverage says what of the code the check has seen; nil if it does not look at that.
	Coverage *Coverage `json:"coverage,omitempty"`
	// Seen is the table of a swarm: how often each thing happened, by group and name. Chosen is what
	// its seed chose, if it has only one.
	Seen   coverage.Counts `json:"seen,omitempty"`
	Chosen []string        `json:"chosen,omitempty"`
	// FailedSeeds are all seeds of a swarm that have failed, rising.
	FailedSeeds []uint64 `json:"failed_seeds,omitempty"`
	// History is the result of a linearizability check, with its witness or order.
	History json.RawMessage `json:"history,omitempty"`
	// Counterexamples lists the counterexamples to the user's own question.
	Counterexamples json.RawMessage `json:"counterexamples,omitempty"`
	// Run is a run that is no counterexample, such as one to the goal. It has the form of one.
	Run json.RawMessage `json:"run,omitempty"`
	// Mutants says which guards the properties of the user's own spec need.
	Mutants json.RawMessage `json:"mutants,omitempty"`
	// Supplied says what became of each part of the user's own question. See [Check.Account].
	Supplied []*account.Part `json:"supplied,omitempty"`

	// Seconds is how long it took. No verdict depends on it.
	Seconds float64 `json:"-"`
	// Detail is text of several lines for people, such as a counterexample.
	Detail string `json:"-"`
	// Step is the event at which a trace was rejected, or 0.
	Step int `json:"-"`
	// Minor marks one of many checks that another one sums up: a table shows it only
	// if it is not passed.
	Minor bool `json:"-"`
	// NotBegun marks an undecided check that was interrupted before it began.
	NotBegun bool `json:"-"`
	// vacuous marks a check that failed only because it had nothing to look at.
	vacuous bool
}

// Coverage is what of the code a check has seen, by the events that tell of it.
type Coverage struct {
	// Taken are actions and branches, NotTaken branches that nobody took.
	Taken    []string   `json:"taken"`
	NotTaken []NotTaken `json:"not_taken"`
}

// NotTaken is a branch that nobody took, and why; Reason is empty if that is not known.
type NotTaken struct {
	Branch string `json:"branch"`
	Reason string `json:"reason"`
}

// Done is the check of work that judges nothing: it has passed if it came to its end.
func Done(name, engine string, figures Figures, reproduce string) Check {
	return Check{
		Name: name, Engine: engine, Status: Passed, Figures: figures, Reproduce: reproduce,
	}
}

// Fail makes the check a failed one, with a reason of one line.
func (c *Check) Fail(format string, args ...any) {
	c.Status, c.Reason = Failed, OneLine(fmt.Sprintf(format, args...))
}

// Account adds the parts of the user's question to a finished check. The detail lists those that
// were not checked. If one of them is a claim, a pass becomes undecided. If one has changed the
// question, so does a failure.
func (c *Check) Account(l account.Ledger) {
	c.Supplied = l.Parts
	for _, line := range l.Lines() {
		c.Detail = strings.TrimPrefix(strings.TrimSuffix(c.Detail, "\n")+"\n"+line+"\n", "\n")
	}
	if objection := l.Objection(); objection != "" && c.Status == Passed {
		c.Status, c.Reason = Undecided, OneLine(objection)
	}
	if objection := l.ObjectionToFailure(); objection != "" && c.Status == Failed {
		c.Status, c.Reason = Undecided, OneLine(objection+". Without it: "+c.Reason)
	}
}

// FailVacuous makes the check a failed one because it had none of what it should look
// at.
func (c *Check) FailVacuous(kind string) {
	c.Fail("no %s, expected some", kind)
	c.vacuous = true
}

// MarkVacuous records that a failure of the check may be due to missing input alone, so
// that [Conclude] reports it as undecided after an interruption.
func (c *Check) MarkVacuous() { c.vacuous = true }

// OneLine folds a text of several lines into one.
func OneLine(text string) string {
	return strings.Join(strings.Fields(text), " ")
}

// Judge returns the verdict of all checks together: failed if one failed, else
// undecided if one is undecided, else passed if one passed, else skipped.
func Judge(checks []Check) Status {
	count := Count(checks)
	for _, status := range []Status{Failed, Undecided, Passed} {
		if count[status] > 0 {
			return status
		}
	}
	return Skipped
}

// Count returns how many checks have each status.
func Count(checks []Check) map[Status]int {
	count := make(map[Status]int)
	for _, c := range checks {
		count[c.Status]++
	}
	return count
}

// Errored is a check that could not be done because of an error.
func Errored(name, engine, reproduce string, err error) Check {
	c := Check{Name: name, Engine: engine, Figures: Figures{}, Reproduce: reproduce}
	c.Fail("%v", err)
	return c
}

// ReasonIfUndecided returns the reason of an undecided check, and "" for any other.
func (c *Check) ReasonIfUndecided() string {
	if c.Status != Undecided {
		return ""
	}
	return c.Reason
}
