package replicatetest

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/runtime/engine"
)

// A snapshot that differs after Restore may show a compacted file, or lost rows. A stored digest
// survives that loss too. So at the end of a run, the simulator gives variations of the log to new
// copies, without any fault. A step that turns many different states into the same snapshot has
// lost them. Other bytes alone prove nothing, because a Restore may drop tombstones, for example.

const (
	// trials is how many variations each experiment tries. Each opens a few copies of the machine.
	trials = 16
	// trialCommands is the length of a variation that begins with an empty machine.
	trialCommands = 8
)

// probe is a copy of a machine on disk for an experiment. It may get commands in an order that no
// client could cause, so an error or a panic only voids the experiment.
type probe struct {
	// machine is the copy.
	machine *machine
	// void is set after such a failure.
	void bool
}

// probe returns a new copy that has applied some commands one by one. The caller must end it.
func (s *simulation) probe(commands ...engine.Command) *probe {
	p := &probe{machine: s.newMachine("a new copy")}
	for _, c := range commands {
		p.apply(c)
	}
	return p
}

func (p *probe) try(call func(*engine.Machine) error) {
	if p.void {
		return
	}
	err := errors.New("it has panicked")
	tryTo(func() error { err = call(p.machine.user); return nil })
	p.void = err != nil
}

func (p *probe) apply(batch ...engine.Command) {
	batch = slices.Clone(batch)
	for i := range batch {
		batch[i].Data = bytes.Clone(batch[i].Data)
	}
	p.try(func(m *engine.Machine) error { _, err := m.ApplyBatch(batch); return err })
}

// image returns the copy's snapshot, or nil if the experiment is void.
func (p *probe) image() []byte {
	var written bytes.Buffer
	if p.try(func(m *engine.Machine) error { return m.Snapshot(&written) }); p.void {
		return nil
	}
	return written.Bytes()
}

// end closes the copy, and returns its last snapshot.
func (p *probe) end() []byte {
	defer p.machine.close()
	return p.image()
}

// same and distinct compare two snapshots. Both report false for a void experiment.
func same(a, b []byte) bool     { return a != nil && bytes.Equal(a, b) }
func distinct(a, b []byte) bool { return a != nil && b != nil && !bytes.Equal(a, b) }

// step is something that must not change a machine's state.
type step struct {
	// name completes "the snapshot after".
	name string
	// cause explains a change.
	cause cause
	// take returns the snapshots after some commands, without the step and with it.
	take func(s *simulation, commands []engine.Command) (want, got []byte)
}

var steps = []step{
	{"batches", causeBatch, takeBatch},
	{"Restore", causeRestore, takeRestore},
	{"Sync and a crash", causeReopen, takeReopen},
}

func takeBatch(s *simulation, commands []engine.Command) (want, got []byte) {
	batched := s.probe()
	for batch := range slices.Chunk(commands, trialCommands) {
		batched.apply(batch...)
	}
	return s.probe(commands...).end(), batched.end()
}

func takeRestore(s *simulation, commands []engine.Command) (want, got []byte) {
	want, restored := s.probe(commands...).end(), s.probe()
	restored.try(func(m *engine.Machine) error { return m.Restore(bytes.NewReader(want)) })
	return want, restored.end()
}

func takeReopen(s *simulation, commands []engine.Command) (want, got []byte) {
	synced := s.probe(commands...)
	if synced.try(func(m *engine.Machine) error { return m.Sync() }); synced.void {
		return synced.end(), nil
	}
	left := s.readFiles(synced.machine.directory)
	reopened := probe{machine: s.openMachine("a copy of the files", left)}
	return synced.end(), reopened.end()
}

// commands returns the first commands of the log.
func (r *reference) commands(count int) []engine.Command {
	commands := make([]engine.Command, count)
	for i := range commands {
		commands[i] = r.log[i].command
	}
	return commands
}

// variation returns the first commands of the log, with the data of those at other places.
func (r *reference) variation(places ...int) []engine.Command {
	commands := r.commands(len(places))
	for i, place := range places {
		commands[i].Data = r.log[place%len(r.log)].command.Data
	}
	return commands
}

// findLostState judges the differences that the run has put down to the layout, and those that a
// digest may have hidden.
func (r *reference) findLostState() {
	s := r.sim
	if !r.machine.user.Durable() || len(r.log) < trialCommands || s.failed() {
		return
	}
	hasDigest := r.machine.user.StateDigest != nil
	for _, each := range steps {
		if hasDigest || s.hasLayout {
			r.requireStatesStayApart(each)
		}
		if hasDigest && !s.failed() {
			want, got := each.take(s, r.commands(trialCommands))
			s.noteOtherBytes(each.name, want, got)
		}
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

// requireStatesStayApart fails if a step gives the same snapshot whatever the commands were.
func (r *reference) requireStatesStayApart(each step) {
	if !same(r.sim.probe().end(), r.imageAfter(0)) { // Even equal states would count as different.
		return
	}
	var first, last []byte
	states := map[string]bool{}
	for trial := range trials {
		places := []int{0} // The first command may create what the others use.
		for i := 1; i < trialCommands; i++ {
			places = append(places, trial*trialCommands+i)
		}
		want, got := each.take(r.sim, r.variation(places...))
		if trial == 0 {
			first = got
		}
		if want == nil || !same(first, got) {
			return
		}
		if distinct(want, got) {
			states[string(want)], last = true, want
		}
	}
	if len(states) >= trials/2 {
		name := fmt.Sprintf("%d different states after %s", len(states), each.name)
		r.sim.failStep(each.cause, name, last, first)
	}
}

func (s *simulation) failStep(found cause, name string, want, got []byte) {
	from := max(0, commonPrefix(want, got)-quotedBytes/2)
	s.fail("%s\n  snapshot of %s: %s\n  expected: %s\n%s", found.what, name, quoteFrom(got, from),
		quoteFrom(want, from), found.remedy)
}
