package coredrive

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/judge/corerun"
	"github.com/viewstamp/viewstamp/internal/spec"
	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
)

// engine is the engine of the checks that replay a model on production code.
const engine = "replay"

// command plays what each check plays.
const command = "viewstamp trace play"

// About how many scripts, and how many other runs, one processor plays in a second.
const (
	scriptsPerSecond = 30
	runsPerSecond    = 200
)

// The figures of a check, beside the runs that the hosts have followed and refused.
const (
	// figureRuns counts all runs.
	figureRuns = "runs"
	// figureExposed counts the scripts that have exposed a built-in defect.
	figureExposed = "defects_exposed"
	// figureListed counts the scripts that the hosts are known not to follow to the end.
	figureListed = "not_playable"
	// figureAsked counts the steps of stored runs and walks that the hosts were asked for.
	figureAsked = "steps_asked"
	// figureTaken counts those that they have taken.
	figureTaken = "steps_taken"
)

// Subject is something that can be played: a script, a stored run, or some walks.
type Subject struct {
	// Names are the names by which a user selects it. The first is its own.
	Names []string
	// Check plays it. The detail of the check tells the steps. The run is worth saving: after a
	// failure it is a short run that fails alike, and otherwise the one that was played. It is nil
	// if there is no such run.
	Check func(context.Context) (runner.Check, *Run, error)

	// seconds is about how long Check takes.
	seconds float64
}

func newCheck(name, arguments string) runner.Check {
	return runner.Check{
		Name: "play/" + name, Engine: engine, Status: runner.Passed,
		Reproduce: command + " " + arguments, Figures: runner.Figures{},
	}
}

// OfScript returns the subject that plays a script. A script that the hosts are known not to follow
// to its end is skipped.
func OfScript(script corerun.Run) Subject {
	s := Subject{Names: []string{script.Name}, seconds: 1.0 / scriptsPerSecond}
	if script.Mutant != "" {
		s.Names = append(s.Names, script.Mutant, strings.TrimPrefix(script.Mutant, "core_"))
	}
	s.Check = func(ctx context.Context) (runner.Check, *Run, error) {
		v, err := Judge(ctx, &script)
		c := newCheck(script.Name, script.Name)
		c.Detail, c.Figures[figureRuns] = v.Story(), 1
		switch {
		case v.Reason != "":
			c.Fail("%s", v.Reason)
		case v.Obstacle != "":
			c.Status, c.Reason, c.Figures[figureListed] = runner.Skipped, v.Obstacle, 1
		case v.Outcome == Followed:
			c.Figures[runner.FigureFollowed] = 1
		default:
			c.Figures[runner.FigureRefused] = 1
		}
		if v.Defective.Outcome == Rejected {
			c.Figures[figureExposed] = 1
		}
		if v.Outcome == Stuck || len(v.Run.Steps) == 0 {
			return c, nil, err
		}
		v.Run.Comment = commentOn(script.Mutant)
		if v.Outcome == Rejected {
			v.Run = Shrink(v.Run)
		}
		return c, &v.Run, err
	}
	return s
}

// commentOn returns what the specification says of a mutant of Core, or "".
func commentOn(name string) string {
	mutants, _ := spec.Mutants("Core") // The module is embedded.
	if i := slices.IndexFunc(mutants, func(m spec.Mutant) bool { return m.Name == name }); i >= 0 {
		return fmt.Sprintf("The mutant %s. %s.", name, mutants[i].Meaning)
	}
	return ""
}

// OfStored returns the subject that plays a stored run. One of the project's own runs also has the
// number of its incident as a name. A run is undecided if the hosts take none of its steps, or if
// one of its faults strikes nothing.
func OfStored(stored Stored) Subject {
	s := Subject{Names: []string{stored.Name}, seconds: 1.0 / runsPerSecond}
	if _, number, _ := strings.Cut(stored.Name, "_"); strings.Trim(number, "0123456789") == "" &&
		number != "" {
		s.Names = append(s.Names, number)
	}
	s.Check = func(context.Context) (runner.Check, *Run, error) {
		result, c := Play(stored.Run), newCheck(stored.Name, stored.Name)
		taken := lists.Count(result.Played, func(p Played) bool { return p.IsTaken })
		c.Figures[figureRuns], c.Figures[figureTaken] = 1, float64(taken)
		c.Figures[figureAsked] = float64(len(result.Played))
		c.Detail = strings.TrimLeft(stored.Comment+"\n", "\n") + result.Story()
		if result.Failure != "" {
			c.Fail("%s", result.Failure)
			return c, new(Shrink(*stored.Run)), nil
		}
		missed := slices.IndexFunc(result.Played, func(p Played) bool { return p.Missed != "" })
		if missed >= 0 {
			c.Status = runner.Undecided
			c.Reason = fmt.Sprintf("the fault of step %d strikes nothing, because %s; correct or remove "+
				"that fault", missed+1, result.Played[missed].Missed)
		} else if taken == 0 {
			c.Status, c.Reason = runner.Undecided, "the hosts take none of its steps"
		}
		return c, stored.Run, nil
	}
	return s
}

// OfWalks returns the subject that plays the first walks of a seed, up to the first that fails.
func OfWalks(seed uint64, count int) Subject {
	s := Subject{Names: []string{"walks"}, seconds: float64(count) / runsPerSecond}
	s.Check = func(ctx context.Context) (runner.Check, *Run, error) {
		w, c := NewWalker(seed), newCheck("walks", fmt.Sprintf("--walks %d --seed %d", count, seed))
		for i := 1; i <= count && ctx.Err() == nil; i++ {
			run, passed := w.Walk()
			c.Figures[figureRuns]++
			if !passed {
				run = Shrink(run)
				result := Play(&run)
				c.Fail("walk %d, shrunk to %d steps, fails %s", i, len(run.Steps), result.Failure)
				c.Detail = result.Story() + "To keep this run as a test, add --save FILE.\n"
				return c, &run, nil
			}
		}
		for _, steps := range w.Taken { //nolint:maporder // A sum needs no order.
			c.Figures[figureTaken] += float64(steps)
		}
		if c.Figures[figureTaken] == 0 {
			c.FailVacuous("steps")
		}
		return c, nil, ctx.Err()
	}
	return s
}

// Job returns the job that plays some subjects, and sums them up in one check.
func Job(name string, subjects ...Subject) runner.Job {
	job := runner.NewJob("play/"+name, engine, command,
		func(ctx context.Context, sum *runner.Check) error {
			sum.Status = runner.Passed
			for _, s := range subjects {
				c, _, err := s.Check(ctx)
				if err != nil {
					return err
				}
				sum.Figures.Add(c.Figures)
				if c.Status != runner.Passed {
					sum.Detail += fmt.Sprintf("%s: %s\n", s.Names[0], c.Reason)
				}
				if c.Status != runner.Passed && c.Status != runner.Skipped && sum.Status == runner.Passed {
					sum.Fail("%s: %s", s.Names[0], c.Reason)
					sum.Reproduce = c.Reproduce
				}
			}
			if len(subjects) == 0 {
				sum.FailVacuous("runs")
			}
			return nil
		})
	for _, s := range subjects {
		job.Cost += s.seconds
	}
	return job
}
