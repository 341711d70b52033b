package replicatetest

import (
	"bytes"
	"errors"
	"fmt"
	"slices"

	"github.com/viewstamp/viewstamp/internal/engine"
	"github.com/viewstamp/viewstamp/replicate"
)

// call is one Submit, Read or ReadLocal of a client.
type call struct {
	engine.Call
	node, tick int
	// boot is the run of the node's process that received the call.
	boot *boot
	// logged is how many commands the reference copy of the machine had applied when the call began.
	// floor is how many of those commands the call must see, because another call had already seen
	// them and returned.
	logged, floor int
	returned      bool
	err           error
	// applied reports that the log has the command of a Submit. For a Submit with an unknown outcome,
	// settle sets it at the end of the run. It then means only that the command may have been applied:
	// the log entry may belong to another such call with an equal command.
	applied bool
	// changedAt is the logical time of the log entry that settle has matched with this call, if the
	// call's outcome is unknown. It is 0 if there is no such entry, or if the entry did not change the
	// state.
	changedAt int64
}

func (c *call) method() string {
	switch {
	case c.Local:
		return "ReadLocal"
	case c.Read:
		return "Read"
	}
	return "Submit"
}

func (c *call) String() string {
	text := c.method()
	if !c.Read {
		text += " of " + quote(c.Command)
	}
	text += fmt.Sprint(" at node ", c.node)
	switch {
	case !c.returned:
		return text + ", which has not returned"
	case c.err != nil:
		return text + ": " + c.err.Error()
	}
	return text
}

// calls checks what package replicate promises of each call. It compares the calls with the log of
// all applied commands, which the reference copy of the machine keeps (machine.go), so it needs no
// model of the application.
type calls struct {
	sim *simulation
	// seen is the highest number of commands that any returned call has seen.
	seen int
	// undecided are the submits that may have been applied, but returned no result.
	undecided []*call
}

// begin implements engine.Config.OnCall. It records the start of a call, and returns the function
// that checks the call's outcome.
func (cs *calls) begin(b *boot, begun engine.Call) func(result []byte, err error) {
	s := cs.sim
	c := &call{Call: begun, node: b.ID, boot: b}
	caller := s.callers[s.tasks.Running()]
	if caller == nil {
		s.fail("%s was called outside Test.Client. A machine must not call a node, and a client must "+
			"not start goroutines.", c.method())
		panic(runEnded{})
	}
	caller.refuseGoroutine()
	caller.refuseNested(c.method())
	if size := len(c.Command); size > commandBytesMax && size <= replicate.MaxBytes {
		s.fail("client %d submitted a command of %d bytes, but the simulated log takes at most %d. "+
			"Test with smaller commands.", caller.id, size, commandBytesMax)
		panic(runEnded{})
	}
	if caller.last != nil && caller.last.tick == s.schedule.Now {
		caller.sleep(1) // A loop of calls that return at once would otherwise stop the time.
	}
	c.Command = bytes.Clone(c.Command)
	c.tick, c.logged, c.floor = s.schedule.Now, len(s.reference.log), cs.seen
	caller.last = c
	if o := caller.recording; o != nil {
		o.calls = append(o.calls, c)
	}
	return func(result []byte, err error) {
		c.returned, c.err = true, err
		if err == nil && b.isReader() {
			s.counts.readerCalls++
		}
		switch {
		case s.failed(), s.ended, errors.Is(err, replicate.ErrNotApplied):
		case c.Read && err == nil:
			cs.read(c, b.machine)
		case c.Read:
		case err == nil:
			cs.submitted(c, result)
		default:
			s.counts.unknown++
			cs.undecided = append(cs.undecided, c)
		}
	}
}

// read checks a successful read. It must not have changed the state. Unless it is local, it must
// have seen all commands that an earlier call has seen.
func (cs *calls) read(c *call, m *replicaMachine) {
	s := cs.sim
	s.counts.reads++
	m.checkRead()
	// A local read may be stale. Only this package's own tests set localIsOrdered, to provoke a
	// failure.
	if c.Local && !s.app.localIsOrdered {
		return
	}
	if m.applied < c.floor {
		s.failDefect("%s saw %d commands, but an earlier call had seen %d", c, m.applied, c.floor)
	}
	cs.seen = max(cs.seen, m.applied)
}

// submitted matches a successful Submit with a log entry that has its command and result, and that
// no other call has claimed. If several entries fit, it claims the first, which leaves the later
// ones to the calls that began later.
func (cs *calls) submitted(c *call, result []byte) {
	log := cs.sim.reference.log
	for i := c.logged; i < len(log); i++ {
		if e := &log[i]; e.mayBeOf(c) && bytes.Equal(e.result, result) {
			e.claimed, c.applied, cs.seen = true, true, max(cs.seen, i+1)
			return
		}
	}
	cs.sim.failDefect("%s returned %s, but no Apply during the call did", c, quote(result))
}

func (e *entry) mayBeOf(c *call) bool {
	return !e.claimed && bytes.Equal(e.command.Data, c.Command)
}

// settle checks, at the end of a run, the log entries that no successful call has claimed. Each
// must match a different call with an unknown outcome. Otherwise a command was applied twice, or
// was applied although its call had returned ErrNotApplied.
func (cs *calls) settle() {
	unused := slices.Clone(cs.undecided)
	for i := range cs.sim.reference.log {
		e := &cs.sim.reference.log[i]
		if e.claimed {
			continue
		}
		fits := func(c *call) bool { return c.logged <= i && e.mayBeOf(c) }
		for _, c := range cs.undecided {
			c.applied = c.applied || fits(c)
		}
		at := slices.IndexFunc(unused, fits)
		if at < 0 {
			cs.sim.failDefect("the command %s was applied twice, or after ErrNotApplied",
				quote(e.command.Data))
			return
		}
		// The command has changed the state if the snapshots before and after it differ.
		if !bytes.Equal(e.snapshot, cs.sim.reference.snapshotAfter(i)) {
			unused[at].changedAt = e.moment
		}
		unused = slices.Delete(unused, at, at+1)
	}
}
