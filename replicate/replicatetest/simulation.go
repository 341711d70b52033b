package replicatetest

import (
	"context"
	"fmt"
	"math/rand/v2"
	"runtime/debug"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/viewstamp/viewstamp/internal/engine"
	"github.com/viewstamp/viewstamp/internal/sim/testbed"
	"github.com/viewstamp/viewstamp/internal/sim/virtual"
	"github.com/viewstamp/viewstamp/internal/util/combine"
)

const (
	tick        = 10 * time.Millisecond
	clientCount = 5
	// faultTicks is how long the faults last. Each later phase must end within patienceTicks.
	faultTicks, patienceTicks = 1500, 30_000
)

// simulation is the run of one seed. It is also the clock of all nodes.
type simulation struct {
	t      *testing.T
	app    *application
	counts *counts

	random   virtual.Random
	schedule testbed.Schedule
	cluster  *testbed.Cluster
	tasks    virtual.Tasks
	clients  []*client
	callers  map[*virtual.Task]*client
	faults   faults
	// computers has every simulated computer, indexed by node number. nodes has those that run a
	// member, or a removed member that does not know of its removal yet.
	computers, nodes []*node
	// operator adds and removes members, and keeps at least votersMin voters.
	operator  *testbed.Operator
	votersMin int
	// view is the highest view that has started.
	view int
	// snapshotSpacing and blockBytes are the engine's settings for the distance between snapshots and
	// the size of their blocks. They are the same on all nodes.
	snapshotSpacing, blockBytes int64
	// crowded makes the clients use the same node, and the nodes combine as few as two commands.
	crowded bool
	// sharing has the limits with which each node combines commands into one request. Zero means those
	// of a real node.
	sharing combine.Limits

	// directory has the files of all machines, or is empty if there are none.
	directory string

	// unclosed are the machines whose Close may still be due.
	unclosed []*machine
	// crashImages are the copies of files from calls of [CrashPoint] that have not been checked yet.
	crashImages []crashImage
	// hasLayout reports that the snapshots of equal states differ, and are not compared (layout.go).
	hasLayout bool

	reference reference
	calls     calls
	validator validator
	history   []*operation
	// moment is a logical clock that orders the calls and returns of the history, and the entries of
	// the log.
	moment int64

	// began is the time of tick 0, and ticked that of the current tick.
	began, ticked time.Time
	// draining makes the clients begin no further operation. ended makes all tasks, the simulation's
	// coroutines, exit by a panic.
	draining, ended bool
	failure         string
	// alone reports that no other test runs, and inAnotherZone that time.Local has been changed.
	alone, inAnotherZone bool
}

func newSimulation(t *testing.T, app *application, seed uint64, total *counts) *simulation {
	t.Helper()
	r := virtual.Random{Rand: rand.New(rand.NewPCG(seed, 0))} //nolint:forbidigo // It is seeded.
	s := &simulation{
		t: t, app: app, counts: total, random: r, callers: map[*virtual.Task]*client{},
		snapshotSpacing: 512 << 10 << r.IntN(4), blockBytes: int64(r.Pick(512, 4096)),
		began: time.Now(), //nolint:forbidigo // It is simulated.
	}
	s.crowded = isCrowded(seed)
	s.sharing = s.combining()
	s.ticked, s.reference.sim, s.calls.sim, s.validator.sim = s.began, s, s, s
	s.buildCluster()
	s.buildNodes()
	return s
}

// newSource returns a separate source of randomness, seeded from the simulation's own. Drawing from
// the new source does not change the simulation's later random choices.
func (s *simulation) newSource() *rand.Rand {
	return rand.New(rand.NewPCG(s.random.Uint64(), 0)) //nolint:forbidigo // It is seeded.
}

func (s *simulation) run() {
	defer s.end()
	s.counts.seeds++
	if s.app.setup != nil {
		s.app.setup()
	}
	defer s.recoverDefect()
	s.start((*node).format, clientCount)
	for s.schedule.Now < faultTicks && !s.failed() {
		s.injectFaults()
		s.step()
	}
	s.finish()
}

// start boots the cluster's initial nodes, each on the disk that install gives it. It then starts
// the given number of clients.
func (s *simulation) start(install func(*node), clients int) {
	s.reference.start()
	s.validator.start(len(s.computers))
	s.nodes = slices.Clone(s.computers)
	for _, n := range s.nodes {
		install(n)
		n.Restart()
	}
	for id := range clients {
		c := &client{sim: s, id: id}
		s.clients = append(s.clients, c)
		c.start(s.app.operation(c))
	}
}

// finish ends the faults, and makes the checks that need the whole run.
func (s *simulation) finish() {
	s.heal()
	if !s.await(s.allReady) {
		s.failDefect("the cluster has not recovered since the faults ended\n%s", s.describeNodes())
	}
	s.counts.epochs += int(s.operator.Members().Target().Number)
	s.drain()
	s.readEverywhere()
	if !s.failed() {
		// Each command in the log must come from a client's call.
		s.calls.settle()
		// Close all machines now. replayLater lets a year pass, in which their timers would keep firing.
		s.end()
		// The checks below run the user's code again, and fail records nothing while ended is set.
		s.ended = false
		// The log grows no more, so check all remaining images without waiting for further commands.
		s.checkCrashImages(0)
		s.reference.replayLater()
		s.reference.replayInAnotherZone()
	}
}

// await lets time pass until a condition holds or the run has failed. It reports false if
// app.patienceTicks pass first.
func (s *simulation) await(done func() bool) bool {
	for limit := s.schedule.Now + s.app.patienceTicks; !s.failed() && !done(); s.step() {
		if s.schedule.Now == limit {
			return false
		}
	}
	return true
}

func (s *simulation) drain() {
	s.draining = true
	busy := func(c *client) bool { return !c.finished }
	if s.await(func() bool { return !slices.ContainsFunc(s.clients, busy) }) {
		return
	}
	c, last := s.clients[slices.IndexFunc(s.clients, busy)], "none"
	if c.last != nil {
		last = c.last.String()
	}
	s.fail("client %d has not returned from Test.Client after %v without faults.\n"+
		"  its last call: %s\n"+
		"Test.Client must do one operation and return, without long sleeps. A retry needs a new Node "+
		"and a new Context.", c.id, time.Duration(s.app.patienceTicks)*tick, last)
}

// readEverywhere makes a linearizable read on every node, with an extra client. That checks that
// every node has all completed commands, even if the test's own clients never read.
func (s *simulation) readEverywhere() {
	if s.failed() {
		return
	}
	s.draining = false
	c := &client{sim: s, id: len(s.clients)}
	c.start(func() {
		for _, n := range s.nodes {
			for n.boot.engine.Read(context.Background(), true, func(any) {}) != nil {
				c.sleep(1) // A client has closed the node.
			}
		}
		s.draining = true
	})
	if !s.await(func() bool { return c.finished }) {
		s.failDefect("a node serves no read after the faults\n%s", s.describeNodes())
	}
}

func (s *simulation) step() {
	// If the clock has moved since the last tick, the user's code has slept or waited for a timer.
	if time.Since(s.ticked) > 0 { //nolint:forbidigo // It is simulated.
		s.counts.suspensions++
	}
	time.Sleep(tick)      //nolint:forbidigo // It is simulated.
	synctest.Wait()       // The timers of contexts have fired.
	s.ticked = time.Now() //nolint:forbidigo // It is simulated.
	due := s.schedule.Next()
	for i := range due {
		s.cluster.Handle(&due[i])
	}
	s.operator.Tick()
	for _, n := range s.nodes {
		n.boot.tick()
	}
	// Run the nodes and the tasks in turns, until no task can go on in this tick.
	for busy := true; busy && !s.failed(); {
		for _, n := range s.nodes {
			n.boot.iterate()
		}
		busy = s.tasks.Wake(s.schedule.Now)
	}
	s.checkCrashImages(followingCommands)
}

// end unwinds the coroutines of clients, nodes and snapshots. It then stops the nodes, and closes
// all machines.
func (s *simulation) end() {
	s.ended = true
	s.tasks.End()
	computers := s.computers
	s.computers = nil // A run that has passed calls end twice.
	for _, n := range computers {
		if n.Up {
			n.Stop()
		}
		if n.Disk != nil {
			n.Disk.Discard()
		}
	}
	for _, m := range slices.Clone(s.unclosed) {
		m.release()
	}
}

// pickEngine picks the node for a client's call, with a bias towards running nodes.
func (s *simulation) pickEngine() *engine.Engine {
	n := s.pickNode()
	if s.crowded && s.random.Chance(7, 8) {
		n = s.crowdedNode()
	}
	for tries := 0; n.boot.over() && tries < 3; tries++ {
		n = s.pickNode()
	}
	return n.boot.engine
}

func (s *simulation) pickNode() *node { return s.nodes[s.random.IntN(len(s.nodes))] }

func (s *simulation) allReady() bool {
	unready := func(n *node) bool { return !n.boot.ready() }
	return s.operator.Settled() && !slices.ContainsFunc(s.nodes, unready)
}

func (s *simulation) describeNodes() string {
	lines := []string{"  members: " + string(s.operator.Members().Encode())}
	for _, n := range s.nodes {
		state := "down"
		if !n.boot.over() {
			state = fmt.Sprintf("%+v backlog %v s %s", n.boot.group.Host().Standing(),
				n.boot.engine.Metrics()["machine_backlog_seconds"], n.boot.group.Unready())
		}
		lines = append(lines, fmt.Sprintf("  node %d: %s", n.ID, state))
	}
	return strings.Join(lines, "\n")
}

func (s *simulation) elapsed() time.Duration {
	return time.Since(s.began) //nolint:forbidigo // It is simulated.
}

func (s *simulation) failed() bool { return s.failure != "" || s.t.Failed() }

// fail records the first failure. It is a mistake of the application.
func (s *simulation) fail(format string, args ...any) {
	if !s.failed() && !s.ended {
		s.failure = fmt.Sprintf(format, args...)
	}
}

// failDefect records a failure that no application should be able to cause.
func (s *simulation) failDefect(format string, args ...any) {
	s.fail("at %v, %s\nThis is a defect of viewstamp and not of your application. Please report it "+
		"with this test.", s.elapsed(), fmt.Sprintf(format, args...))
}

// recoverDefect must be deferred. It turns a panic of viewstamp's own code into a failure. It
// ignores the panic with which end unwinds the tasks.
func (s *simulation) recoverDefect() {
	if value := recover(); value != nil && value != any(runEnded{}) {
		s.failDefect("a node panicked: %v\n%s", value, debug.Stack())
	}
}
