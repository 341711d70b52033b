package replicatetest

import (
	"bytes"
	"fmt"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/runtime/engine"
)

// A snapshot that differs after Restore may show a compacted file, or lost rows. A stored digest
// survives that loss too. So at the end of a run, the simulator gives variations of the log to new
// copies, without any fault. A step that turns many different states into the same snapshot, apart
// from a stored hash, has lost them. Other bytes alone prove nothing, because a Restore may drop
// tombstones, for example.

const (
	// trials is how many variations each experiment tries. Each opens a few copies of the machine.
	trials = 16
	// trialCommands is the length of a variation that begins with an empty machine.
	trialCommands = 8
	// longTrialCommands bounds the variations that confirm a loss. A batch has no more commands.
	longTrialCommands = 256
)

// experiment runs variations of the reference's log.
type experiment struct {
	*reference
	// empty are the files with which each copy begins, so that all have the same time of creation.
	empty files
}

// probe returns a new copy that has applied some commands one by one. The caller must end it.
func (x experiment) probe(commands ...engine.Command) *probe {
	p := x.sim.openProbe(x.empty)
	for _, c := range commands {
		p.apply(c)
	}
	return p
}

// step is something that must not change a machine's state.
type step struct {
	// name completes "the snapshot after".
	name string
	// cause explains a change.
	cause cause
	// take returns the state after some commands and the step.
	take func(x experiment, commands []engine.Command) observation
}

var (
	restoreStep = step{"repeated calls of Restore", causeRestore, experiment.afterRestores}
	stepsOnDisk = []step{
		{"batches", causeBatch, experiment.afterBatch},
		restoreStep,
		{"Sync and a crash", causeReopen, experiment.afterReopen},
		{"a CrashPoint", causeReopen, experiment.afterCrashPoint},
	}
)

func (x experiment) afterBatch(commands []engine.Command) observation {
	p := x.probe()
	p.apply(commands...)
	return p.end()
}

// afterRestores passes the state from copy to copy until its snapshot stays the same. Compaction
// keeps the live rows however often it runs, but a Restore that loses one row ends with none. The
// rounds suffice for two rows from each command.
func (x experiment) afterRestores(commands []engine.Command) observation {
	state := x.probe(commands...).end()
	for round := 0; round < 2*len(commands) && state.image != nil; round++ {
		before, p := state.image, x.probe()
		p.try(func(m *engine.Machine) error { return m.Restore(bytes.NewReader(before)) })
		if state = p.end(); same(before, state.image) {
			break
		}
	}
	return state
}

func (x experiment) afterReopen(commands []engine.Command) observation {
	p := x.probe(commands...)
	left := p.sync()
	if p.machine.close(); p.void {
		return observation{}
	}
	return x.sim.openProbe(left).end()
}

// afterCrashPoint returns the first state on disk that has the index of a whole batch.
func (x experiment) afterCrashPoint(batch []engine.Command) observation {
	for _, left := range x.probe().crashes(batch) {
		if left.index == batch[len(batch)-1].Index {
			return left
		}
	}
	return observation{}
}

// commands returns the first commands of the log.
func (r *reference) commands(count int) []engine.Command {
	commands := make([]engine.Command, count)
	for i := range commands {
		commands[i] = r.log[i].command
	}
	return commands
}

// variation returns the first commands of the log, with the data of later ones for each trial. The
// first command stays, because it may create what the others use.
func (r *reference) variation(trial int) []engine.Command {
	commands := r.commands(trialCommands)
	for i := 1; i < trialCommands; i++ {
		commands[i].Data = r.log[(trial*trialCommands+i)%len(r.log)].command.Data
	}
	return commands
}

// findLostState judges the differences that the run has put down to the layout, and those that a
// digest may have hidden.
func (r *reference) findLostState() {
	s, user := r.sim, r.machine.user
	hasDigest := user.StateDigest != nil
	if !hasDigest && !s.hasLayout || len(r.log) < trialCommands || s.failed() {
		return
	}
	x, steps := experiment{reference: r}, []step{restoreStep}
	if user.Durable() {
		p := x.probe()
		x.empty, steps = p.sync(), stepsOnDisk
		p.machine.close()
	}
	want := x.probe(x.variation(0)...).end()
	// Otherwise even equal states would count as different.
	repeatable := same(want.image, x.probe(x.variation(0)...).end().image)
	for _, each := range steps {
		got := each.take(x, x.variation(0))
		if hasDigest {
			s.noteOtherBytes(each.name, want.image, got.image)
		}
		if repeatable {
			x.requireStatesStayApart(each, got)
		}
	}
	if repeatable && user.Durable() {
		x.requireRowsWaitForIndex()
	}
}

// noteOtherBytes keeps, for the summary, the first case in which a step has changed the snapshot of
// a Digester. Only its author can tell lost rows from a layout there.
func (s *simulation) noteOtherBytes(after string, want, got []byte) {
	heading := "not checked: rows that a stored digest does not show; the snapshot differs after " +
		after + "\n"
	if !distinct(want, got) || strings.Contains(s.counts.otherBytes, heading) {
		return
	}
	from := max(0, commonPrefix(want, got)-quotedBytes/2)
	s.counts.otherBytes += fmt.Sprintf("%s  snapshot: %s\n  expected: %s\n", heading,
		quoteFrom(got, from), quoteFrom(want, from))
}

// requireStatesStayApart fails if a step gives the same snapshot whatever the commands were. first
// is what it has given for the first variation.
func (x experiment) requireStatesStayApart(each step, first observation) {
	var lost []observation
	digestsDiffer := false
	for trial := range trials {
		commands := x.variation(trial + 1)
		got := each.take(x, commands)
		if !sameButForDigest(first, got) {
			return
		}
		digestsDiffer = digestsDiffer || distinct(first.image, got.image)
		if want := x.probe(commands...).end(); distinct(want.image, got.image) {
			lost = addState(lost, want)
		}
	}
	if len(lost) < trials/2 || digestsDiffer && !x.digestIsHash() || !x.losesLongLog(each) {
		return
	}
	name := fmt.Sprintf("%d different states after %s", len(lost), each.name)
	x.sim.failStep(each.cause, name, x.probe(x.variation(0)...).end().image, first.image)
}

// addState appends a state, unless the list has one with the same rows.
func addState(states []observation, state observation) []observation {
	if slices.ContainsFunc(states, func(o observation) bool { return sameButForDigest(o, state) }) {
		return states
	}
	return append(states, state)
}

// digestIsHash reports whether another early command often changes most of the digest. A counter
// may use its value as its digest, and then loses nothing if a snapshot keeps only that.
func (x experiment) digestIsHash() bool {
	scrambled := 0
	for trial := range trials {
		commands := x.variation(trial)
		before := x.probe(commands...).end()
		commands[1].Data = x.variation(trial + 1)[1].Data
		if differLikeHashes(before.digest, x.probe(commands...).end().digest) {
			scrambled++
		}
	}
	return scrambled >= trials/4 // Later commands may overwrite the rows of the early one.
}

// losesLongLog reports whether a step also hides the effect of commands in their real order. The
// machine may have rejected those of the short variations, so that they had no rows to lose.
func (x experiment) losesLongLog(each step) bool {
	logged := x.commands(min(len(x.log), longTrialCommands))
	repeated := slices.Clone(logged)
	for i := range repeated {
		repeated[i].Data = logged[0].Data
	}
	return sameButForDigest(each.take(x, logged), each.take(x, repeated))
}

// requireRowsWaitForIndex fails if a crash leaves the rows of a batch with the index before it.
//
// One copy applies a command at index 8, and crashes within a batch with the indexes 9 to 15.
// Another completes the same calls with the indexes 1 to 8. If the crash leaves index 8 and the
// second copy's snapshot, it has left the batch's rows. A dirty flag or a staged row looks
// different, and a count of transactions does not vary with the batch.
func (x experiment) requireRowsWaitForIndex() {
	var early []observation
	var want observation
	for trial := range trials {
		// The lengths vary too, because all commands may be equal.
		commands := slices.Delete(x.variation(trial), 1, 1+trial%(trialCommands-1))
		index, shifted := commands[len(commands)-1].Index, slices.Clone(commands)
		for i := range shifted {
			shifted[i].Index = index + uint64(i)
		}
		left := x.probe(shifted[0]).crashes(shifted[1:])
		left = slices.DeleteFunc(left, func(o observation) bool { return o.index != index })
		if len(left) == 0 {
			return
		}
		p := x.probe(commands[0])
		p.apply(commands[1:]...)
		completed := p.end()
		at := slices.IndexFunc(left, func(o observation) bool { return sameButForDigest(o, completed) })
		if at < 0 {
			return
		}
		if want = x.probe(shifted[0]).end(); distinct(want.image, left[at].image) {
			early = addState(early, left[at])
		}
	}
	if len(early) >= trials/4 { // Equal commands give only one state for each length.
		x.sim.failStep(causeReopen, "a copy after a CrashPoint", want.image, early[0].image)
	}
}

func (s *simulation) failStep(found cause, name string, want, got []byte) {
	from := max(0, commonPrefix(want, got)-quotedBytes/2)
	s.fail("%s\n  snapshot of %s: %s\n  expected: %s\n%s", found.what, name, quoteFrom(got, from),
		quoteFrom(want, from), found.remedy)
}
