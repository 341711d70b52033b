package verify

import (
	"context"
	"fmt"
	"math/rand/v2"

	"github.com/viewstamp/viewstamp/internal/judge/tamper"
	"github.com/viewstamp/viewstamp/internal/judge/tlcbatch"
	"github.com/viewstamp/viewstamp/internal/spec"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
	"github.com/viewstamp/viewstamp/traces"
	"github.com/viewstamp/viewstamp/traces/conform"
)

// OpinionSizes say how many traces TLC judges a second time. The question is whether the two
// verdicts are equal, so many short traces say more than a few long ones.
type OpinionSizes struct {
	// Recorded and Walks are the numbers of recorded runs and of walks of the model,
	// EventsMax where a recorded run is cut off.
	Recorded  uint64
	Walks     int
	EventsMax int
	// ControlsEach is how often each kind of control is made of a recorded run.
	ControlsEach int
}

// opinions are the traces of one run of TLC and what the Go model says of them.
type opinions struct {
	all     []*traces.Trace
	reports []conform.Report
	// names say which trace it is, kinds which control: "" for a trace as it was made.
	names, kinds []string
}

func (o *opinions) add(name, kind string, t *traces.Trace) error {
	report, err := conform.Trace(t)
	if err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	o.all, o.reports = append(o.all, t), append(o.reports, report)
	o.names, o.kinds = append(o.names, name), append(o.kinds, kind)
	return nil
}

// SecondOpinion is the job that has TLC judge what the Go model has judged: traces as they
// were made, which both must accept, and traces made wrong, which both must reject at the same
// line. One run of TLC does both.
func SecondOpinion(sizes OpinionSizes, box Toolbox) runner.Job {
	job := runner.Job{
		Name: "conform/tlc", Engine: runner.EngineTLC, Reproduce: "viewstamp verify",
		Cost: 5 + float64(sizes.Recorded),
	}
	job.Run = func(ctx context.Context) []runner.Check {
		made, controls := job.Empty(), job.Empty()
		controls.Name = "controls/tlc"
		if box.tools == nil {
			return []runner.Check{
				box.without(made.Name, job.Reproduce),
				box.without(controls.Name, job.Reproduce),
			}
		}
		o, err := gatherOpinions(sizes)
		if err != nil {
			return errored(job, err)
		}
		result, err := tlcbatch.Check(ctx, box.tools, o.all)
		switch {
		case ctx.Err() != nil:
			return []runner.Check{
				runner.Interrupted(ctx, made.Name, made.Engine, made.Reproduce),
				runner.Interrupted(ctx, controls.Name, controls.Engine, controls.Reproduce),
			}
		case err != nil:
			return errored(job, err)
		}
		o.compare(result.Verdicts, &made, &controls)
		return []runner.Check{made, controls}
	}
	return job
}

// gatherOpinions makes the traces.
func gatherOpinions(sizes OpinionSizes) (*opinions, error) {
	o := &opinions{}
	for seed := uint64(1); seed <= sizes.Recorded; seed++ {
		t, _, err := Record(recordOptions(seed))
		if err != nil {
			return nil, err
		}
		t.Events = t.Events[:min(len(t.Events), sizes.EventsMax)]
		name := fmt.Sprintf("run of seed %d", seed)
		if err := o.add(name, "", t); err != nil {
			return nil, err
		}
		for _, m := range tamper.Kinds {
			random := rand.New(rand.NewPCG(seed, uint64(len(m.Name))))
			if err := o.addControls(name, m.Name, t, m.Mutate, random, sizes.ControlsEach); err != nil {
				return nil, err
			}
		}
	}
	cfg, err := spec.Lookup("ci-111")
	if err != nil {
		return nil, err
	}
	err = EachWalk(cfg, fullShape, 1, sizes.Walks, nil, func(t *traces.Trace) error {
		return o.add(fmt.Sprintf("walk of seed %d", t.Header.Seed), "", t)
	})
	return o, err
}

// addControls makes a trace wrong in one way, at random places.
func (o *opinions) addControls(
	name, kind string, t *traces.Trace, mutate tamper.Mutator, random *rand.Rand, each int,
) error {
	made := 0
	for tries := 0; made < each && tries < 10*each; tries++ {
		m, certain := mutate(t, random.IntN(len(t.Events)), random)
		if !certain {
			continue
		}
		made++
		what := fmt.Sprintf("%s, line %d, %s", name, m.First, m.What)
		if err := o.add(what, kind, m.Trace); err != nil {
			return err
		}
	}
	return nil
}

// compare holds TLC's verdicts against those of the Go model: of the traces as they were made,
// and of the controls.
func (o *opinions) compare(verdicts []tlcbatch.Verdict, made, controls *runner.Check) {
	made.Status, controls.Status = runner.Passed, runner.Passed
	rejected := map[string]int{}
	for i, v := range verdicts {
		c, control := made, o.kinds[i] != ""
		if control {
			c = controls
		}
		c.Figures[runner.FigureTraces]++
		c.Figures[runner.FigureEvents] += float64(v.Events)
		switch reason := differ(o.reports[i], v); {
		case reason != "":
			c.Fail("%s: the verdicts differ: %s", o.names[i], reason)
		case !control && !v.Accepted():
			c.Fail("%s: rejected at line %d, expected to be accepted", o.names[i], v.Line)
		case control && v.Accepted():
			c.Fail("%s: accepted, expected a rejection", o.names[i])
		case control:
			rejected[o.kinds[i]]++
			c.Figures[runner.FigureRejected]++
		}
	}
	if made.Figures[runner.FigureTraces] == 0 {
		made.FailVacuous("trace")
	}
	for _, m := range tamper.Kinds {
		if rejected[m.Name] == 0 && controls.Status == runner.Passed {
			controls.FailVacuous(m.Name + " control")
		}
	}
}
