package replicatetest

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"

	"github.com/viewstamp/viewstamp/internal/engine"
)

// errInjected is what a method of a node's machine returns when a fault hits it.
var errInjected = errors.New("the simulator makes this call fail")

// replicaMachine is the machine of a node. It checks each call against the reference, which is the
// copy of the user's machine that applies each command first. It also makes some calls slow, or
// makes them fail. The snapshots of a replicaMachine begin with the number of applied commands, so
// that a restored copy knows its place in the reference's log.
type replicaMachine struct {
	*machine
	boot *boot
	// reading counts the reads that are waiting in Client.Sleep.
	reading int
}

// newMachine implements engine.Config.Machine. It opens a copy of the user's machine on the files
// that have survived the last crash, and wraps each method in the simulator's checks and faults.
func (b *boot) newMachine() (*engine.Machine, error) {
	opened := b.sim.openMachine(fmt.Sprint("node ", b.ID), b.survivingFiles())
	m := &replicaMachine{machine: opened, boot: b}
	b.machine = m
	adapted := &engine.Machine{
		Value: m.user.Value, Apply: m.execute, Snapshot: m.write, Restore: m.load,
		Close: func() error { m.checkAlone("Close"); m.close(); return nil }, Closing: engine.CloseAtOnce,
		Isolated: m.user.Isolated,
	}
	// The reads of an isolated machine may overlap with its writes. So at each CrashPoint, the machine
	// waits for 0 or 1 ticks, in which reads can run.
	if m.user.Isolated {
		m.pause = func() { b.stand(b.sim.random.IntN(2)) }
	}
	if m.user.Freeze != nil {
		adapted.Freeze = m.freeze
	}
	if m.user.StateDigest != nil {
		adapted.StateDigest = m.snapshot
	}
	if m.user.Durable() {
		if m.checkReopened(b.machineFiles.syncedCommands); m.applied > 0 {
			b.sim.counts.reopened++
		}
		adapted.ApplyBatch, adapted.Sync = m.executeBatch, m.sync
		adapted.StateDigest = m.digest
		adapted.AppliedIndex = func() (uint64, error) { return m.index(), nil }
	}
	return adapted, nil
}

// digest is the StateDigest of a machine on disk. A cluster's first nodes compare their initial
// states, and without a digest they would use snapshots, which can differ for equal states. So
// before the first command, a machine without a digest gets a fixed one, unless the test asks for
// the comparison of snapshots (foundsOnSnapshots). The simulator itself has already compared the
// initial states.
func (m *replicaMachine) digest() (sum []byte) {
	if m.user.StateDigest != nil {
		sum = m.snapshot()
	}
	if sum == nil && m.applied == 0 && !m.sim.app.foundsOnSnapshots {
		return []byte("no command")
	}
	return sum
}

// expect checks c against the reference's log, or appends it if it is new. commands is how many
// commands precede c.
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

// checkAlone requires that neither a read nor a frozen snapshot overlaps with a method.
func (m *replicaMachine) checkAlone(method string) {
	if m.writing || m.reading > 0 {
		m.sim.failDefect("%s of %s overlaps with a read or a frozen snapshot", method, m.name)
	}
}

func (m *replicaMachine) countOverlaps() {
	if m.writing {
		m.sim.counts.duringFreeze++
	}
	if m.reading > 0 {
		m.sim.counts.duringRead++
	}
}

// execute is the node's Apply.
func (m *replicaMachine) execute(c engine.Command) []byte {
	m.boot.delayCommands(1)
	m.countOverlaps()
	if m.expect(m.applied, c); m.sim.failed() {
		return nil
	}
	return m.applyChecked()
}

// executeBatch is the node's ApplyBatch, for a machine on disk. It compares each result and the
// final state with the reference's. It may then return an injected error.
func (m *replicaMachine) executeBatch(commands []engine.Command) ([][]byte, error) {
	s, first := m.sim, m.applied
	m.boot.delayCommands(len(commands))
	m.countOverlaps()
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

// sync is the node's Sync. It keeps a copy of the synced files, to which a power cut may reset the
// machine.
func (m *replicaMachine) sync() error {
	b := m.boot
	b.delayState()
	if err := b.failStorage(); err != nil {
		return err
	}
	if !m.user.Isolated {
		m.checkAlone("Sync")
	} else if m.writing || m.reading > 0 {
		m.sim.counts.overlappedSyncs++
	}
	m.guardDisk("Sync", m.user.Sync)
	if !b.over() {
		b.machineFiles.synced, b.machineFiles.syncedCommands = m.sim.readFiles(m.directory), m.applied
	}
	return nil
}

// write is the node's Snapshot. If the initial state has no snapshot (lacksImage), write saves an
// empty image for it, which the simulator never passes to the user's Restore.
func (m *replicaMachine) write(w io.Writer) error {
	m.boot.delayState()
	if m.sim.reference.lacksImage(m.applied) {
		return m.save(w, 0, nil)
	}
	image, err := m.imageOf("Snapshot", m.user.Snapshot)
	if err != nil {
		return err
	}
	return m.save(w, m.applied, image)
}

// imageOf calls write, a snapshot function of the user's machine, and returns the bytes that it has
// written. method is that function's name in reports. To inject a fault, imageOf sometimes gives
// write a writer that fails, as on a full disk, and returns errInjected. Once the run has failed,
// it always does that.
func (m *replicaMachine) imageOf(method string, write func(io.Writer) error) ([]byte, error) {
	if m.applied > 0 {
		m.boot.stand(m.boot.snapshotTicks)
	}
	var written bytes.Buffer
	if m.sim.failed() { // Still call write: it may have to end a transaction that Freeze began.
		tryTo(func() error { return write(failingWriter{}) })
		return nil, errInjected
	}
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

// freeze is the node's Freeze. It returns a function that writes the snapshot later, while commands
// go on. That function checks that the snapshot has the state as of the call of freeze.
func (m *replicaMachine) freeze() func(io.Writer) error {
	var write func(io.Writer) error
	m.guard("Freeze", func() error { write = m.user.Freeze(); return nil })
	m.writing = true
	frozenAt := m.applied
	return func(w io.Writer) error {
		m.boot.delayState() // Commands go on meanwhile.
		if m.sim.reference.lacksImage(frozenAt) {
			tryTo(func() error { return write(io.Discard) }) // It may end a transaction of Freeze.
			m.writing = false
			return m.save(w, 0, nil)
		}
		image, err := m.imageOf(frozenSnapshot, write)
		m.writing = false
		if err != nil {
			return err
		}
		got := outcome{snapshot: m.stateOf(image)}
		want := outcome{snapshot: m.sim.reference.snapshotAfter(frozenAt)}
		if m.sim.differs(got, want) {
			m.report(causeFreeze, frozenAt, got, want)
		}
		return m.save(w, frozenAt, image)
	}
}

// stateOf returns the value to compare for the state in image, the bytes of a snapshot. That is
// image itself, or for a Digester the digest of a copy that is restored from image.
func (m *replicaMachine) stateOf(image []byte) []byte {
	if m.user.StateDigest == nil {
		return image
	}
	restored := m.sim.newMachine("a copy from the snapshot of " + m.name)
	defer restored.close()
	restored.guard("Restore", func() error { return restored.user.Restore(bytes.NewReader(image)) })
	return restored.snapshot()
}

// save writes a node's snapshot: the number of applied commands, and then image, the bytes that the
// user's machine has written.
func (*replicaMachine) save(w io.Writer, commands int, image []byte) error {
	_, err := w.Write(append(binary.AppendUvarint(nil, uint64(commands)), image...))
	return err
}

// load is the node's Restore. It reads what save wrote, and compares the restored state with the
// reference's. If the machine has no digest, equal states must have equal snapshots, so load also
// compares the stored bytes.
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
	m.checkAlone("Restore")
	m.sim.counts.restores++
	m.restoreImage(int(commands), stored[size:])
	if m.user.StateDigest == nil {
		m.compareSnapshot(stored[size:])
	}
	m.compareSnapshot(m.snapshot())
	return nil
}

// checkRead fails the run if a read has changed the state. It checks nothing while the machine is
// writing a frozen snapshot or changing its state.
func (m *replicaMachine) checkRead() {
	if m.writing || m.changing {
		return
	}
	got, want := m.snapshot(), m.sim.reference.snapshotAfter(m.applied)
	if !m.sim.differs(outcome{snapshot: got}, outcome{snapshot: want}) {
		return
	}
	found := m.diagnose()
	// causeOutside means that diagnose has found no specific cause, so the read is the likely one.
	if found == causeOutside {
		found = causeRead
	}
	m.report(found, m.applied, outcome{snapshot: got}, outcome{snapshot: want})
}
