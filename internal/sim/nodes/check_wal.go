package nodes

import (
	"bytes"
	"fmt"
	"path"
	"slices"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/runtime/replica"
	"github.com/viewstamp/viewstamp/internal/sim/nodes/walread"
	"github.com/viewstamp/viewstamp/internal/storage/datadir"
	"github.com/viewstamp/viewstamp/internal/storage/superblock"
	"github.com/viewstamp/viewstamp/internal/storage/wal"
)

// walRecord is the simulator's own record of a process's WAL: where it ends, and what must survive
// a crash. Each boot rebuilds it from the disk.
type walRecord struct {
	// next is where the next batch will be written.
	next walread.Place
	// newest is the last batch.
	newest walread.Batch
	// live has the batches of all live files, as they were written or as a boot found them.
	live []walread.Batch
	// oldest is the path of the oldest file.
	oldest string
	// syncedChecksum is the checksum of the newest synced batch, or empty if there is none.
	syncedChecksum string
	// syncedSequence is the sequence number of that batch.
	syncedSequence uint64
	// syncs is the storage's count of syncs when that batch was recorded.
	syncs int
	// unsyncedBytes is the size of the records that have been written since the last sync.
	unsyncedBytes int64
	// unsyncedBatch is the oldest batch that waited for a sync at the last tick, or 0.
	unsyncedBatch uint64
	// unsyncedTicks counts the process's ticks for which it has waited.
	unsyncedTicks int
	// idleTicks counts the process's ticks since the last job on the WAL.
	idleTicks int
	// writeRefused is set during a job in which a write has found the disk full.
	writeRefused bool
	// refusedAfter is the batch that was the newest at the end of the last such job.
	refusedAfter uint64
	// untrusted has the groups whose logs the last boot reported as untrusted.
	untrusted []wire.GroupID
	// bootSequence is the newest batch at the end of the last boot.
	bootSequence uint64
	// statesSinceBoot has the groups that have written a state record since then.
	statesSinceBoot []wire.GroupID
}

// readNewBatches reads and checks the batches that were written since the last call. When the WAL
// moves to another file, the previous file must be synced, because no later sync covers it (R14).
func (c *checker) readNewBatches(p *process) {
	t := &p.wal
	defer func() {
		exceeds := t.unsyncedBytes > int64(c.s.plan.space.bounds.UnflushedBytes)
		if exceeds && p.Disk.Flushed(t.newest.At.Path) {
			t.unsyncedBytes = 0
		}
	}()
	for {
		b, ok := walread.ReadBatch(t.next.Path, p.Disk.Contents(t.next.Path, false), t.next.Offset)
		if !ok {
			name := walread.FileName(t.newest.Sequence + 1)
			if name == t.next.Path || p.Disk.Contents(name, false) == nil {
				return
			}
			if !p.Disk.Flushed(t.next.Path) {
				c.s.fail(FailPromise, "process %d: its log continues in file %s, but file %s is "+
					"not synced", p.ID, name, t.next.Path)
			}
			t.next = walread.Place{Path: name}
			continue
		}
		c.checkBatch(p, &b)
		t.live = append(t.live, b)
		t.newest, t.next = b, walread.Place{Path: b.At.Path, Offset: b.At.Offset + b.At.Bytes}
	}
}

// checkBatch checks a new batch. It may record its predecessor as synced only if that batch really
// is on the disk (R14).
func (c *checker) checkBatch(p *process, b *walread.Batch) {
	t := &p.wal
	if b.Synced == t.newest.Sequence {
		t.unsyncedBytes = 0
		stable, at := p.Disk.Contents(t.newest.At.Path, true), t.newest.At.Offset+walread.CheckedBytes
		if b.At.Offset > 0 && !c.s.plan.faultLimits.mayHaveLost(p) &&
			!bytes.HasPrefix(stable[min(at, int64(len(stable))):], []byte(t.newest.Checksum)) {
			c.s.fail(FailPromise, "process %d: batch %d records the previous batch as synced, "+
				"but that batch is not on the disk", p.ID, b.Sequence)
		}
	}
	for _, x := range b.Records {
		t.unsyncedBytes += x.Bytes
		if x.Kind == wal.KindState && !slices.Contains(t.statesSinceBoot, x.Group) {
			t.statesSinceBoot = append(t.statesSinceBoot, x.Group)
		}
		if x.Kind == wal.KindPrepare && x.Bytes == 0 && b.Vouches {
			c.s.fail(FailPromise, "process %d, group %d: batch %d has a checksum over all its "+
				"bodies, but the body of op %d is lost", p.ID, x.Group, b.Sequence, x.Op)
		}
		if x.Fill && x.Bytes > 0 && p.damage.beyondIndexes {
			c.checkCopiedBody(p, b, x)
		}
		c.checkEarlyFill(p, x)
		c.checkSoloViewSynced(p, b, x)
		// A state record has headers for at most a quarter of a file. The rest is for their flags.
		if most := int64(p.logFileBytes() / 3); x.Kind == wal.KindState && x.Bytes > most {
			c.s.fail(FailBound, "process %d, group %d: a state record of %d bytes, expected at most %d",
				p.ID, x.Group, x.Bytes, most)
		}
	}
}

// afterLogWork runs the checks that are due after each job of the WAL's I/O queue.
func (c *checker) afterLogWork(p *process) {
	if c.s.options.Calm {
		return
	}
	t := &p.wal
	t.idleTicks = 0
	most := int64(c.s.plan.space.bounds.UnflushedBytes)
	if most > 0 && t.unsyncedBytes > most && !p.Disk.Flushed(t.newest.At.Path) {
		c.s.fail(FailBound, "process %d: continues with %d unsynced bytes, expected at most %d",
			p.ID, t.unsyncedBytes, most)
	}
	c.readNewBatches(p)
	// A move that finds the disk full leaves copies, which promise nothing and need no sync.
	if t.writeRefused || p.fullUntil > 0 && t.endsWithCopies() {
		t.writeRefused, t.refusedAfter, t.unsyncedBytes = false, t.newest.Sequence, 0
	}
	if _, flushes := p.storage.Counts(); flushes > t.syncs {
		t.syncs, t.syncedChecksum, t.syncedSequence = flushes, t.newest.Checksum, t.newest.Sequence
	}
	if oldest := walread.OldestFile(p.Disk); oldest != "" && oldest != t.oldest {
		t.oldest = oldest
		t.live = slices.DeleteFunc(t.live, func(b walread.Batch) bool { return b.At.Path < oldest })
		c.checkEvidenceKept(p)
	}
}

// endsWithCopies reports whether the newest batch only repeats prepares of earlier batches.
func (t *walRecord) endsWithCopies() bool {
	isNew := func(x walread.Record) bool {
		has := func(b walread.Batch) bool { return b.Sequence < t.newest.Sequence && x.IsIn(&b) }
		return !x.Fill || !slices.ContainsFunc(t.live, has)
	}
	return len(t.newest.Records) > 0 && !slices.ContainsFunc(t.newest.Records, isNew)
}

// checkSyncMarker runs at each tick. An idle WAL must not end with a prepare, if its file and its
// disk have space for a sync marker. Recovery would take the corruption of that prepare for a torn
// write (R14).
func (c *checker) checkSyncMarker(p *process) {
	t := &p.wal
	t.idleTicks++
	if t.idleTicks != replica.RestTicks || p.storage.Ready(replica.WALQueue) ||
		t.refusedAfter == t.newest.Sequence {
		return
	}
	extends := func(x walread.Record) bool { return x.Kind == wal.KindPrepare && !x.Fill }
	if slices.ContainsFunc(t.newest.Records, extends) &&
		t.next.Offset+2*wal.SectorBytes <= int64(p.logFileBytes()) {
		c.s.fail(FailPromise, "process %d: its log is idle, but no sync marker records batch %d "+
			"as synced", p.ID, t.newest.Sequence)
	}
}

// checkEvidenceKept runs after a release. The files that made a log untrusted at the last boot may
// be released only once that group has a newer state record, which keeps or clears the flag (R15,
// R17).
func (c *checker) checkEvidenceKept(p *process) {
	t := &p.wal
	if first, _ := walread.FileNumber(t.oldest); first <= t.bootSequence {
		return
	}
	for _, group := range p.groups() {
		if slices.Contains(t.untrusted, group) && !slices.Contains(t.statesSinceBoot, group) {
			c.s.fail(FailPromise, "process %d, group %d: booted with an untrusted log, but its "+
				"WAL no longer records that", p.ID, group)
		}
	}
}

// afterRecovery compares the result of a boot with the bytes on the disk, and with what was there
// before the crash.
func (c *checker) afterRecovery(p *process) {
	all, broken := walread.Log(p.Disk)
	p.wal.live = all
	c.checkSuperblock(p)
	c.checkStateSynced(p)
	for _, group := range p.groups() {
		c.forgetUntrusted(p, group)
	}
	c.checkSuperblockCopies(p)
	c.checkSnapshots(p)
	c.checkSegmentsTruncated(p)
	c.checkTailRecovered(p)
	if len(broken) > 0 && p.storage.Report().Gap == 0 { // Corruption can uncover a truncated batch.
		b := &broken[0]
		c.s.fail(FailBoot, "process %d: its log continues with batch %d at offset %d of %s, "+
			"which does not follow the previous batch", p.ID, b.Sequence, b.At.Offset, b.At.Path)
	}
	if len(all) == 0 {
		c.s.fail(FailBoot, "process %d: booted with an empty log", p.ID)
		return
	}
	c.checkSyncedBatchKept(p)
	c.checkReleasedStaysGone(p)
	newest := all[len(all)-1]
	p.wal = walRecord{
		newest: newest, oldest: all[0].At.Path, untrusted: p.untrustedGroups(),
		syncedChecksum: newest.Checksum,
		syncedSequence: newest.Sequence, bootSequence: newest.Sequence, live: all,
		next: walread.Place{Path: newest.At.Path, Offset: newest.At.Offset + newest.At.Bytes},
	}
	c.checkTailErased(p, p.storage.Report().Discarded)
}

// checkSuperblockCopies requires that a boot leaves both copies of the superblock equal and synced
// (R16).
func (c *checker) checkSuperblockCopies(p *process) {
	content := p.Disk.Contents(path.Join(datadir.Superblock, superblock.FileA), false)
	for _, file := range []string{superblock.FileA, superblock.FileB} {
		name := path.Join(datadir.Superblock, file)
		if !p.Disk.Flushed(name) || !bytes.Equal(p.Disk.Contents(name, true), content) ||
			!bytes.Equal(p.Disk.Contents(name, false), content) {
			c.s.fail(FailDurableFirst, "process %d: booted from a superblock that is not "+
				"durable in %s", p.ID, name)
		}
	}
}

// checkSnapshots requires that the snapshot in the superblock still exists after a boot, and that a
// newer one which the boot adopted is synced (R17).
//
// The first need not be synced, because a crash may have interrupted a scrub that was rewriting it.
// The disk then has the same bytes, or the corruption that it had before.
func (c *checker) checkSnapshots(p *process) {
	for _, group := range p.groups() {
		referenced := c.groups[group].durable[p.ID].Checkpoint.Op
		for _, op := range []wire.Op{referenced, p.hostOf(group).Checkpoint().Op} {
			name := fmt.Sprintf("%s/%020d.snapshot", datadir.Snapshots(group), op)
			stable := p.Disk.Contents(name, true)
			rewritten := op == referenced &&
				(c.s.plan.faultLimits.mayHaveLost(p) || bytes.Equal(stable, p.Disk.Contents(name, false)))
			if op > 0 && (stable == nil || !p.Disk.Flushed(name) && !rewritten) &&
				!slices.Contains(p.damage.removed, name) {
				c.s.fail(FailDurableFirst, "process %d: booted, but %s is not on its disk",
					p.ID, name)
			}
		}
	}
}

// checkSegmentsTruncated requires that a boot removes all bytes after the checkpoint from a
// replicated partition (R17). Its group may have lost those ops, and committed others.
func (c *checker) checkSegmentsTruncated(p *process) {
	for _, group := range p.groups() {
		m, ok := p.sessions(group).Machine().(*partitionMachine)
		if !ok || m.Segments() == nil || group == metadataGroup || !p.s.replicated(group) {
			continue
		}
		there := 0
		for _, name := range segmentFiles(p.Disk, group) {
			there += len(p.Disk.Contents(name, false))
		}
		if covered := m.Segments().Bytes(); int64(there) > covered {
			c.s.fail(FailBoot, "process %d, group %d: boots with %d bytes in segments, and its checkpoint "+
				"covers %d", p.ID, group, there, covered)
		}
	}
}

// checkReleasedStaysGone requires that a boot has made the release of a file durable. Otherwise a
// power loss would bring the file back. A corrupt WAL is excused, because the boot may not
// recognize the file.
func (c *checker) checkReleasedStaysGone(p *process) {
	was := p.wal.oldest
	if was == "" || was >= walread.OldestFile(p.Disk) {
		return
	}
	_, readable := walread.ReadBatch(was, p.Disk.Contents(was, true), 0)
	if readable && !p.damage.beyondIndexes {
		c.s.fail(FailDurableFirst, "process %d: boots without %s, which its disk still has", p.ID, was)
	}
}

// checkSyncedBatchKept requires that the last synced batch is still in the WAL. If corruption or a
// truncation has removed it, every group's log must be untrusted (R15).
func (c *checker) checkSyncedBatchKept(p *process) {
	if p.wal.syncedChecksum == "" ||
		p.Disk.Holds(datadir.Log, []byte(p.wal.syncedChecksum), false, nil) {
		return
	}
	for _, group := range p.groups() {
		fresh := p.Boot > 0 && c.groups[group].firstBoot[p.ID] == p.Boot // It had nothing to lose.
		if now := p.state(group); !now.Untrusted && !now.Wiped && !fresh {
			c.s.fail(FailPromise, "process %d, group %d: booted with a trusted log, but its "+
				"last synced batch is gone", p.ID, group)
		}
	}
}

// untrustedGroups returns the groups whose logs are untrusted because of what the WAL reports. A
// new group is trusted, and a wiped replica untrusted, whatever it reports.
func (p *process) untrustedGroups() (untrusted []wire.GroupID) {
	report := p.storage.Report()
	for _, group := range p.groups() {
		if report.Untrusted(group, !p.s.replicated(group)) && p.state(group).Untrusted {
			untrusted = append(untrusted, group)
		}
	}
	return untrusted
}

// checkTailErased requires that only zeros follow the end of a WAL that the boot has truncated.
func (c *checker) checkTailErased(p *process, discarded []wal.Discard) {
	newest := &p.wal.newest
	cut := slices.ContainsFunc(discarded, func(d wal.Discard) bool {
		return d.File == path.Base(newest.At.Path) && d.Offset >= newest.At.Offset &&
			d.Reason != wal.Corrupt && d.Reason != wal.StaleRecycled
	})
	rest := p.Disk.Contents(newest.At.Path, false)[p.wal.next.Offset:]
	if cut && len(bytes.Trim(rest, "\x00")) > 0 {
		c.s.fail(FailBoot, "process %d: data that recovery truncated is still present after "+
			"batch %d in %s", p.ID, newest.Sequence, newest.At.Path)
	}
}

// checkCopiedBody requires that a body which the WAL has copied is intact. A move must not give a
// corrupt body a new, valid checksum (R14, R17).
func (c *checker) checkCopiedBody(p *process, b *walread.Batch, x walread.Record) {
	if _, err := wire.Decode(p.Disk.Contents(b.At.Path, false)[x.Offset:][:x.Bytes]); err != nil {
		c.s.fail(FailCorruption, "process %d, group %d: writes a damaged copy of op %d: %v", p.ID,
			x.Group, x.Op, err)
	}
}
