package replicatetest

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"io"
	"time"

	"github.com/viewstamp/viewstamp/internal/runtime/engine"
)

// entry is a command with what the reference made of it.
type entry struct {
	command engine.Command
	// moment is when the first node applied the command.
	moment int64
	outcome
	// claimed reports that a Submit has returned this entry's result.
	claimed bool
}

// outcome is the result of a command, and the snapshot after it.
type outcome struct{ result, snapshot []byte }

func (o outcome) equal(other outcome) bool {
	return bytes.Equal(o.result, other.result) && bytes.Equal(o.snapshot, other.snapshot)
}

// reference is the standard for all copies of the user's machine. It applies each command when the
// first node does. It is never restored and never read.
type reference struct {
	sim     *simulation
	machine *machine
	initial []byte
	log     []entry
	// twin is restored far more often than a node, so that it meets rare states.
	twin *machine
}

func (r *reference) start() {
	r.machine = r.sim.newMachine("the first copy")
	r.initial = r.machine.snapshot()
	r.twin = r.sim.newMachine("a second copy")
	r.twin.compare(outcome{snapshot: r.twin.snapshot()}, outcome{snapshot: r.initial})
}

// snapshotAfter returns the snapshot after a number of commands.
func (r *reference) snapshotAfter(commands int) []byte {
	if commands == 0 {
		return r.initial
	}
	return r.log[commands-1].snapshot
}

// add appends a command that no node has applied before.
func (r *reference) add(c engine.Command) {
	s, before := r.sim, r.snapshotAfter(len(r.log))
	if s.random.Chance(1, 8) {
		r.twin = s.newMachine("a restored copy")
		r.twin.restoreChecked(len(r.log))
	}
	s.moment++
	r.log = append(r.log, entry{command: c, moment: s.moment})
	e := &r.log[len(r.log)-1]
	e.outcome = outcome{r.machine.apply(), r.machine.snapshot()}
	s.counts.commands++
	if bytes.Equal(e.snapshot, before) {
		e.snapshot = before // This saves memory.
	} else {
		s.counts.changes++
	}
	r.twin.applyChecked()
}

// later differs from the time of the run in each unit, from the year down to the nanosecond.
const later = 400*24*time.Hour + time.Hour + time.Minute + time.Second + 1_001_001

// replayLater finds a machine that reads the clock too coarsely for the nodes to differ.
func (r *reference) replayLater() {
	time.Sleep(later) //nolint:forbidigo // It is simulated.
	r.replay("a copy that ran a year later")
}

// replay checks the whole log on a new copy.
func (r *reference) replay(name string) {
	m := r.sim.newMachine(name)
	for m.applied < len(r.log) && !r.sim.failed() {
		m.applyChecked()
	}
}

// machine is one copy of the user's machine. After a failure it calls no more of the user's code.
type machine struct {
	sim  *simulation
	name string
	user *engine.Machine
	// applied counts the commands in the state. restoredAt of them came from a snapshot, if restored
	// is set.
	applied, restoredAt int
	restored            bool
	// writing reports that a snapshot has been begun and is not written yet. The user's Snapshot must
	// not be called meanwhile.
	writing bool
}

func (s *simulation) newMachine(name string) *machine {
	m := &machine{sim: s, name: name, user: &engine.Machine{}}
	m.guard("Test.New", func() error { m.user = s.app.newMachine(); return nil })
	return m
}

// guard calls the user's code, and fails the run for a panic or an error.
func (m *machine) guard(method string, call func() error) {
	if m.sim.failed() {
		return
	}
	defer func() {
		if value := recover(); value != nil {
			m.sim.fail("%s panicked: %v\n%s%s\nIn production this stops the node.", method, value,
				m.describe(), userStack())
		}
	}()
	if err := call(); err != nil {
		m.sim.fail("%s failed: %v\n%sIn production this stops the node.", method, err, m.describe())
	}
}

// apply applies the next command of the log.
func (m *machine) apply() (result []byte) {
	c := m.sim.reference.log[m.applied].command
	c.Data = bytes.Clone(c.Data)
	m.applied++
	m.guard("Apply", func() error { result = bytes.Clone(m.user.Apply(c)); return nil })
	return result
}

func (m *machine) snapshot() []byte {
	var written bytes.Buffer
	m.guard("Snapshot", func() error { return m.user.Snapshot(&written) })
	return written.Bytes()
}

// restore restores the reference's snapshot after a number of commands.
func (m *machine) restore(commands int) {
	m.applied, m.restoredAt, m.restored = commands, commands, true
	snapshot := bytes.NewReader(m.sim.reference.snapshotAfter(commands))
	m.guard("Restore", func() error { return m.user.Restore(shortReader{snapshot}) })
}

// shortReader returns fewer bytes than asked, as a node's reader does at the end of a block.
type shortReader struct{ from io.Reader }

// Read implements io.Reader.
func (r shortReader) Read(p []byte) (int, error) { return r.from.Read(p[:(len(p)+1)/2]) }

func (m *machine) applyChecked() []byte {
	want := m.sim.reference.log[m.applied].outcome
	got := outcome{m.apply(), want.snapshot}
	if !m.writing {
		got.snapshot = m.snapshot()
	}
	m.compare(got, want)
	return got.result
}

func (m *machine) restoreChecked(commands int) {
	m.restore(commands)
	m.compareSnapshot(m.snapshot())
}

func (m *machine) compareSnapshot(got []byte) {
	m.compare(outcome{snapshot: got}, outcome{snapshot: m.sim.reference.snapshotAfter(m.applied)})
}

func (m *machine) compare(got, want outcome) {
	if !m.sim.failed() && !got.equal(want) {
		m.report(m.diagnose(), m.applied, got, want)
	}
}

// replicaMachine is the machine of a node. Its snapshots begin with the number of applied commands,
// so that a restored copy knows its place in the reference's log.
type replicaMachine struct{ *machine }

// newMachine implements engine.Config.Machine.
func (b *boot) newMachine() *engine.Machine {
	m := &replicaMachine{b.sim.newMachine(fmt.Sprint("node ", b.ID))}
	b.machine = m
	adapted := &engine.Machine{
		Value: m.user.Value, Apply: m.execute, Restore: m.load,
		Snapshot: func(w io.Writer) error { return m.save(w, m.applied, m.snapshot()) },
	}
	if m.user.Freeze != nil {
		adapted.Freeze = m.freeze
	}
	return adapted
}

func (m *replicaMachine) execute(c engine.Command) []byte {
	s, r := m.sim, &m.sim.reference
	if s.failed() {
		return nil
	}
	if m.applied == len(r.log) {
		r.add(c)
	}
	first := r.log[m.applied].command
	if first.Op != c.Op || !first.Time.Equal(c.Time) || !bytes.Equal(first.Data, c.Data) {
		s.failDefect("a committed command is lost: %s applied %s at op %d, where another node applied "+
			"%s at op %d", m.name, quote(c.Data), c.Op, quote(first.Data), first.Op)
	}
	return m.applyChecked()
}

func (m *replicaMachine) freeze() func(io.Writer) error {
	var write func(io.Writer) error
	m.guard("Freeze", func() error { write = m.user.Freeze(); return nil })
	m.writing = true
	frozenAt := m.applied
	return func(w io.Writer) error {
		var written bytes.Buffer
		m.guard("The function of Freeze", func() error { return write(&written) })
		m.writing = false
		got, want := written.Bytes(), m.sim.reference.snapshotAfter(frozenAt)
		if !m.sim.failed() && !bytes.Equal(got, want) {
			m.report(causeFreeze, frozenAt, outcome{snapshot: got}, outcome{snapshot: want})
		}
		return m.save(w, frozenAt, got)
	}
}

func (*replicaMachine) save(w io.Writer, commands int, snapshot []byte) error {
	_, err := w.Write(append(binary.AppendUvarint(nil, uint64(commands)), snapshot...))
	return err
}

func (m *replicaMachine) load(from io.Reader) error {
	stored, err := io.ReadAll(from)
	if err != nil {
		return err
	}
	r := &m.sim.reference
	commands, size := binary.Uvarint(stored)
	if size <= 0 || commands > uint64(len(r.log)) {
		return fmt.Errorf("no machine has written the snapshot %s", quote(stored))
	}
	m.sim.counts.restores++
	m.restore(int(commands))
	m.compareSnapshot(stored[size:])
	m.compareSnapshot(m.snapshot())
	return nil
}

// checkRead finds a read that has changed the state.
func (m *replicaMachine) checkRead() {
	if m.writing {
		return
	}
	got, want := m.snapshot(), m.sim.reference.snapshotAfter(m.applied)
	if m.sim.failed() || bytes.Equal(got, want) {
		return
	}
	found := m.diagnose()
	if found == causeOutside {
		found = causeRead
	}
	m.report(found, m.applied, outcome{snapshot: got}, outcome{snapshot: want})
}
