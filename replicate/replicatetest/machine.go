package replicatetest

import (
	"bytes"
	"fmt"
	"io"
	"os"
	"slices"
	"time"

	"github.com/viewstamp/viewstamp/internal/engine"
)

// entry is one command of the log, with its result and snapshot on the reference copy.
type entry struct {
	command engine.Command
	// moment is the logical time at which the first node applied the command.
	moment int64
	outcome
	// image is what Snapshot wrote after the command. It is set only for a Digester, whose outcome has
	// the digest in place of those bytes.
	image []byte
	// claimed reports that a Submit has returned this entry's result.
	claimed bool
}

// outcome is the result of a command, and the snapshot after it. For a Digester (a machine with a
// StateDigest method), the digest stands in for the snapshot. So in the names of this file, a
// "snapshot" may be a digest, but an "image" is always the bytes that Snapshot writes.
type outcome struct{ result, snapshot []byte }

func (o outcome) equal(other outcome) bool {
	return bytes.Equal(o.result, other.result) && bytes.Equal(o.snapshot, other.snapshot)
}

// reference is the copy of the user's machine with which all other copies are compared. It applies
// each command when the first node does. It is never restored, and no client reads it. Its log has
// each command with the outcome that all other copies must reproduce.
type reference struct {
	sim     *simulation
	machine *machine
	// initial describes the machine before the first command.
	initial entry
	// lateImage reports that the machine is on disk (a replicate.Durable), and that its Snapshot fails
	// until it has applied a command. The simulator tolerates that failure.
	lateImage bool
	log       []entry
	// twin is a second copy. It is restored far more often than a node, so that Restore is also tested
	// in rare states.
	twin *machine
}

// start makes the reference and its twin, and requires that their initial states are equal.
func (r *reference) start() {
	r.machine = r.sim.newMachine("the first copy")
	r.initial.snapshot, r.initial.image = r.machine.snapshot(), r.machine.imageOfDigester()
	r.sim.counts.isolated = r.machine.user.Isolated
	r.twin = r.sim.newMachine("a second copy")
	r.twin.compare(outcome{snapshot: r.twin.snapshot()}, r.initial.outcome)
}

// after returns the entry that describes the state after a number of commands.
func (r *reference) after(commands int) *entry {
	if commands == 0 {
		return &r.initial
	}
	return &r.log[commands-1]
}

// snapshotAfter returns the snapshot, or the digest, after a number of commands.
func (r *reference) snapshotAfter(commands int) []byte { return r.after(commands).snapshot }

// lacksImage reports that Snapshot fails for the state after a number of commands (see lateImage).
// The simulator uses an empty image instead, and never passes it to Restore.
func (r *reference) lacksImage(commands int) bool { return commands == 0 && r.lateImage }

// imageAfter returns what Snapshot wrote after a number of commands.
func (r *reference) imageAfter(commands int) []byte {
	if r.machine.user.StateDigest != nil {
		return r.after(commands).image
	}
	return r.snapshotAfter(commands)
}

// restoreTwin replaces the twin with a copy that is restored from the reference's newest image. A
// machine on disk first gets a random one of the images so far, so that the second Restore has a
// state to replace.
func (r *reference) restoreTwin() {
	if r.twin.user.Durable() {
		r.twin.checkFilesAfterSync()
	}
	r.twin.close()
	r.twin = r.sim.newMachine("a restored copy")
	if r.twin.user.Durable() {
		r.twin.restoreChecked(r.sim.random.IntN(len(r.log) + 1))
	}
	r.twin.restoreChecked(len(r.log))
	r.sim.noteOtherBytes("Restore", r.imageAfter(len(r.log)), r.twin.imageOfDigester())
	if r.twin.user.Durable() {
		r.twin.checkFilesAfterRestore()
	}
}

// checkFilesAfterSync finds a Sync that returns before its writes are done. It opens a copy of the
// files directly after a Sync. Whether that reveals the mistake can depend on the Go scheduler, so
// the check must run more often than a run has power cuts.
func (m *machine) checkFilesAfterSync() {
	m.guard("Sync", m.user.Sync)
	reopened := m.sim.openMachine("a copy of the files", m.sim.readFiles(m.directory))
	defer reopened.close()
	reopened.checkReopened(m.applied)
}

// checkFilesAfterRestore finds a Restore that changes only memory. On a node, the next batch would
// often write the state to the files, and hide that mistake.
func (m *machine) checkFilesAfterRestore() {
	m.guard("Sync", m.user.Sync)
	reopened := m.sim.openMachine("a copy of the files", m.sim.readFiles(m.directory))
	defer reopened.close()
	if got, want := reopened.index(), m.index(); got != want {
		m.sim.fail("The files have index %d after Restore and Sync, expected %d.\nRestore must replace "+
			"the state in the files too.", got, want)
	}
}

// add appends a command that no node has applied before, and records its outcome on the reference.
// It then checks the twin against that outcome, sometimes after restoring the twin.
func (r *reference) add(c engine.Command) {
	s, before := r.sim, r.snapshotAfter(len(r.log))
	if s.random.Chance(1, 8) {
		r.restoreTwin()
	}
	s.moment++
	r.log = append(r.log, entry{command: c, moment: s.moment})
	e := &r.log[len(r.log)-1]
	e.outcome = outcome{r.machine.apply(), r.machine.snapshot()}
	e.image = r.machine.imageOfDigester()
	s.counts.commands++
	if bytes.Equal(e.snapshot, before) {
		e.snapshot = before // This saves memory.
	} else {
		s.counts.changes++
	}
	if r.machine.user.StateDigest != nil && e.snapshot == nil {
		s.counts.undigested++
	}
	r.twin.applyChecked()
}

// later is a delay that changes every unit of the time, from the year down to the nanosecond.
const later = 400*24*time.Hour + time.Hour + time.Minute + time.Second + 1_001_001

// replayLater replays the log about a year later. That finds a machine that reads the clock so
// coarsely, such as only the date, that the nodes of a run never differ.
func (r *reference) replayLater() {
	time.Sleep(later) //nolint:forbidigo // It is simulated.
	r.replay("a copy that ran a year later")
}

// replay checks the whole log on a new copy. That copy gets the same calls as the reference, so its
// snapshots must be equal even if the machine's layout depends on the calls (layout.go).
func (r *reference) replay(name string) {
	r.sim.hasLayout = false // Compare snapshots exactly.
	m := r.sim.newMachine(name)
	for m.applied < len(r.log) && !r.sim.failed() {
		m.applyChecked()
	}
	m.close()
}

// machine is one copy of the user's machine. Once the run has failed, its methods no longer call
// the user's code, except to close it.
type machine struct {
	sim  *simulation
	name string
	user *engine.Machine
	// applied counts the commands in the state. If restored is set, the first restoredAt of them came
	// from a snapshot.
	applied, restoredAt int
	restored            bool
	// writing reports that a snapshot has been begun and is not written yet. The user's Snapshot must
	// not be called meanwhile.
	writing bool
	// directory has the files of a machine from Test.Open.
	directory string
	// batched reports that the machine has applied several commands in one call.
	batched bool
	// crashed reports that the machine was opened on the files that a [CrashPoint] has copied. Its own
	// calls of CrashPoint are ignored.
	crashed bool
	// changing reports that ApplyBatch, Restore or Sync is running.
	changing bool
	// pause, if it is set, is called at each CrashPoint, and lets the node's reads run.
	pause func()
	// closed reports that the simulator has finished with the machine.
	closed bool
}

// newMachine makes a copy of the user's machine in its initial state. name is for reports.
func (s *simulation) newMachine(name string) *machine { return s.openMachine(name, nil) }

// openMachine makes a copy of the user's machine, with Test.New or Test.Open. For Test.Open, it
// first puts the files in found into a new directory.
func (s *simulation) openMachine(name string, found files) *machine {
	m := &machine{sim: s, name: name, user: &engine.Machine{}}
	s.unclosed = append(s.unclosed, m)
	if s.app.open == nil {
		m.guard("Test.New", func() error { m.user = s.app.newMachine(); return nil })
		if m.user.Incomplete != nil {
			s.fail("%v.", m.user.Incomplete)
		}
		if m.user.Durable() {
			s.fail("Test.New returned a replicate.Durable. Set Test.Open instead, which gets a " +
				"directory for each copy.")
		}
		return m
	}
	m.directory = s.makeDirectory(found)
	m.guard("Test.Open", func() error {
		opened, err := s.app.open(m.directory)
		if err == nil {
			m.user = opened
		}
		return err
	})
	if !s.failed() && !m.user.Durable() {
		s.fail("Test.Open returned a machine that is no replicate.Durable, so a node would apply its "+
			"commands again at each start. To see what it lacks, compile:\n"+
			"var _ replicate.Durable = *new(%T)", m.user.Value)
	}
	return m
}

// close ends a copy that is not needed any more. A machine with engine.CloseAtStop may share its
// handles with other copies. So close, like a node, leaves such a machine open until the end of the
// run.
func (m *machine) close() {
	m.closed = true
	if m.user.Closing != engine.CloseAtStop {
		m.release()
	}
}

// release calls the user's Close once, also after a failure, so that the machine's goroutines end.
func (m *machine) release() {
	s := m.sim
	at := slices.Index(s.unclosed, m)
	if at < 0 {
		return
	}
	s.unclosed, m.closed = slices.Delete(s.unclosed, at, at+1), true
	switch {
	case m.user.Closing == engine.CloseNever:
	case s.failed(), m.user.Closing == engine.CloseAtStop: // A shared handle can be closed only once.
		tryTo(m.user.Close)
	default:
		m.guard("Close", m.user.Close)
	}
	if m.directory != "" {
		_ = os.RemoveAll(m.directory) // The end of the test tries again.
	}
}

// tryTo calls the user's code for its cleanup, and ignores an error or a panic.
func tryTo(call func() error) {
	defer func() { _ = recover() }()
	_ = call()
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
		m.sim.fail("%s failed: %v\n%sIn production %s.", method, err, m.describe(),
			effectOfError(method))
	}
}

// frozenSnapshot is the name in a report of the function that Freeze returns.
const frozenSnapshot = "The function of Freeze"

// effectOfError says what a node does when a method returns an error.
func effectOfError(method string) string {
	if method == "Snapshot" || method == frozenSnapshot {
		return "the node tries again, and has no snapshot for a peer or a backup meanwhile"
	}
	return "this stops the node"
}

func (m *machine) apply() (result []byte) {
	if m.user.Durable() {
		return m.applyBatch(1)[0]
	}
	c := m.next()
	m.guard("Apply", func() error { result = bytes.Clone(m.user.Apply(c)); return nil })
	return result
}

func (m *machine) next() engine.Command {
	c := m.sim.reference.log[m.applied].command
	c.Data = bytes.Clone(c.Data)
	m.applied++
	return c
}

// applyBatch applies the next commands of the log to a machine on disk, in one call.
func (m *machine) applyBatch(n int) [][]byte {
	commands, results := make([]engine.Command, n), make([][]byte, n)
	for i := range commands {
		commands[i] = m.next()
	}
	m.batched = m.batched || n > 1
	m.guardDisk("ApplyBatch", func() error {
		returned, err := m.user.ApplyBatch(commands)
		if err == nil && len(returned) != n {
			return fmt.Errorf("it returned %d results, expected %d", len(returned), n)
		}
		for i := 0; i < n && err == nil; i++ {
			results[i] = bytes.Clone(returned[i])
		}
		return err
	})
	m.checkIndex("ApplyBatch")
	return results
}

func (m *machine) index() (index uint64) {
	m.guard("AppliedIndex", func() (err error) { index, err = m.user.AppliedIndex(); return err })
	return index
}

// checkIndex requires that the AppliedIndex of a machine on disk is the index of its last command.
// after names the method that has just run.
func (m *machine) checkIndex(after string) {
	if got, want := m.index(), m.sim.reference.after(m.applied).command.Index; got != want {
		m.sim.fail("AppliedIndex is %d after %s, expected %d.\n%sStore the Index of each batch's last "+
			"command, also if that command changes nothing, and include it in snapshots.", got, after, want,
			m.describe())
	}
}

// snapshot returns what two copies with equal states must agree on: the digest of a Digester, and
// otherwise the bytes that Snapshot writes.
func (m *machine) snapshot() (state []byte) {
	if m.user.StateDigest == nil {
		return m.image()
	}
	m.guard("StateDigest", func() error { state = bytes.Clone(m.user.StateDigest()); return nil })
	return state
}

// image returns what Snapshot writes. If the reference is on disk and its Snapshot fails before the
// first command, image sets lateImage, and the run goes on.
func (m *machine) image() []byte {
	r := &m.sim.reference
	if r.lacksImage(m.applied) {
		return nil
	}
	var written bytes.Buffer
	m.guard("Snapshot", func() error {
		err := m.user.Snapshot(&written)
		if err != nil && m == r.machine && m.applied == 0 && m.user.Durable() {
			r.lateImage = true
			written.Reset()
			return nil
		}
		return err
	})
	return written.Bytes()
}

// imageOfDigester returns what a Digester's Snapshot writes, and nil for any other machine.
func (m *machine) imageOfDigester() []byte {
	if m.user.StateDigest == nil {
		return nil
	}
	return m.image()
}

func (m *machine) restore(commands int) {
	m.restoreImage(commands, m.sim.reference.imageAfter(commands))
}

// restoreImage restores image, which must be a snapshot after the given number of commands.
func (m *machine) restoreImage(commands int, image []byte) {
	m.applied, m.restoredAt, m.restored = commands, commands, true
	if m.sim.reference.lacksImage(commands) {
		return
	}
	m.guardDisk("Restore", func() error { return m.user.Restore(&shortReader{rest: image}) })
	if m.user.Durable() {
		m.checkIndex("Restore")
	}
}

// shortReader returns fewer bytes than asked, as a node's reader does at the end of a block. The
// first reads are of 1, 2, 3 and more bytes, so that they are short behind a bufio.Reader too.
type shortReader struct {
	rest  []byte
	reads int
}

// Read implements io.Reader.
func (r *shortReader) Read(p []byte) (int, error) {
	if len(r.rest) == 0 {
		return 0, io.EOF
	}
	r.reads++
	n := copy(p[:min((len(p)+1)/2, r.reads)], r.rest)
	r.rest = r.rest[n:]
	return n, nil
}

// applyChecked applies the next command, and compares its result and the new state with the
// reference's. It skips the state while a snapshot from Freeze is still being written.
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

// compare fails the run, with a diagnosis of the cause, if two outcomes show a mistake.
func (m *machine) compare(got, want outcome) {
	if m.sim.differs(got, want) {
		m.report(m.diagnose(), m.applied, got, want)
	}
}
