package vsrtest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
)

// Recovery is the failure model for restarts.
type Recovery string

// The failure models.
const (
	NoRestarts Recovery = "none"     // No replica restarts.
	Diskless   Recovery = "diskless" // At most f of 2f+1 replicas are recovering at a time.
	Durable    Recovery = "durable"  // Any replicas restart, also all at once.
)

// ReplicasMax is the largest group that can be tested.
const ReplicasMax = 15

// Options selects the runs. The zero value is 100 seeds from 0 on, with 3 replicas and no restarts.
type Options struct {
	Replicas int
	Recovery Recovery
	// FirstSeed and Seeds are the first seed and the number of seeds.
	FirstSeed uint64
	Seeds     int
	// Steps is the most steps with faults in a random run. The default is 100 for each replica.
	Steps int
	// SafetyOnly ignores deviations from the spec. Safety and progress are still checked.
	SafetyOnly bool
	// Progress, if not nil, is called after each run with the number of runs so far.
	Progress func(runs int)
}

// Validate reports an option that is out of range.
func (o Options) Validate() error {
	if o.Seeds < 0 || o.Steps < 0 {
		return fmt.Errorf("%d seeds of %d steps; neither may be negative", o.Seeds, o.Steps)
	}
	return validateGroup(cmp.Or(o.Replicas, 3), cmp.Or(o.Recovery, NoRestarts))
}

func validateGroup(replicas int, recovery Recovery) error {
	switch {
	case replicas < 1 || replicas > ReplicasMax:
		return fmt.Errorf("%d replicas; expected 1 to %d", replicas, ReplicasMax)
	case recovery != NoRestarts && recovery != Diskless && recovery != Durable:
		return fmt.Errorf("recovery is %.40q; expected none, diskless or durable", string(recovery))
	case recovery == Diskless && replicas < 3:
		return fmt.Errorf("diskless recovery with %d replicas; it needs at least 3", replicas)
	}
	return nil
}

const (
	// directedEvery is the distance between the seeds that begin with a directed schedule.
	directedEvery = 4
	// furtherSeeds is how many seeds are tried after a deviation, to show the harm that it does,
	// and after a failure that shrinks badly, to find a shorter one.
	furtherSeeds = 200
	// shortEnough is the number of steps of a failure that ends the search.
	shortEnough = 30
	// shrinksMax bounds the failures that one test shrinks.
	shrinksMax = 5
	// crashesMax bounds the runs of one test that end in a crash, after which a node starts again.
	crashesMax = 100
)

// tester holds the nodes, which all runs share.
type tester struct {
	ctx     context.Context
	nodes   []Node
	options Options
	crashes int   // Runs that a node's error has ended.
	broken  error // An error after which no more runs are played.
}

// note takes up the error of a run. Faulty implementations often crash too, so the search for a
// short failure goes on after a crash. It stops after a hang, since each costs the time limit.
func (t *tester) note(err error) {
	if err == nil {
		return
	}
	t.crashes++
	crash, ok := errors.AsType[*NodeError](err)
	if !ok || crash.Input.Type == Init || errors.Is(err, errNoAnswer) || t.crashes >= crashesMax {
		t.broken = cmp.Or(t.broken, err)
	}
}

func newTester(ctx context.Context, newNode func() Node, o Options) *tester {
	o.Replicas, o.Recovery = cmp.Or(o.Replicas, 3), cmp.Or(o.Recovery, NoRestarts)
	o.Seeds, o.Steps = cmp.Or(o.Seeds, 100), cmp.Or(o.Steps, 100*o.Replicas)
	t := &tester{ctx: ctx, options: o}
	for range o.Replicas {
		t.nodes = append(t.nodes, newNode())
	}
	return t
}

// Run tests an implementation. It calls newNode once for each replica, and reuses the nodes for all
// runs. The same options give the same result if the nodes are deterministic.
//
// A broken rule is in the result and is no error. The error is a [*NodeError], an invalid option,
// or the error of ctx; the result then covers the runs up to it.
func Run(ctx context.Context, newNode func() Node, o Options) (Result, error) {
	if err := o.Validate(); err != nil {
		return Result{}, err
	}
	t := newTester(ctx, newNode, o)
	var result Result
	shrinks := 0
	for i, end := 0, t.options.Seeds; i < end && t.broken == nil; i++ {
		c, script := t.run(o.FirstSeed + uint64(i))
		result.add(c, script != "")
		if o.Progress != nil {
			o.Progress(i + 1)
		}
		f := t.failure(c)
		if crash, ok := errors.AsType[*NodeError](c.err); ok && cmp.Or(f, result.Failure()) == nil {
			return result, t.shrinkCrash(crash)
		}
		if f == nil {
			continue
		}
		f.Script, end = script, min(end, i+1+furtherSeeds)
		best := &result.Violation
		if f.Class == Deviation {
			if best = &result.Deviation; *best != nil {
				continue
			}
		}
		if f = t.shrink(f); *best == nil || len(f.Schedule.Steps) < len((*best).Schedule.Steps) {
			*best = f
		}
		if shrinks++; f.Class != Deviation &&
			(len(f.Schedule.Steps) <= shortEnough || shrinks >= shrinksMax) {
			break
		}
	}
	if result.Failure() != nil {
		return result, nil // A node that breaks down after a broken rule does not hide it.
	}
	return result, t.broken
}

// run plays one seed. It returns the name of the directed schedule that the seed began with.
func (t *tester) run(seed uint64) (c *cluster, script string) {
	c = newCluster(t.ctx, t.nodes, t.options.Recovery, seed)
	x, steps := newChooser(c), t.options.Steps
	if all := scriptsFor(len(t.nodes), t.options.Recovery); seed%directedEvery == 0 && len(all) > 0 {
		s := all[seed/directedEvery%uint64(len(all))]
		// The seeds up to 4 times the number of scripts play each script exactly.
		noise := seed/directedEvery > uint64(len(all)) && x.chance(0.7)
		if x.follow(s, noise); noise {
			x.run(pick(x, 0, steps/8, steps/4))
		}
		script = s.name
	} else {
		x.run(max(pick(x, steps/8, steps/4, steps/2, steps, steps), 1))
	}
	c.settle(patience)
	t.note(c.err)
	return c, script
}

// replay plays a schedule. A limit of 0 rounds means the usual patience.
func (t *tester) replay(s Schedule, rounds int) *cluster {
	c := newCluster(t.ctx, t.nodes, s.Recovery, s.Seed)
	numbers := []int{0} // What each step of the schedule is in this run, where some are skipped.
	for _, step := range s.Steps {
		if at := step.SentAt; at >= 0 && at < len(numbers) {
			step.SentAt = numbers[at]
		}
		before := len(c.events)
		if c.play(step); len(c.events) > before {
			numbers = append(numbers, len(c.events))
		} else {
			numbers = append(numbers, -1)
		}
	}
	if s.Settle {
		c.settle(cmp.Or(rounds, patience))
	}
	t.note(c.err)
	return c
}

// Replay plays one schedule without shrinking it. Of the options, only SafetyOnly applies. The
// errors are those of [Run].
func Replay(ctx context.Context, newNode func() Node, s Schedule, o Options) (Result, error) {
	if err := s.validate(); err != nil {
		return Result{}, err
	}
	o.Replicas = s.Replicas
	t := newTester(ctx, newNode, o)
	// The fault-free phase always follows, so that a repaired implementation commits something.
	settle := s.Settle
	s.Settle = true
	c := t.replay(s, 0)
	var result Result
	result.add(c, false)
	if !settle && c.checker.Deviation != nil && !o.SafetyOnly && c.checker.Violation == nil {
		c.stuck = nil // The schedule was saved for its deviation.
	}
	switch f := t.failure(c); {
	case f == nil:
		return result, c.err
	case f.Class == Deviation:
		result.Deviation = f
	default:
		result.Violation = f
	}
	return result, nil
}

// failure returns the gravest finding of a run with the steps that lead to it, or nil.
func (t *tester) failure(c *cluster) *Failure {
	deviation, stuck := finding(Deviation, c.checker.Deviation), c.stuck
	if stuck != nil && stuck.Class == Deviation {
		deviation, stuck = cmp.Or(deviation, stuck), nil
	}
	if t.options.SafetyOnly {
		deviation = nil
	}
	found := cmp.Or(finding(Safety, c.checker.Violation), stuck, deviation)
	if found == nil {
		return nil
	}
	f := &Failure{Finding: *found, Schedule: c.schedule}
	end := found.Step
	if found == c.stuck {
		end, f.Schedule.Settle = c.faultSteps, true
		f.Afterwards = c.changes()
	}
	if deviation != nil && deviation != found && deviation.Step > 0 && deviation.Step <= end {
		f.Cause = deviation
	}
	f.Schedule.Steps, f.Events = slices.Clip(c.schedule.Steps[:end]), c.events[:end]
	return f
}

// TB is the part of [testing.TB] that [Test] uses.
type TB interface {
	Context() context.Context
	Logf(format string, args ...any)
	Fatalf(format string, args ...any)
}

// Test calls [Run] and fails the test, with the report, unless the implementation passes.
func Test(t TB, newNode func() Node, o Options) {
	result, err := Run(t.Context(), newNode, o)
	var broke *NodeError
	switch f := result.Failure(); {
	case errors.As(err, &broke):
		t.Fatalf("%v\nreproduce with Options{FirstSeed: %d, Seeds: 1}", err, broke.Schedule.Seed)
	case err != nil:
		t.Fatalf("%v", err)
	case f != nil:
		t.Fatalf("%vreproduce with Options{FirstSeed: %d, Seeds: 1}", result, f.Schedule.Seed)
	case !result.Passed():
		t.Fatalf("%v", result)
	default:
		t.Logf("%s", strings.TrimSpace(result.String()))
	}
}
