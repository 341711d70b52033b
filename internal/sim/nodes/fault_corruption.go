package nodes

import (
	"path"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/sim/nodes/walread"
	"github.com/viewstamp/viewstamp/internal/storage/datadir"
	"github.com/viewstamp/viewstamp/internal/storage/memdisk"
	"github.com/viewstamp/viewstamp/internal/storage/superblock"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// damage records what faults have done to a process's disk. The checks use it to excuse what a boot
// reports. A new disk resets it.
type damage struct {
	// ends has the batches that have lost one of their two indexes.
	ends map[walread.Place]bool
	// batches counts the targeted corruptions of batches, up to corruptBatchesMax.
	batches int
	// beyondIndexes is set if the WAL has lost more than single indexes, which recovery can do
	// without.
	beyondIndexes bool
	// sinceBoot is set if a fault has changed the WAL since the last complete boot.
	sinceBoot bool
	// endCut is set once a scattered fault has struck the end of the WAL.
	endCut bool
	// unrecorded is set until the specification has been told what that fault has destroyed.
	unrecorded bool
	// hidden reports that the disk has dropped or misplaced a write which the page cache still has.
	// Boots find that write until the cache is lost.
	hidden bool
	// erased reports that the end of the log has become zeros since the last boot.
	erased bool
	// lasting reports that a boot has found damage which it does not erase. Each later boot then
	// distrusts the log again, until the damaged file is released.
	lasting bool
	// superblockCorruptAt is one more than the storage's count of superblock updates when a copy was
	// corrupted. It is 0 while both copies are intact.
	superblockCorruptAt int
	// lastCorruptByte has the offset that was last corrupted in each copy.
	lastCorruptByte map[string]int64
	// superblockLost is set if both copies are corrupt or removed.
	superblockLost bool
	// segments is set if a file of a partition was corrupted.
	segments bool
	// snapshots has the snapshot that a fault has last struck in each group.
	snapshots map[wire.GroupID]string
	// removed has the paths of the segment and snapshot files that a fault has removed.
	removed []string
}

// recentMax is how many of the newest batches count as recent. Their ops may still be uncommitted,
// so their corruption is the most interesting.
const recentMax = 8

// corruptBatchesMax limits the targeted corruptions of one disk. Each makes the WAL store repairs
// and state records, and the WALs of a run are small.
const corruptBatchesMax = 2

// endBytes is how many bytes at each end of a batch certainly belong to a header.
const endBytes = 32

// corruptRecentWrites may corrupt what a victim has written lately: a batch of its WAL, or one or
// both copies of its superblock.
func (s *simulation) corruptRecentWrites(p *process) {
	const outOf = 10_000
	r, chance := &s.plan.rates, s.random.corruption
	if p.Up && s.inject(chance, "rot_end", p.Site(), r.RotEnd, outOf) {
		p.corruptIndex(chance)
	}
	rots := s.possible(r.RotBatch) && p.Up && p.mayCorrupt() && p.damage.batches < corruptBatchesMax
	if rots && s.inject(chance, "rot_batch", p.Site(), r.RotBatch, outOf) {
		p.corruptBatch(chance)
	}
	if p.copiesIntact() && s.inject(chance, "rot_superblock", p.Site(), r.RotSuperblock, outOf) {
		p.corruptSuperblock(chance)
	}
	if s.possible(r.SuperblockGone) && p.joined && !p.replaced && s.plan.faultLimits.mayLoseDisk(p) &&
		s.inject(chance, "superblock_gone", p.Site(), r.SuperblockGone, outOf) {
		p.loseSuperblock(chance)
	}
}

// recentBatches returns the places of the newest batches of the WAL, oldest first.
func (p *process) recentBatches() []walread.Place {
	all, _ := walread.Log(p.Disk)
	recent := all[max(0, len(all)-recentMax):]
	return lists.Map(recent, func(b walread.Batch) walread.Place { return b.At })
}

// corruptIndex flips a bit at one end of a recent batch, unless its other end is already corrupt.
//
// Recovery can do without one index, so the flip is usually no fault that the specification needs
// to know. But a power loss may have torn the other end of a batch that a boot has then adopted.
// The flip then destroys the whole batch, and counts as corruption of the log.
func (p *process) corruptIndex(chance random) {
	recent := p.recentBatches()
	if len(recent) == 0 {
		return
	}
	at := recent[chance.IntN(len(recent))]
	if p.damage.ends[at] {
		return
	}
	if !walread.HasBothIndexes(p.Disk, at) {
		if !p.mayCorrupt() {
			return
		}
		p.noteCorruption()
	}
	if p.damage.ends == nil {
		p.damage.ends = map[walread.Place]bool{}
	}
	p.damage.ends[at] = true
	offset := at.Offset + int64(chance.IntN(endBytes))
	if chance.Chance(1, 2) {
		offset = at.Offset + at.Bytes - 1 - int64(chance.IntN(endBytes))
	}
	p.flipBit(at.Path, offset)
}

// corruptBatch corrupts one of the two newest batches. It flips one bit anywhere, or one in each
// sector.
func (p *process) corruptBatch(chance random) {
	recent := p.recentBatches()
	if len(recent) == 0 {
		return
	}
	at := recent[len(recent)-chance.Between(1, min(2, len(recent)))]
	p.noteCorruption()
	p.damage.batches++
	if chance.Chance(1, 2) {
		p.flipBit(at.Path, at.Offset+int64(chance.IntN(int(at.Bytes))))
		return
	}
	for sector := int64(0); sector < at.Bytes; sector += memdisk.SectorBytes {
		within := min(memdisk.SectorBytes, at.Bytes-sector)
		p.flipBit(at.Path, at.Offset+sector+int64(chance.IntN(int(within))))
	}
}

// flipBit flips a random bit of one byte in a file. If the file or the byte does not exist, it only
// counts that.
func (p *process) flipBit(name string, offset int64) {
	p.noteStruck(func(b walread.Place) bool {
		return b.Path == name && b.Offset <= offset && offset < b.Offset+b.Bytes
	})
	if err := p.Disk.FlipBits(name, offset, 1<<p.s.random.corruption.IntN(8)); err != nil {
		p.s.result.Injected["rot_beyond_end"]++
	}
}

// copiesIntact reports whether both copies of the superblock are intact. A boot or an update
// repairs a corrupt copy.
func (p *process) copiesIntact() bool {
	if p.storage != nil && p.damage.superblockCorruptAt > 0 &&
		p.storage.Updates() > p.damage.superblockCorruptAt {
		p.damage.superblockCorruptAt = 0
	}
	return p.damage.superblockCorruptAt == 0
}

// corruptSuperblock flips a bit in one copy of the superblock, which must lose nothing (R16).
func (p *process) corruptSuperblock(chance random) {
	name := []string{superblock.FileA, superblock.FileB}[chance.IntN(2)]
	p.damage.superblockCorruptAt = 1
	if p.storage != nil {
		p.damage.superblockCorruptAt = 1 + p.storage.Updates()
	}
	p.corruptCopy(path.Join(datadir.Superblock, name), chance)
}

// copyBytes is the part of a superblock in which a bit is flipped: its header and most of its first
// group.
const copyBytes = 128

// corruptCopy flips a bit in one copy of the superblock. It avoids the byte that it corrupted last,
// because flipping the same bit again would repair the copy.
func (p *process) corruptCopy(name string, chance random) {
	offset := int64(chance.IntN(copyBytes))
	if size := int64(len(p.Disk.Contents(name, false))); size > 0 {
		offset %= size
		if last, rotten := p.damage.lastCorruptByte[name]; rotten && last == offset {
			offset = (offset + 1) % size
		}
	}
	if p.damage.lastCorruptByte == nil {
		p.damage.lastCorruptByte = map[string]int64{}
	}
	p.damage.lastCorruptByte[name] = offset
	p.flipBit(name, offset)
}

// loseSuperblock kills a process, and removes or corrupts both copies of its superblock.
func (p *process) loseSuperblock(chance random) {
	p.Crash(false)
	p.damage.superblockLost, p.replaced = true, true
	missing := chance.Chance(1, 2)
	for _, name := range []string{superblock.FileA, superblock.FileB} {
		at := path.Join(datadir.Superblock, name)
		if !missing {
			p.corruptCopy(at, chance)
		} else if err := p.Disk.Remove(at); err != nil {
			p.s.result.Injected["superblock_gone_already"]++
		}
	}
}

// replaceDiskWithoutSuperblock does nothing unless the superblock is lost. It then requires that a
// boot fails, and gives the process an empty disk, as an operator would.
func (p *process) replaceDiskWithoutSuperblock() {
	if !p.damage.superblockLost {
		return
	}
	p.s.check.checkBootRefused(p, p.startBroker())
	p.newDisk()
}
