package nodes

import (
	"slices"

	"github.com/viewstamp/viewstamp/impl/sim/nodes/internal/walread"
	"github.com/viewstamp/viewstamp/impl/storage/memdisk"
	"github.com/viewstamp/viewstamp/impl/wal"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/testbed"
)

// hastyCalls is the most calls that a hasty user makes of a log.
const hastyCalls = 16

// hastyUser has the write-ahead log that a run has left. It calls in any order, where a host
// flushes before it releases and stops at the first failure. It names no checkpoint to a release,
// so that whatever the log held must outlive a power loss (R2, R14, R17).
type hastyUser struct {
	p   *process
	log *wal.Log
	// held is what the boot found; states has a state record for each group in it.
	held   []wal.Recovered
	states []wal.Record
	// failed says that a flush has.
	failed bool
}

// misuseLog lets one loose on the log of a process that has ended.
func (p *process) misuseLog() {
	u, chance := hastyUser{p: p}, p.s.chances.space
	p.Disk.Limit(0)
	p.Kernel++
	p.Disk.PowerLoss(nil) // What went astray shows now.
	log, report, err := p.openLog()
	if err != nil {
		return // Its disk may lose anything.
	}
	u.log, u.held = log, report.Records
	for i := range u.held {
		state := wal.Record{Head: wal.Head{Kind: wal.KindState, Group: u.held[i].Group}, Body: []byte{0}}
		if !slices.ContainsFunc(u.states, func(r wal.Record) bool { return r.Head == state.Head }) {
			u.states = append(u.states, state)
		}
	}
	calls := []func() error{
		u.repeatStates, u.repeatStates, u.copyOldest, u.move, u.move, u.release, u.release, u.flush,
	}
	for range chance.Between(1, hastyCalls) {
		failed := u.failed
		if err := calls[chance.IntN(len(calls))](); failed && err == nil {
			p.s.fail(FailStorage, "process %d: its log accepts work after a failed sync", p.ID)
		}
	}
	_ = u.release() // It may be refused like any other.
	p.Kernel++
	p.Disk.PowerLoss(memdisk.Nothing)
	p.stillHolds(u.held)
	u.flood()
}

func (u *hastyUser) repeatStates() error {
	_, err := u.log.Append(u.states...)
	return err //nolint:wrapcheck // Nobody reads it.
}

// copyOldest stores the prepares of the oldest file again, as repair may.
func (u *hastyUser) copyOldest() error {
	err := u.repeatStates()
	if err == nil {
		err = u.log.Sync()
	}
	names := walread.LiveFiles(u.p.Disk)
	if len(names) < 2 {
		return err //nolint:wrapcheck // Nobody reads it.
	}
	second, _ := walread.FileNumber(names[1])
	for i := 0; err == nil && i < len(u.held) && uint64(u.held[i].Sequence) < second; i++ {
		head := u.held[i].Head
		if body, unread := u.log.Read(head.Group, head.ID()); unread == nil {
			head.Fill = true
			_, err = u.log.Append(wal.Record{Head: head, Body: body})
		}
	}
	return err //nolint:wrapcheck // Nobody reads it.
}

// move moves all of the oldest file, or believes in checkpoints that are not paired yet.
func (u *hastyUser) move() error {
	hoped, sure := map[wire.GroupID]wire.Op{}, u.p.s.chances.space.Chance(1, 2)
	for i := range u.held {
		if r := &u.held[i]; !sure {
			hoped[r.Group] = max(hoped[r.Group], r.Op)
		}
	}
	_, err := u.log.Move(hoped)
	return err //nolint:wrapcheck // Nobody reads it.
}

func (u *hastyUser) release() error {
	files, err := u.log.Release(nil)
	u.p.s.result.Misuses[misuseRelease] += files
	return err //nolint:wrapcheck // Nobody reads it.
}

// flush fails in every other case, if there is anything to flush.
func (u *hastyUser) flush() error {
	if u.failed {
		u.p.s.result.Misuses[misuseFailedFlush]++
	} else if u.p.s.chances.space.Chance(1, 2) {
		u.p.Disk.Inject(func(memdisk.Operation) *memdisk.Fault {
			u.failed = true
			return &memdisk.Fault{Err: testbed.ErrInjected}
		})
		defer u.p.Disk.Inject(nil)
	}
	return u.log.Sync() //nolint:wrapcheck // Nobody reads it.
}

// floodRecords is the size of the index of a log that is flooded: one with few records.
const floodRecords = 128

// flood fills the index with copies of the last prepare, as deaths in the middle of moves do with
// more. It is needed once: a boot must see that a move makes room, or the log is full for good
// (R17; spec/LogSpace.tla Tight).
func (u *hastyUser) flood() {
	p := u.p
	if 3*len(u.held) > floodRecords || p.s.result.Failure != nil || !p.s.chances.names.Chance(1, 4) {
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
		return // It has no prepare that can be read, or no room.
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

// stillHolds demands that a boot finds each of the prepares, and a state record of each group that
// had one.
func (p *process) stillHolds(held []wal.Recovered) {
	type content struct {
		group   wire.GroupID
		prepare wire.PrepareID // zero for a state record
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
