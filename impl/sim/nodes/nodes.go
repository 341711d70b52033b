package nodes

import (
	"fmt"
	"math"
	"slices"
	"sync"
	"time"

	"github.com/zeebo/xxh3"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/testbed"
)

// ClusterID is the identity of every simulated cluster.
var ClusterID = wire.ClusterIDOf(clusterName)

const clusterName = "simulated processes"

// simulation is one run: processes, what is between them, and what is known of both.
type simulation struct {
	options  Options
	plan     plan
	chances  chances
	schedule *testbed.Schedule
	cluster  *testbed.Cluster
	network  *testbed.Network
	// computers are indexed by node. processes are those that are not vacant.
	computers, processes []*process
	// operator is nil if the members are fixed.
	operator *testbed.Operator
	clients  []*client
	history  history
	check    checker
	healed   bool
	// lasting is nil outside of the phase with lasting faults.
	lasting *lastingPhase
	// lastingFaults depend only on the seed and the members, so shrinking a run rarely changes them.
	lastingFaults lastingFaults
	// lawless says that a forgery or a ruin is at work: a replica may meet a log that is not the one.
	lawless bool
	script  *script // nil in most runs
	// pollBodies are requests for messages, by where they begin.
	pollBodies [pollFrom][]byte
	// healedAt is when faults last healed, and healedChunks counts the parts of checkpoints since.
	healedAt, healedChunks int
	// stops are the ticks of hosts by where the commit walk stood, delivered the frames by command.
	stops     [math.MaxUint8 + 1]int
	delivered [math.MaxUint8 + 1]int
	digest    digest
	folded    []byte // memory of what goes into it
	weathers  digest
	result    *Result
	// judge is nil if the run is not judged; events counts what it was told.
	judge  Judge
	events int
}

// digest folds everything that is sent.
type digest interface {
	Write(p []byte) (int, error)
	Sum64() uint64
}

// Run runs one seed in three phases. Safety is checked in all of them. The first has random
// faults. In the second they heal, and all nodes must catch up. In the third a quorum is healthy
// and must serve, while the other nodes keep their faults. At the end the history is checked.
//
// What is wrong is in the result. Errors: options out of range; a history that cannot be
// checked.
func Run(options Options) (*Result, error) {
	options, err := options.withDefaults()
	if err != nil {
		return nil, fmt.Errorf("run simulation: %w", err)
	}
	s := newSimulation(options)
	defer s.giveBack()
	if err := s.start(); err != nil {
		return nil, fmt.Errorf("run simulation: %w", err)
	}
	for s.schedule.Now < s.options.Ticks && s.result.Failure == nil {
		s.tick()
	}
	s.result.HealedAt = s.schedule.Now
	s.settle()
	if s.result.Failure == nil && s.hasLastingPhase() {
		s.runLastingPhase()
		s.settle()
	}
	if err := s.finish(); err != nil {
		return nil, fmt.Errorf("run simulation of seed %d: %w", options.Seed, err)
	}
	return s.result, nil
}

// schedules keeps the memory of finished runs' calendars for the next runs.
var schedules = sync.Pool{New: func() any { return new(testbed.Schedule) }}

func newSimulation(options Options) *simulation {
	s := &simulation{
		options: options, chances: newChances(options.Seed),
		schedule: schedules.Get().(*testbed.Schedule), //nolint:forcetypeassert // It has no other.
		digest:   xxh3.New(),
		weathers: xxh3.New(), history: newHistory(), script: newScript(&options),
		result: newResult(options),
	}
	s.plan = planFor(options, &s.chances)
	s.plan.allow(options.Faults)
	s.buildCluster()
	s.operator = s.newOperator()
	s.result.Features = s.plan.words(options.Scripted)
	s.result.Chosen = Chosen{
		Replicas: s.plan.shape.replicas, Groups: len(s.plan.shape.policies),
		Clients: s.plan.shape.clients, Faults: s.plan.rates.On(), Modelled: s.plan.modelled,
		Season: s.plan.season,
	}
	s.lastingFaults = drawLastingFaults(s.chances.lasting, members.Below(s.plan.shape.replicas))
	s.check = newChecker(s)
	return s
}

// buildCluster makes the hardware that the plan describes. It has no nodes yet.
func (s *simulation) buildCluster() {
	shape, c := &s.plan.shape.Shape, &s.chances
	shape.ClientsFillLinks, shape.KeepaliveTicks = s.plan.front.crowding, s.plan.front.keepaliveTicks
	if s.plan.season == SeasonFlooded {
		shape.ChunkLoss = 700 // The WAL fills before a state transfer succeeds.
	}
	s.cluster = testbed.New(testbed.Config{
		Schedule: s.schedule, Shape: shape, Rates: &s.plan.rates.NetworkRates, Injector: injector{s},
		Links: c.weather, Packets: c.packets, Faults: c.faults, Disks: c.disks,
		ReceiveAtClient: s.receiveAtClient,
	})
	s.network = &s.cluster.Network
	s.network.OnChange = s.foldLinkChange
}

// giveBack leaves the memory of a run that is over to the next ones.
func (s *simulation) giveBack() {
	s.schedule.Reset()
	s.history.giveBack()
	for _, p := range s.computers {
		p.life.end()
		if p.Disk != nil {
			p.Disk.Discard()
		}
	}
	schedules.Put(s.schedule)
}

// start boots all processes.
func (s *simulation) start() error {
	if s.options.Judge != nil {
		var err error
		s.judge, err = s.options.Judge(header(s.options, s.plan, ""))
		if err != nil {
			return err
		}
	}
	for range s.plan.shape.replicas {
		p := newProcess(s)
		p.newDisk()
		s.processes = append(s.processes, p)
	}
	for _, p := range s.processes {
		p.start()
	}
	for i := range s.plan.shape.clients {
		s.clients = append(s.clients, newClient(s, i))
	}
	for i := range s.plan.front.actors {
		s.clients = append(s.clients, newActor(s, i))
	}
	return nil
}

// fail ends the run; the first failure counts.
func (s *simulation) fail(kind, format string, args ...any) {
	if s.result.Failure == nil && !s.options.ignores(kind) {
		s.result.Failure = &Failure{
			Kind: kind, Tick: s.schedule.Now, Text: fmt.Sprintf(format, args...),
		}
	}
}

// guard runs what a process does: a contradiction inside fails the run.
func (s *simulation) guard(p *process, do func()) {
	defer func() {
		if contradiction := recover(); contradiction != nil {
			s.fail(FailContradiction, "process %d: %v", p.ID, contradiction)
		}
	}()
	do()
}

// tick lets one tick of virtual time pass: what is due happens in random order, then the
// processes' and clients' clocks move, then new faults begin.
func (s *simulation) tick() {
	due := s.schedule.Next()
	s.chances.begin(s.schedule.Now)
	if s.script != nil {
		clear(s.script.occasions)
	}
	s.chances.order.Shuffle(len(due), func(i, j int) { due[i], due[j] = due[j], due[i] })
	for i := range due {
		if s.result.Failure != nil {
			return
		}
		s.cluster.Handle(&due[i])
	}
	if s.operator != nil {
		s.operator.Tick()
		s.injectStranger()
	}
	for _, p := range s.processes {
		p.tick()
	}
	for _, c := range s.clients {
		if s.schedule.Now >= c.sendAt {
			c.tick()
		}
	}
	s.pollSomewhere()
	if !s.healed {
		s.network.ChangeLinks()
		s.injectFaults()
	} else if s.plan.season == SeasonCramped && s.plan.space.cutOff {
		s.plan.space.cutOff = !slices.ContainsFunc(s.processes, (*process).tooSmall)
	}
}

// Now is the virtual time in microseconds.
func (s *simulation) Now() uint64 {
	return uint64(s.schedule.Now) * uint64(tickTime/time.Microsecond)
}

// replicated says whether a group's acknowledgements may die with the power of its quorum.
func (s *simulation) replicated(group wire.GroupID) bool {
	policies := s.plan.shape.policies
	return int(group) < len(policies) && policies[group] == vsr.PolicyReplicated
}
