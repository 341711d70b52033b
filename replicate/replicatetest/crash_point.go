package replicatetest

import (
	"slices"
	"sync"
)

// A crash between two calls of a machine cannot show that a call has two transactions. So the
// machine marks the end of each, and the simulator checks what a crash would leave there.

// calling maps a goroutine to the [diskCall] that it runs.
var calling sync.Map

// CrashPoint tells the simulator that a crash could hit the calling machine now. Let the tests of a
// [replicate.Durable] call it after each transaction, for example from a hook in the store. The
// simulator copies the machine's files, and requires that the copy has the state that its index
// names. That finds an index which is stored in a transaction of its own.
//
// If the machine has [replicate.Traits].IsolatedReads, reads may run during CrashPoint, so hold no
// lock that they need. CrashPoint does nothing outside ApplyBatch, Restore and Sync of a simulated
// machine, or on another goroutine.
func CrashPoint() {
	if found, is := calling.Load(currentGoroutine()); is {
		found.(*diskCall).crashPoint()
	}
}

// diskCall is a running method of a machine on disk.
type diskCall struct {
	machine *machine
	method  string
	// sampled reports that the crash points of this call are checked. Each check opens a machine.
	sampled bool
}

// crashImage is what a crash within a method would leave.
type crashImage struct {
	// name describes the copy in a failure.
	name  string
	files files
}

// guardDisk is [machine.guard] for a method that may have crash points.
func (m *machine) guardDisk(method string, call func() error) {
	if m.directory != "" {
		goroutine := currentGoroutine()
		calling.Store(goroutine, &diskCall{m, method, m.sim.random.Chance(1, 16)})
		defer calling.Delete(goroutine)
	}
	m.changing = true
	defer func() { m.changing = false }()
	m.guard(method, call)
}

func (c *diskCall) crashPoint() {
	m, s := c.machine, c.machine.sim
	if c.sampled && !s.failed() {
		name := m.name + " after a crash within " + c.method
		s.crashImages = append(s.crashImages, crashImage{name, s.readFiles(m.directory)})
	}
	if m.pause != nil {
		m.pause()
	}
}

// checkCrashImages runs between ticks, when the reference has the commands of all images.
func (s *simulation) checkCrashImages() {
	images := s.crashImages
	s.crashImages = nil
	for _, image := range images {
		m := s.openMachine(image.name, image.files)
		m.checkReopened(0)
		m.close()
		s.counts.crashPoints++
	}
}

// checkReopened finds the place of a machine on disk in the log, and checks its state there. It had
// synced commands at its last Sync.
func (m *machine) checkReopened(synced int) {
	s, index := m.sim, m.index()
	at := slices.IndexFunc(s.reference.log, func(e entry) bool { return e.command.Index == index })
	m.applied, m.restoredAt = at+1, at+1
	switch {
	case at < 0 && index != 0:
		s.fail("AppliedIndex of %s is %d after a crash, but no command has that Index.", m.name, index)
	case m.applied < synced:
		s.fail("%s had %d commands when Sync returned, and has %d after a crash.\nSync must write the "+
			"whole state and its index to the files.", m.name, synced, m.applied)
	default:
		got, want := outcome{snapshot: m.snapshot()}, outcome{snapshot: s.reference.snapshotAfter(at + 1)}
		if s.differs(got, want) {
			m.report(causeReopen, m.applied, got, want)
		}
	}
}
