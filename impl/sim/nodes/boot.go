package nodes

import (
	"errors"
	"fmt"

	"github.com/viewstamp/viewstamp/impl/clienttable"
	"github.com/viewstamp/viewstamp/impl/replica"
	"github.com/viewstamp/viewstamp/impl/storage"
	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wal"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/runtime/memberlist"
	lin "github.com/viewstamp/viewstamp/linearizability"
)

// start boots the process from its disk. It may die in the middle of that, too.
func (p *process) start() {
	s := p.s
	p.recordLostCache()
	p.withoutSuperblock()
	if s.result.Failure != nil {
		return
	}
	f := foresee(p.Disk)
	dies := s.possible(s.plan.rates.CrashInBoot) && p.mayDoubt() &&
		s.inject(s.chances.faults, "crash_in_boot", p.Site(), s.plan.rates.CrashInBoot, 100)
	// The witness of an erased end may be only in the page cache until a boot has read it.
	keepsPower := dies && p.hurt.erased
	if dies {
		p.FailOperation(true, bootOperations, nil)
	} else if dies = p.diesInRepair(f); dies {
		p.Disk.Inject(p.strikeRepair(f))
	}
	var err error
	p.Disk.EvictOnClose(!dies) // A process that dies does not close its files one by one.
	s.guard(p, func() { err = p.open(f) })
	p.Disk.EvictOnClose(true)
	p.Disk.Inject(nil)
	switch {
	case dies && s.result.Failure == nil:
		p.Up = true
		p.Crash(!keepsPower && s.plan.atlas.mayLosePower(p) && s.chances.faults.Chance(1, 2))
	case err != nil:
		p.refuses(err)
	}
}

// refuses ends a process that cannot boot its storage, or one of its groups.
func (p *process) refuses(err error) {
	switch s := p.s; {
	case errors.Is(err, memberlist.ErrRemoved):
		p.leave()
	case p.suspect && s.result.Failure == nil:
		s.result.Injected["disk_replaced"]++
		p.Crash(false) // if its other groups are running
		p.forget()
		p.newDisk()
		p.RestartAfter(1)
	case errors.Is(err, storage.ErrFull): // it ends, and is started again
		p.Up = true
		p.Crash(false)
	default:
		s.fail(FailBoot, "process %d: %v", p.ID, err)
	}
}

// bootOperations and workOperations are about how many operations of the disk a boot has, and
// a piece of work; a host has a few when a partition flushes its files or a part of a checkpoint
// comes.
const (
	bootOperations = 40
	workOperations = 6
	hostOperations = 3
)

// scrubTicks is the pause between two scrubs.
const scrubTicks = 400

// liveFiles makes half of the runs that take checkpoints reclaim the WAL as promptly as a server.
func (s *simulation) liveFiles() int {
	if s.plan.shape.checkpointOps == replica.DefaultCheckpointOps || s.options.Seed%4 < 2 {
		return 0
	}
	return 2
}

// logFileBytes returns the size of the process's WAL files. In one run of six, one process has the
// planned size, and a single file of each other process is larger than that whole WAL.
func (p *process) logFileBytes() int {
	const largest = 1 << 20 // Larger files would only cost memory.
	o, shape := &p.s.options, &p.s.plan.shape
	larger := min((shape.logFiles+1)*shape.logFileBytes, max(largest, shape.logFileBytes))
	if o.Calm || o.Seed%6 != 5 || p.ID == int(o.Seed/6)%shape.replicas {
		return shape.logFileBytes
	}
	return larger
}

// storageOptions are those of this boot.
func (p *process) storageOptions() replica.Options {
	s := p.s
	return replica.Options{
		Cluster:     ClusterID,
		Incarnation: wire.Incarnation{Hi: uint64(p.ID) + 1, Lo: uint64(p.Boot) + 1},
		Kernel:      wire.Uint128{Lo: p.Kernel},
		Mount:       wire.Uint128{Lo: p.mount},
		Log: wal.Config{
			FileBytes: int64(p.logFileBytes()), FilesMax: s.plan.shape.logFiles,
			RecordsMax: s.plan.space.records,
		},
		Bounds: s.plan.space.bounds, Defects: s.options.Defects,
		DataLane: s.options.Seed%8 != 0, TailBytes: []int64{1, 2000, 0}[s.options.Seed%3],
		LiveFiles: s.liveFiles(), ScrubTicks: scrubTicks,
		PrepareBytes: []int64{0, 0, 0, 0, 0, 16 << 10, 2 << 10}[s.options.Seed%7],
	}
}

// host opens the storage and starts the broker, which hosts the groups that its catalogue has.
func (p *process) host() error {
	p.forget()
	var err error
	p.storage, err = replica.Open(p.Disk, p.storageOptions())
	if err != nil {
		return fmt.Errorf("boot storage: %w", err)
	}
	p.life = &life{p: p}
	p.broker = p.newBroker()
	if err := p.broker.Start(); err != nil {
		return fmt.Errorf("boot broker: %w", err)
	}
	for _, task := range p.broker.Tasks() {
		p.life.spawn(task)
	}
	p.life.booted = true
	return p.life.err
}

// open boots, and compares what comes of it with what was there.
func (p *process) open(f forecast) error {
	if err := p.host(); err != nil {
		return err
	}
	s := p.s
	s.check.foreseen(p, f)
	p.Up, p.joined, p.suspect, p.latent = true, true, p.suspect && p.awaitsGroup(), false
	s.check.recovered(p)
	s.check.returned(p)
	p.hurt.copies, p.hurt.erased, p.bootedAt = 0, false, s.Now()
	p.hurt.lasting = p.hurt.lasting || findsAgain(p.storage.Report())
	if p.hurt.segments {
		s.readAll(p, p.reader(), lin.LevelSerializable)
	}
	p.followBoot()
	return nil
}

// configuredCapacity returns the process's own setting for the client table. Once the process has
// the cluster's value, its own must no longer matter, so each boot then has another (R33).
func (p *process) configuredCapacity() int {
	capacity := p.s.plan.shape.capacity
	if p.broker.Members().Founded() {
		return 1 + (capacity+p.ID+p.Boot)%(2*capacity)
	}
	return capacity
}

// configuredLimits returns the process's own limits for batches. In one run of three, each process
// has smaller ones than the process before it.
func (p *process) configuredLimits() vsr.Limits {
	limits := p.s.plan.limits
	if o := &p.s.options; !o.Calm && o.Seed%3 == 2 && limits.Pipeline > 0 {
		limits.Pipeline = max(1, limits.Pipeline-p.ID)
		limits.BatchRequests = max(min(limits.BatchRequests, 2), limits.BatchRequests>>p.ID)
	}
	return limits
}

// config is that of a host which is about to boot.
func (p *process) config(group wire.GroupID) replica.Config {
	s := p.s
	s.check.stillKnown(p, group)
	s.check.booting(p, group)
	return replica.Config{
		Timers: s.plan.timers, Seed: s.options.Seed*replicasMax + uint64(p.ID),
		Sessions: clienttable.Config{
			Shape: clienttable.Numbered, Capacity: p.configuredCapacity(), Ring: 4, ReplyBytes: 512,
		},
		Core: s.options.Core, NoPreflight: s.plan.shape.noPreflight,
		Limits: p.configuredLimits(), Gather: s.plan.gathers,
		CheckpointOps: s.plan.shape.checkpointOps, ChunkBytes: s.plan.shape.chunkBytes,
		Suffix:  s.plan.shape.suffix,
		OnEvent: s.recorder(p, group), RecordChoices: true,
		OnRestore: func(id wire.PrepareID) { s.check.restored(p, group, id) },
		OnExecute: func(h *wire.PrepareHeader, answers []clienttable.Answer) {
			s.check.executed(p, group, h, answers)
		},
	}
}
