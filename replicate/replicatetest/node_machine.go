package replicatetest

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/viewstamp/viewstamp/internal/runtime/engine"
)

// errInjected is what a method of a node's machine returns when a fault hits it.
var errInjected = errors.New("the simulator makes this call fail")

// replicaMachine is the machine of a node. It checks each call against the reference, and makes
// calls slow or fail. Its snapshots begin with the number of applied commands, so that a restored
// copy knows its place in the reference's log.
type replicaMachine struct {
	*machine
	boot *boot
}

// newMachine implements engine.Config.Machine.
func (b *boot) newMachine() (*engine.Machine, error) {
	m := &replicaMachine{b.sim.openMachine(fmt.Sprint("node ", b.ID), b.survivingFiles()), b}
	b.machine = m
	adapted := &engine.Machine{
		Value: m.user.Value, Apply: m.execute, Snapshot: m.write, Restore: m.load,
		Close: func() error { m.close(); return nil }, Closing: engine.CloseAtOnce,
		Isolated: m.user.Isolated,
	}
	if m.user.Freeze != nil {
		adapted.Freeze = m.freeze
	}
	if m.user.StateDigest != nil {
		adapted.StateDigest = m.snapshot
	}
	if m.user.Durable() {
		m.checkReopened()
		adapted.ApplyBatch, adapted.Sync = m.executeBatch, m.sync
		adapted.AppliedIndex = func() (uint64, error) { return m.index(), nil }
	}
	return adapted, nil
}

// checkReopened finds the place of a machine on disk in the log, and checks its state there.
func (m *replicaMachine) checkReopened() {
	s, index := m.sim, m.index()
	at := slices.IndexFunc(s.reference.log, func(e entry) bool { return e.command.Index == index })
	m.applied, m.restoredAt = at+1, at+1
	switch synced := m.boot.machineFiles.syncedCommands; {
	case at < 0 && index != 0:
		s.fail("AppliedIndex of %s is %d after a crash, but no command has that Index.", m.name, index)
	case m.applied < synced:
		s.fail("%s had %d commands when Sync returned, and has %d after a crash.\nSync must write the "+
			"whole state and its index to the files.", m.name, synced, m.applied)
	default:
		got, want := outcome{snapshot: m.snapshot()}, outcome{snapshot: s.reference.snapshotAfter(at + 1)}
		if !s.failed() && !got.equal(want) {
			m.report(causeReopen, m.applied, got, want)
		}
	}
	if index > 0 {
		s.counts.reopened++
	}
}

// expect checks a command that follows a number of others against the reference's log.
func (m *replicaMachine) expect(commands int, c engine.Command) {
	s, r := m.sim, &m.sim.reference
	if s.failed() {
		return
	}
	if commands == len(r.log) {
		if before := r.after(commands).command.Index; c.Index <= before {
			s.failDefect("%s got a command with index %d after one with %d", m.name, c.Index, before)
		}
		r.add(c)
	}
	first := r.log[commands].command
	samePlace := first.Op == c.Op && first.Index == c.Index && first.Time.Equal(c.Time)
	if !samePlace || !bytes.Equal(first.Data, c.Data) {
		s.failDefect("a committed command is lost: %s applied %s at op %d, where another node applied "+
			"%s at op %d", m.name, quote(c.Data), c.Op, quote(first.Data), first.Op)
	}
}

func (m *replicaMachine) execute(c engine.Command) []byte {
	m.boot.delayCommand()
	if m.expect(m.applied, c); m.sim.failed() {
		return nil
	}
	return m.applyChecked()
}

func (m *replicaMachine) executeBatch(commands []engine.Command) ([][]byte, error) {
	s, first := m.sim, m.applied
	m.boot.delayCommand()
	for i, c := range commands {
		m.expect(first+i, c)
	}
	if s.failed() {
		return make([][]byte, len(commands)), nil
	}
	results := m.applyBatch(len(commands))
	for i, result := range results {
		if want := s.reference.log[first+i].result; !s.failed() && !bytes.Equal(result, want) {
			m.report(m.diagnose(), first+i+1, outcome{result: result}, outcome{result: want})
		}
	}
	if !m.writing {
		m.compareSnapshot(m.snapshot())
	}
	return results, m.boot.failStorage()
}

func (m *replicaMachine) sync() error {
	b := m.boot
	b.delayState()
	if err := b.failStorage(); err != nil {
		return err
	}
	m.guard("Sync", m.user.Sync)
	if !b.over() {
		b.machineFiles.synced, b.machineFiles.syncedCommands = m.sim.readFiles(m.directory), m.applied
	}
	return nil
}

func (m *replicaMachine) write(w io.Writer) error {
	m.boot.delayState()
	image, err := m.imageOf("Snapshot", m.user.Snapshot)
	if err != nil {
		return err
	}
	return m.save(w, m.applied, image)
}

// imageOf returns what a function writes. At times it gets a writer that fails, as on a full disk.
func (m *replicaMachine) imageOf(method string, write func(io.Writer) error) ([]byte, error) {
	var written bytes.Buffer
	if !m.boot.failsSnapshot() {
		m.guard(method, func() error { return write(&written) })
		return written.Bytes(), nil
	}
	m.guard(method, func() error { _ = write(failingWriter{}); return nil }) // Only a panic counts.
	return nil, errInjected
}

type failingWriter struct{}

// Write implements io.Writer.
func (failingWriter) Write([]byte) (int, error) { return 0, errInjected }

func (m *replicaMachine) freeze() func(io.Writer) error {
	var write func(io.Writer) error
	m.guard("Freeze", func() error { write = m.user.Freeze(); return nil })
	m.writing = true
	frozenAt := m.applied
	return func(w io.Writer) error {
		m.boot.delayState() // Commands go on meanwhile.
		image, err := m.imageOf("The function of Freeze", write)
		m.writing = false
		if err != nil {
			return err
		}
		got, want := m.stateOf(image), m.sim.reference.snapshotAfter(frozenAt)
		if !m.sim.failed() && !bytes.Equal(got, want) {
			m.report(causeFreeze, frozenAt, outcome{snapshot: got}, outcome{snapshot: want})
		}
		return m.save(w, frozenAt, image)
	}
}

// stateOf returns what [machine.snapshot] gives for the state in an image.
func (m *replicaMachine) stateOf(image []byte) []byte {
	if m.user.StateDigest == nil {
		return image
	}
	restored := m.sim.newMachine("a copy from the snapshot of " + m.name)
	defer restored.close()
	restored.guard("Restore", func() error { return restored.user.Restore(bytes.NewReader(image)) })
	return restored.snapshot()
}

func (*replicaMachine) save(w io.Writer, commands int, image []byte) error {
	_, err := w.Write(append(binary.AppendUvarint(nil, uint64(commands)), image...))
	return err
}

func (m *replicaMachine) load(from io.Reader) error {
	stored, err := io.ReadAll(from)
	if err != nil {
		return err
	}
	commands, size := binary.Uvarint(stored)
	if size <= 0 || commands > uint64(len(m.sim.reference.log)) {
		return fmt.Errorf("no machine has written the snapshot %s", quote(stored))
	}
	m.boot.delayState()
	m.sim.counts.restores++
	m.restoreImage(int(commands), stored[size:])
	if m.user.StateDigest == nil {
		m.compareSnapshot(stored[size:])
	}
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
