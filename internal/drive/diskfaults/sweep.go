package diskfaults

import (
	"context"
	"fmt"
	"path"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/judge/diskeval"
	"github.com/viewstamp/viewstamp/internal/judge/diskimage"
)

// Options size a sweep.
type Options struct {
	// Stride makes the sweep take only one of so many cases. It always takes the faults of whole
	// files of the WAL, the deletions of snapshots, and the kills soon after a boot. Zero takes all
	// cases.
	Stride int
	// Text, unless it is nil, holds the victim's writes and boots to Disk.
	Text *diskeval.Judge
}

// Report counts what a sweep has found.
type Report struct {
	// Moments names those that the run has reached.
	Moments []string
	// Outcomes counts the cases by their outcomes.
	Outcomes map[Outcome]int
	// Boots counts the boots of groups by their relation to Disk. It is empty without the text.
	Boots map[diskeval.Outcome]int
	// Steps counts the steps of Disk that the victim's writes were, by their actions.
	Steps map[string]int
	// Failures describes the first cases that have failed.
	Failures []string
}

// failuresMax ends a sweep, because one defect usually fails many cases.
const failuresMax = 10

// powerLossStrideMax keeps some power losses in each sample, because a run has only a few hundred.
const powerLossStrideMax = 13

// sweep tries the cases of one run.
type sweep struct {
	*run
	Report
	options Options
	// stopped reports whether the sweep should end early.
	stopped func() bool
	// boots is nil without the text.
	boots *diskeval.Boots
	// earlier is the victim's directory at the previous moment.
	earlier diskimage.Image
	// faults and powerLosses count the cases that the sweep has tried or passed over.
	faults, powerLosses int
}

// TryEachFault tries the single faults of a system. It returns an error only if the context ends.
func TryEachFault(ctx context.Context, system *System, options Options) (Report, error) {
	r, err := newRun(system)
	if err != nil {
		return Report{Failures: []string{err.Error()}}, nil
	}
	defer r.end()
	s := &sweep{run: r, options: options, Report: Report{
		Outcomes: make(map[Outcome]int), Boots: make(map[diskeval.Outcome]int), Steps: map[string]int{},
	}}
	s.stopped = func() bool { return ctx.Err() != nil || len(s.Failures) >= failuresMax }
	if options.Text != nil {
		s.options.Text = options.Text.WithPolicies(system.isPersisted)
		s.boots = s.options.Text.NewBoots(r.prepares)
	}
	r.atMoment, r.atWork = s.tryAllFaults, s.tryPowerLoss
	r.atRisk = func(moment string, end *fault) { s.try(moment, end, s.image()) }
	if r.play(); r.failed() {
		s.Failures = append(s.Failures, fmt.Sprint("the run itself: ", r.failure))
	}
	s.followWrites()
	return s.Report, ctx.Err()
}

// selects counts a fault, and reports whether the stride takes it.
func selects(count *int, stride int) bool {
	*count++
	return *count%max(stride, 1) == 0
}

func (s *sweep) tryAllFaults(moment string) {
	s.Moments = append(s.Moments, moment)
	now := s.image()
	for _, f := range faultsOf(now, s.earlier) {
		ofWholeWALFile := f.offset < 0 && path.Ext(f.path) == diskimage.ExtLive
		losesSnapshot := f.kind == deleted && path.Ext(f.path) == diskimage.ExtSnapshot
		if ofWholeWALFile || losesSnapshot || selects(&s.faults, s.options.Stride) {
			s.try(moment, &f, now)
		}
	}
	s.earlier = now
}

// tryPowerLoss begins once the groups exist, because a case waits for all of them.
func (s *sweep) tryPowerLoss() {
	if s.exist && selects(&s.powerLosses, min(s.options.Stride, powerLossStrideMax)) {
		moment := fmt.Sprintf("after piece %d of the disk's work", s.powerLosses)
		s.try(moment, powerLoss(), s.image())
	}
}

// try runs one case.
func (s *sweep) try(moment string, f *fault, before diskimage.Image) {
	if s.stopped() || s.failed() {
		return
	}
	t, disk := s.newTrial(f, before, uint64(s.powerLosses))
	defer t.end()
	t.boot()
	if s.boots != nil && !isBeyondTheModel(f) {
		s.compare(t, disk)
	}
	if !t.failed() && t.refusal() == nil {
		t.failure = checkProof(f, disk, t.hasProof())
	}
	if !t.failed() && t.refusal() == nil {
		t.catchUp()
	}
	outcome, err := outcomeOf(t, f, before, disk.Image)
	if err != nil {
		s.Failures = append(s.Failures, fmt.Sprintf("%s, %s: %v", moment, f, err))
	} else {
		s.Outcomes[outcome]++
	}
}

// compare holds each boot of a trial to the text. It comes before the validator's verdict, so that
// it is seen to find a defect by itself.
func (s *sweep) compare(t *trial, disk *diskeval.Disk) {
	for i, e := range t.boots {
		group := wire.GroupID(i)
		if e == nil {
			continue
		}
		if outcome, err := s.boots.Compare(disk, group, e); err != nil {
			t.failure = err
		} else {
			s.Boots[outcome]++
		}
	}
}

// followWrites holds the writes of the run to the text.
func (s *sweep) followWrites() {
	if s.options.Text == nil {
		return
	}
	for _, group := range s.allGroups() {
		taken, err := s.options.Text.Follow(s.prepares, s.events, group)
		if err != nil {
			s.Failures = append(s.Failures, err.Error())
		}
		for action, count := range taken {
			s.Steps[action] += count
		}
	}
}
