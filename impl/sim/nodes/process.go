package nodes

import (
	"errors"

	"github.com/viewstamp/viewstamp/impl/broker"
	"github.com/viewstamp/viewstamp/impl/datadir"
	"github.com/viewstamp/viewstamp/impl/replica"
	"github.com/viewstamp/viewstamp/impl/statemachine/metadata"
	"github.com/viewstamp/viewstamp/impl/storage/memdisk"
	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/testbed"
	"github.com/viewstamp/viewstamp/traces"
)

// process is one process with its disk, its storage and its broker.
type process struct {
	testbed.Node
	s     *simulation
	disks uint64 // how many it has had
	// replicas is the count that the disk was formatted with.
	replicas int
	// formattedAt is how far anybody had executed the catalogue when the disk was new.
	formattedAt wire.Op
	// reached is the last op of the metadata that any boot on this disk has executed.
	reached wire.Op
	// owes is how far each group was committed then; nil once the process has been ready since.
	owes []wire.Op
	// returning says that the disk has not said since that the catalogue is back on it.
	returning bool
	// joined says that the disk has been run on.
	joined bool
	// replaced says that its disk is new, and that some of its replicas have not rejoined yet.
	replaced bool
	// suspect says that its superblock or a snapshot may have rotted since the last boot.
	suspect bool
	// latent says that its log has rotted, or lost a write, since the last boot: the next may doubt.
	latent bool
	// rotten says that its log has rotted, or lost a write, and that nobody has seen since that it
	// misses no body.
	rotten bool
	mount  uint64 // changes when the volume is detached
	// cache is the page cache that the last boot ran with.
	cache   pageCache
	storage *replica.Storage
	life    *life
	broker  *broker.Broker
	// hosted are the broker's groups by their numbers, nil where it has none; hosts are theirs, in
	// order.
	hosted []*broker.Group
	hosts  []*replica.Host
	// ruined says that the run is over, and its disk is not what the run has left (fault_ruin.go).
	ruined bool
	// bootedAt is the time of its last boot: what was prepared since it may have in memory.
	bootedAt uint64
	// renumbered is added to the number of each of its partitions.
	renumbered uint32
	// leaving says that its broker has handed over its groups, as before a shutdown.
	leaving bool
	// fullUntil is when its disk has room again; 0 if it has.
	fullUntil int
	// dying says that an operation of its disk may fail now, and kill it: nobody else reads it.
	// struck says that one has.
	dying, struck bool
	// fast says which way its clock is wrong, in runs with such clocks.
	fast bool
	// last is the message that was encoded last; nobody changes its frame. It was checked in the run
	// lastRun of runs, which count what hosts were let do: the disk is the same until the next one.
	last          wire.Message
	lastFrame     *testbed.Frame
	lastRun, runs int
	// newest is where its log had what was looked for last.
	newest memdisk.Found
	// owedUntil is the batch whose flush shows a write that the disk dropped; 0 if it dropped none.
	owedUntil uint64
	// strayed says that it loses power as soon as that shows: until then the page cache hides it.
	strayed bool
	// hurt is what the disk has lost, tape what its log has.
	hurt hurt
	tape tape
	// diesAt is when it dies again, soon after a boot; 0 if it does not.
	diesAt  int
	serving serving
}

func newProcess(s *simulation) *process {
	p := &process{s: s, mount: 1, fast: s.chances.shape.Chance(1, 2)}
	s.cluster.Add(&p.Node, p)
	p.OnFailedRead = func() { p.recordFault(traces.FaultRead) }
	s.computers = append(s.computers, p)
	return p
}

// newDisk gives the process an empty disk, formatted. A node that is no member gets none.
func (p *process) newDisk() {
	if p.s.operator == nil || p.disks == 0 {
		p.format(p.s.plan.shape.replicas, p.formatFounder)
	} else if list := p.s.operator.ListFor(&p.Node); list != nil {
		p.joinWith(list)
	} else {
		p.leave()
	}
}

func (p *process) formatFounder(seed uint64) error {
	err := p.ReplaceDisk(seed, p.identity().State())
	if err == nil && p.s.plan.holdsLevel(p.ID) {
		err = datadir.PinLevel(p.Disk, metadata.LevelMax())
	}
	return err
}

func (p *process) joinWith(list *members.List) {
	replicas := testbed.Joining(p.ID, list).Replicas
	p.format(replicas, func(seed uint64) error { return p.Join(seed, list) })
}

// format forgets what was known of the last disk, and lets write make the next one.
func (p *process) format(replicas int, write func(seed uint64) error) {
	if p.disks > 0 {
		p.recordFault(traces.FaultDisk)
	}
	p.disks++
	p.replicas = replicas
	p.formattedAt, p.reached = wire.Op(len(p.s.check.groups[keeper].log)), 0
	p.owes = p.s.check.committedOps()
	p.fullUntil, p.owedUntil, p.hurt, p.suspect = 0, 0, hurt{}, false
	p.rotten = false
	p.tape = tape{}
	p.s.check.forgets(p)
	p.returning, p.replaced = p.disks > 1, p.disks > 1
	if err := write(p.s.options.Seed*31 + uint64(p.ID)*7 + p.disks); err != nil {
		p.s.fail(FailInternal, "format the disk of process %d: %v", p.ID, err)
	}
}

// Restart implements testbed.Process.
func (p *process) Restart() {
	if p.lastingFault().kind != lastingDown {
		p.s.result.Restarts++
		p.start()
	}
}

// MayLosePower implements testbed.Process.
func (p *process) MayLosePower() bool { return p.s.plan.atlas.mayLosePower(p) }

func (p *process) tick() {
	if p.fullUntil > 0 && p.s.schedule.Now >= p.fullUntil {
		p.Disk.Limit(0)
		p.fullUntil = 0
	}
	p.dieAgain()
	if !p.Up || p.Paused() {
		return
	}
	for range p.ticks() {
		p.storage.Tick()
		p.s.check.rests(p)
		due := p.life.schedule.Due()
		if len(due) < len(p.hosts) {
			p.s.result.Brokers[brokerAsleep]++
		}
		for _, g := range due {
			p.run(g.Host(), g.Tick)
		}
		if !p.Up {
			return
		}
	}
	for _, h := range p.hosts {
		p.s.stops[h.Stop()]++
	}
	if p.wake(); p.Up {
		p.rejoin()
		p.s.check.readyHolds(p)
	}
}

// ticks is how many ticks pass for the process in one: none or two at times, if its clock is
// wrong.
func (p *process) ticks() int {
	switch fault := p.lastingFault(); {
	case fault.kind == lastingFastClock:
		return fault.speed()
	case fault.kind == lastingSlowClock && p.s.schedule.Now%(2+fault.on%8) != 0:
		return 0
	case !p.s.inject(p.s.chances.faults, "skew", p.Site(), p.s.plan.rates.Skew, 1000):
		return 1
	case p.fast:
		return 2
	}
	return 0
}

// run lets a host do something, and puts the work that it gives the storage into the calendar.
func (p *process) run(h *replica.Host, do func()) {
	if !p.Up || p.s.result.Failure != nil {
		return
	}
	p.runs++
	s := p.s
	if s.possible(s.plan.rates.CrashInHost) && p.mayDoubt() &&
		s.due(s.chances.faults, "crash_in_host", p.Site(), s.plan.rates.CrashInHost, 10_000) {
		p.strikeHost()
	}
	diverged := h.Refused(vsr.RefuseDivergence)
	s.guard(p, func() {
		do()
		for h.Busy() && s.result.Failure == nil {
			h.Work()
		}
	})
	s.check.inStep(p, h)
	if h.Refused(vsr.RefuseDivergence) > diverged && !s.lawless {
		s.fail(FailAgreement, "process %d, group %d: received a log that lacks committed ops", p.ID,
			h.Group())
	}
	if !s.lawless && p.Up && len(p.storage.SetAside()) > 0 {
		s.fail(FailDurability, "process %d: reports lost ops in %s", p.ID, p.storage.SetAside()[0])
	}
	if !p.diesStruck() {
		p.serve()
	}
}

// diesStruck ends what strikeHost began. If the fault has occurred, it crashes the process and
// reports true.
func (p *process) diesStruck() bool {
	if !p.dying {
		return false
	}
	p.dying = false
	if p.Disk.Inject(nil); p.struck {
		p.s.result.Injected["crash_in_host"]++
		p.Crash(p.s.plan.atlas.mayLosePower(p) && p.s.chances.faults.Chance(1, 2))
	}
	return p.struck
}

// strikeHost lets the process die while the running host sends messages, or at one of the next
// operations of its disk.
func (p *process) strikeHost() {
	p.dying, p.struck = true, false
	p.FailOperation(true, hostOperations, &p.struck)
}

// serve puts the lanes that are ready into the calendar.
func (p *process) serve() { p.ScheduleWork(p.storage, p.diskTicks) }

// diskTicks decides how long the disk takes for the next job of a lane.
func (p *process) diskTicks(lane replica.Lane) int {
	s, chance := p.s, p.s.chances.disks
	delay := chance.Between(1, s.plan.shape.laneTicks)
	if lane == replica.LaneState && !s.healed {
		delay += chance.Between(0, s.plan.space.stateTicks)
	}
	rate, least := p.slowness(lane)
	if s.inject(chance, "slow_disk", p.Site(), rate, 1000) {
		delay = least + chance.Skewed(200)
	}
	if fault := p.lastingFault(); fault.kind == lastingSlowDisk {
		delay = chance.Between(fault.on/2, fault.on)
	}
	return delay
}

// Work implements testbed.Process. Whether the process dies in the middle of the job, or an
// operation fails, is decided before.
func (p *process) Work(lane replica.Lane) {
	s := p.s
	if p.lastingFault().kind == lastingHungDisk {
		p.WorkAfter(hungTicks, lane)
		return
	}
	chance := s.chances.faults
	dies := s.possible(s.plan.rates.CrashInWork) && p.mayDoubt() &&
		s.inject(chance, "crash_in_work", p.Site(), s.plan.rates.CrashInWork, 1000)
	fails := !dies && s.possible(s.plan.rates.FailedOperation) && p.mayDoubt() &&
		s.inject(chance, "failed_operation", p.Site(), s.plan.rates.FailedOperation, 1000)
	if dies || fails {
		p.FailOperation(dies, workOperations, nil)
	} else if lane == replica.LaneLog {
		faults := p.astray()
		if faults == nil {
			faults = p.strikeRoom()
		}
		p.Disk.Inject(faults)
	} else {
		p.Disk.Inject(p.strikeSnapshot())
	}
	var done []replica.Completion
	var err error
	s.guard(p, func() { done, err = p.storage.Work(lane) })
	p.Disk.Inject(nil)
	switch {
	case s.result.Failure != nil:
		return
	case errors.Is(err, testbed.ErrInjected) || dies:
		p.Crash(dies && s.plan.atlas.mayLosePower(p) && chance.Chance(1, 2)) // an error is fatal
		return
	case err != nil:
		s.fail(FailStorage, "process %d: %v", p.ID, err)
		return
	}
	switch lane {
	case replica.LaneData:
	case replica.LaneState:
		s.check.written(p)
	case replica.LaneLog:
		s.check.logged(p)
		if p.rotState() || p.losesUnflushed() || p.diesFull() {
			return
		}
	}
	p.Finish(done)
	p.serve()
}

// Hosts implements testbed.Process.
func (p *process) Hosts(group wire.GroupID) bool { return p.has(group) }

// Complete implements testbed.Process.
func (p *process) Complete(done replica.Completion) {
	h := p.hostOf(done.Group)
	p.run(h, func() { h.Complete(done) })
}

// Stop implements testbed.Process.
func (p *process) Stop() {
	s := p.s
	s.result.Crashes++
	s.check.dies(p)
	for _, h := range p.hosts {
		s.result.Injected[diedIn(h.Standing().Status)]++
	}
	p.collect()
	p.leaving = false
	p.forget()
}

// forget takes the memory from a process.
func (p *process) forget() {
	p.life.end()
	p.storage, p.broker, p.hosted, p.hosts = nil, nil, nil, nil
}

// diedIn is what the death of a replica in a status is counted as.
func diedIn(status vsr.Status) string { return "died_in_" + status.String() }

// state returns where the replica of a group stands.
func (p *process) state(group wire.GroupID) vsr.Standing { return p.hostOf(group).Standing() }

// collect takes over what the hosts have counted, before they are gone.
func (p *process) collect() {
	if p.storage != nil {
		p.s.result.Hosts["file_released"] += p.storage.Released()
		p.s.result.Hosts["body_moved"] += p.storage.Moved()
	}
	for _, h := range p.hosts {
		for _, reason := range vsr.Refusals() {
			p.s.result.Refusals[reason.String()] += int(h.Refused(reason))
		}
		for _, outcome := range vsr.Outcomes() {
			p.s.result.Merges[outcome.String()] += int(h.Merged(outcome))
		}
		c, hosts := h.Counters(), p.s.result.Hosts
		hosts["checkpoint"] += int(c.Checkpoints)
		hosts["installed"] += int(c.Installed)
		hosts["refetched"] += int(c.Refetched)
		hosts["state_repeated"] += int(c.Repeated)
	}
}
