package nodes

import (
	"slices"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/sim/nodes/walread"
	"github.com/viewstamp/viewstamp/internal/sim/testbed"
	"github.com/viewstamp/viewstamp/internal/storage/memdisk"
	"github.com/viewstamp/viewstamp/internal/storage/wal"
)

// carelessCallsMax limits the random calls on one WAL. It allows each call about twice.
const carelessCallsMax = 16

// carelessCaller calls the WAL that a run has left, in random order. A host would sync before it
// releases, and stop at the first failure. This caller reports no checkpoints to Release, so
// everything that the WAL held must still survive a power loss (R2, R14, R17).
type carelessCaller struct {
	// p is the process whose WAL this is.
	p *process
	// log is that WAL.
	log *wal.Log
	// held has the records that the WAL had at the start.
	held []wal.Recovered
	// states has a new state record for each of their groups.
	states []wal.Record
	// syncFailed is set once a sync has failed. The WAL must refuse all later calls.
	syncFailed bool
}

// misuseLog runs a carelessCaller on the WAL of a process, after the run has ended.
func (p *process) misuseLog() {
	u, chance := carelessCaller{p: p}, p.s.random.space
	p.Disk.Limit(0)
	p.Kernel++
	p.Disk.PowerLoss(nil) // This reveals any lost or misdirected write.
	log, report, err := p.openLog()
	if err != nil {
		return // The disk of this process may have lost anything.
	}
	u.log, u.held = log, report.Records
	for i := range u.held {
		state := wal.Record{Head: wal.Head{Kind: wal.KindState, Group: u.held[i].Group}, Body: []byte{0}}
		if !slices.ContainsFunc(u.states, func(r wal.Record) bool { return r.Head == state.Head }) {
			u.states = append(u.states, state)
		}
	}
	calls := []func() error{
		u.repeatStates, u.repeatStates, u.copyOldest, u.move, u.move, u.release, u.release, u.sync,
	}
	for range chance.Between(1, carelessCallsMax) {
		failed := u.syncFailed
		if err := calls[chance.IntN(len(calls))](); failed && err == nil {
			p.s.fail(FailStorage, "process %d: its log accepts work after a failed sync", p.ID)
		}
	}
	_ = u.release() // It may be refused like any other.
	p.Kernel++
	p.Disk.PowerLoss(memdisk.Nothing)
	p.checkStillHolds(u.held)
	u.flood()
	p.checkReadVerifies()
}

// checkReadVerifies corrupts all bodies of an open WAL, which must then return none of them (R14).
// The host verifies a prepare again, but a move copies what the WAL has read.
func (p *process) checkReadVerifies() {
	log, _, err := p.openLog()
	if err != nil {
		return
	}
	batches, _ := walread.Log(p.Disk)
	var corrupted []walread.Record
	for i := range batches {
		for _, x := range batches[i].Records {
			if x.Kind == wal.KindPrepare && x.Bytes > 0 {
				// The file may have lost its end.
				_ = p.Disk.FlipBits(batches[i].At.Path, x.Offset+x.Bytes-1, 1)
				corrupted = append(corrupted, x)
			}
		}
	}
	for _, x := range corrupted {
		body, err := log.Read(x.Group, wire.PrepareID{Op: x.Op, Checksum: x.Identity})
		if _, invalid := wire.Decode(body); err == nil && invalid != nil {
			p.s.fail(FailCorruption, "process %d, group %d: its WAL returns the corrupt body of op %d",
				p.ID, x.Group, x.Op)
		}
	}
}

// repeatStates appends a state record for each group, without a sync.
func (u *carelessCaller) repeatStates() error {
	_, err := u.log.Append(u.states...)
	return err
}

// copyOldest stores the prepares of the oldest file again, as repair may.
func (u *carelessCaller) copyOldest() error {
	err := u.repeatStates()
	if err == nil {
		err = u.log.Sync()
	}
	names := walread.LiveFiles(u.p.Disk)
	if len(names) < 2 {
		return err
	}
	second, _ := walread.FileNumber(names[1])
	for i := 0; err == nil && i < len(u.held) && uint64(u.held[i].Sequence) < second; i++ {
		head := u.held[i].Head
		if body, unread := u.log.Read(head.Group, head.ID()); unread == nil {
			head.Fill = true
			_, err = u.log.Append(wal.Record{Head: head, Body: body})
		}
	}
	return err
}

// move moves the oldest file. Half of the time it claims checkpoints that do not exist, so that
// nothing is copied.
func (u *carelessCaller) move() error {
	hoped, sure := map[wire.GroupID]wire.Op{}, u.p.s.random.space.Chance(1, 2)
	for i := range u.held {
		if r := &u.held[i]; !sure {
			hoped[r.Group] = max(hoped[r.Group], r.Op)
		}
	}
	_, err := u.log.Move(hoped)
	return err
}

func (u *carelessCaller) release() error {
	files, err := u.log.Release(nil)
	u.p.s.result.Misuses[misuseRelease] += files
	return err
}

// sync syncs the WAL. Half of the time it makes the disk fail, if the sync reaches the disk.
func (u *carelessCaller) sync() error {
	if u.syncFailed {
		u.p.s.result.Misuses[misuseFailedFlush]++
	} else if u.p.s.random.space.Chance(1, 2) {
		u.p.Disk.Inject(func(memdisk.Operation) *memdisk.Fault {
			u.syncFailed = true
			return &memdisk.Fault{Err: testbed.ErrInjected}
		})
		defer u.p.Disk.Inject(nil)
	}
	return u.log.Sync()
}

// floodRecords is the limit of the index in flood. It is small, so that a few appends fill it.
const floodRecords = 128

// flood fills the WAL's index with copies of one prepare, as repeated crashes during moves do. Only
// one copy is needed. After a boot the WAL must report that a move would free space, or it would
// stay full permanently (R17; spec/LogSpace.tla Tight).
func (u *carelessCaller) flood() {
	p := u.p
	if 3*len(u.held) > floodRecords || p.s.result.Failure != nil || !p.s.random.brokers.Chance(1, 4) {
		return
	}
	covered, last := map[wire.GroupID]wire.Op{}, wal.Record{}
	for i := range u.held {
		if r := &u.held[i]; r.Kind == wal.KindPrepare {
			covered[r.Group] = max(covered[r.Group], r.Op)
			if r.Op == covered[r.Group] {
				last.Head = r.Head
			}
		}
	}
	covered[last.Group]--
	log, _, err := p.openLogOf(floodRecords)
	if err == nil {
		last.Body, err = log.Read(last.Group, last.ID())
	}
	if err == nil {
		_, err = log.Append(u.states...)
	}
	if err != nil {
		return // The WAL has no readable prepare, or no space.
	}
	for last.Fill = true; err == nil; {
		_, err = log.Append(last, last, last, last)
	}
	if log.Sync() != nil {
		return
	}
	// The few records that are needed fit into a file.
	if log, _, err = p.openLogOf(floodRecords); err != nil || !log.Brimming() ||
		len(walread.LiveFiles(p.Disk)) < 3 {
		return
	}
	p.s.result.Misuses[misuseFlood]++
	if !log.Tight(covered) {
		p.s.fail(FailStalled, "process %d: its log is full of copies of op %d of group %d, but "+
			"reports nothing that a move could free", p.ID, last.Op, last.Group)
	}
}

// checkStillHolds requires that a boot finds each intact prepare of held, and a state record for
// each group that had one.
func (p *process) checkStillHolds(held []wal.Recovered) {
	type content struct {
		group   wire.GroupID
		prepare wire.PrepareID // It is zero for a state record.
	}
	contentOf := func(r *wal.Recovered) content {
		if r.Kind == wal.KindState {
			return content{group: r.Group}
		}
		return content{r.Group, r.ID()}
	}
	_, report, err := p.openLog()
	if err != nil {
		p.s.fail(FailBoot, "process %d: after random WAL calls: %v", p.ID, err)
	}
	found := map[content]bool{}
	for i := range report.Records {
		if r := &report.Records[i]; r.Present {
			found[contentOf(r)] = true
		}
	}
	for i := range held {
		if r := &held[i]; r.Present && !found[contentOf(r)] {
			p.s.fail(FailPromise, "process %d, group %d: after random WAL calls its log has "+
				"lost the %s record of op %d", p.ID, r.Group, r.Kind, r.Op)
		}
	}
}
