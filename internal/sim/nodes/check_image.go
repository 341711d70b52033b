package nodes

import (
	"errors"
	"fmt"
	"math"
	"math/bits"
	"path"
	"slices"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/metadata"
	"github.com/viewstamp/viewstamp/internal/runtime/groups"
	"github.com/viewstamp/viewstamp/internal/runtime/replica"
	"github.com/viewstamp/viewstamp/internal/runtime/statemachine"
	"github.com/viewstamp/viewstamp/internal/storage/datadir"
	"github.com/viewstamp/viewstamp/internal/storage/memdisk"
	"github.com/viewstamp/viewstamp/internal/storage/wal"
	"github.com/viewstamp/viewstamp/internal/storage/witness"
	"github.com/viewstamp/viewstamp/traces"
)

// Suppose that the WAL releases an op one job too early. That does harm only if the process crashes
// before the next job, which few runs arrange. So after some jobs the simulator crashes a copy of
// the disk, a crash image. It boots the storage, the state machines and the cores from that image,
// and shows the boots to a copy of the validator. The run itself goes on unchanged.

// hostImage counts the crash images in Result.Hosts.
const hostImage = "crash_image"

// imagedVisitsMax is the last visit of a situation that gets an image. The 1st, 2nd, 4th and 8th
// do, so that most of the time goes to the rare situations.
const imagedVisitsMax = 8

// situation is what a job of the disk has done for a replica, and in what state, without numbers.
type situation struct {
	// queue is the job's I/O queue.
	queue replica.Queue
	// These are the replica's state.
	untrusted, wiped, doubts, replicated, ended, alone bool
	// synced is set if the WAL has synced its newest batch.
	synced bool
	// These say which records of the replica that batch has.
	state, newView, fill, prepare bool
	// releasedIn is the replica's status if the job has released a file of the WAL, and otherwise 0.
	releasedIn vsr.Status
}

// situationOf returns the situation of a replica after a job. It reports false if a job of the WAL
// has done nothing for that replica.
func (p *process) situationOf(
	h *replica.Host, queue replica.Queue, released bool,
) (situation, bool) {
	now := h.Standing()
	at := situation{
		queue: queue, untrusted: now.Untrusted, wiped: now.Wiped, doubts: h.Doubts(),
		replicated: p.s.replicated(h.Group()), ended: h.Ended(), alone: p.isAlone(),
		synced: p.wal.syncedSequence == p.wal.newest.Sequence,
	}
	if queue != replica.WALQueue {
		return at, true
	}
	for _, x := range p.wal.newest.Records {
		switch {
		case x.Group != h.Group():
		case x.Kind == wal.KindState:
			at.state, at.newView = true, x.View > now.LogView
		case x.Fill:
			at.fill = true
		default:
			at.prepare = true
		}
	}
	if released {
		at.releasedIn = now.Status
	}
	return at, released || at.state || at.fill || at.prepare
}

// isAlone reports whether the process knows of no peer.
func (p *process) isAlone() bool { return p.broker.Members().Nodes().Count() == 1 }

// checkImageIfDue runs after each job of the disk. It takes no image of a disk whose boot may fail
// for earlier damage, or whose page cache hides a lost write. Nor does it take one of an old copy
// that is not repaired yet, whose boot depends on the answers of its peers.
func (p *process) checkImageIfDue(queue replica.Queue, released bool) {
	s := p.s
	if s.core == nil || s.options.Calm || s.expectsForks || p.mayRefuseBoot ||
		p.damage.superblockLost || p.damage.hidden || p.oldCopy.isPutBack {
		return
	}
	due := false
	for _, h := range p.hosts {
		if at, concerned := p.situationOf(h, queue, released); concerned {
			s.situations[at]++
			visit := s.situations[at]
			due = due || visit <= imagedVisitsMax && bits.OnesCount(uint(visit)) == 1
		}
	}
	if due && s.result.Failure == nil {
		s.guard(p, p.checkImage)
	}
}

// checkImage requires that the process boots from a crash image, in a state that Core allows.
func (p *process) checkImage() {
	p.s.result.Hosts[hostImage]++
	m := newImage(p)
	defer m.Disk.Discard()
	crash := m.crash()
	corruption := m.corrupt()
	isSoleVoter := p.broker.Members().Needed().Count() == 1
	switch faults, err := crash+corruption, m.boot(); {
	case errors.Is(err, witness.ErrLost) && isSoleVoter && corruption != "": // It has only learners.
	case err != nil:
		p.s.fail(FailBoot, "process %d would not boot after %s: %v", p.ID, faults, err)
	case m.rejection != "":
		p.s.fail(FailConform, "process %d would boot wrongly after %s: %s", p.ID, faults, m.rejection)
	}
}

// image is a copy of a process that is down. It has a disk and a judge of its own, and only reads
// the rest of the run.
type image struct {
	process
	// rejection is the first event that its judge has rejected, with the reason.
	rejection string
}

func newImage(p *process) *image {
	s, m, core := p.s, &image{process: *p}, p.s.core.Clone()
	core.Margin = math.MaxInt32 // Forgetting would change the entries that the copy shares.
	run := &simulation{
		options: s.options, plan: s.plan, random: s.random, schedule: s.schedule, check: s.check,
		computers: slices.Clone(s.computers), result: &Result{Actions: map[string]int{}},
		translator: s.translator,
	}
	run.options.Trace, run.check.s, run.computers[p.ID] = nil, run, &m.process
	run.judge = func(e traces.Event) string {
		if m.rejection == "" {
			if why := core.Add(&e); why != "" {
				m.rejection = traces.Describe(e) + ": " + why
			}
		}
		return ""
	}
	m.s, m.Up, m.Disk = run, false, p.Disk.Clone(run.random.images.Uint64())
	m.Boot++
	return m
}

// crash kills the process or cuts its power, and describes that.
func (m *image) crash() string {
	chance := m.s.random.images
	if chance.Chance(1, 5) {
		return "a kill"
	}
	m.Kernel++
	m.recordReturningDamage()
	m.recordLosses(traces.FaultCache, m.unsyncedPrepares())
	if chance.Chance(1, 2) {
		m.Disk.PowerLoss(memdisk.Nothing)
		return "a power loss"
	}
	m.Disk.PowerLoss(nil)
	return "a power loss with torn writes"
}

// corrupt damages half of the images further, and describes that. A node without peers may refuse
// such a disk.
func (m *image) corrupt() (description string) {
	switch choice := m.s.random.images.IntN(4); {
	case m.isAlone():
	case choice == 0:
		description = m.corruptSnapshots()
	case choice == 1:
		description = m.corruptRecentRecord()
	}
	if m.damage.sinceBoot {
		m.recordCorruption(predictRecovery(m.Disk))
	}
	return description
}

// corruptSnapshots flips a bit in each snapshot of the partitions.
func (m *image) corruptSnapshots() string {
	const withinHeader = 40
	for _, group := range m.groups()[1:] {
		names, _ := m.Disk.List(datadir.Snapshots(group)) // The image has no faults.
		for _, name := range names {
			if m.Disk.FlipBits(path.Join(datadir.Snapshots(group), name), withinHeader, 1) == nil {
				m.recordFault(traces.FaultSnapshot, groupName(group))
			}
		}
	}
	return " and corrupt snapshots"
}

// corruptRecentRecord flips a bit in a record of one of the newest batches.
func (m *image) corruptRecentRecord() string {
	chance, live := m.s.random.images, m.wal.live
	b := &live[max(len(live)-1-chance.IntN(recentMax), 0)]
	if len(b.Records) == 0 {
		return ""
	}
	x := b.Records[chance.IntN(len(b.Records))]
	if x.Bytes == 0 || m.Disk.FlipBits(b.At.Path, x.Offset+chance.Int64N(x.Bytes), 1) != nil {
		return "" // The record has no body, or the power loss has taken its file.
	}
	m.damage.sinceBoot = true
	return fmt.Sprintf(" and a corrupt %s record of group %d, op %d, in batch %d", x.Kind, x.Group,
		x.Op, b.Sequence)
}

// boot opens the storage, and starts a host for each group that the process has had.
func (m *image) boot() error {
	storage, err := replica.Open(m.Disk, m.storageOptions())
	if err != nil {
		return fmt.Errorf("boot storage: %w", err)
	}
	for _, group := range slices.DeleteFunc(m.groups(), m.s.gone) {
		config := m.configOf(m.hosted[group])
		// A boot sends nothing, so the host needs no network.
		_, err := replica.NewHost(config, storage, m.machineOf(group), m.incarnation, nil)
		if err != nil {
			return fmt.Errorf("boot replica: %w", err)
		}
	}
	return nil
}

// configOf returns the configuration with which a replica boots again.
func (m *image) configOf(g *groups.Group) replica.Config {
	group, policy := g.ID(), vsr.PolicyPersisted
	if m.s.replicated(group) {
		policy = vsr.PolicyReplicated
	}
	config := m.plainHostConfig()
	config.GroupConfig = g.Node().GroupConfig(group, policy)
	config.Fresh = false
	config.OnEvent = func(e vsr.Event) {
		m.s.record(group, m.ID, withoutPast(e, m.s.check.groups[group].skipped))
		if !m.damage.sinceBoot && m.rejection == "" && m.inventsCorruption(&e) {
			m.rejection = fmt.Sprintf("group %d reports a torn body as corrupt", group)
		}
	}
	return config
}

// machineOf returns an empty state machine of a group, whose files are those of the image.
func (m *image) machineOf(group wire.GroupID) statemachine.Machine {
	if group == metadataGroup { // A boot executes no op, so the machine needs no setup.
		return m.firstMachine(metadata.New(metadata.DefaultLimits())).Replicated
	}
	config := m.s.check.groups[group].partition
	config.Disk = m.Disk
	return m.machine(group, config).Replicated
}
