package nodes

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"io/fs"
	"path"
	"slices"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/sim/nodes/walread"
	"github.com/viewstamp/viewstamp/internal/storage"
	"github.com/viewstamp/viewstamp/internal/storage/datadir"
	"github.com/viewstamp/viewstamp/internal/storage/memdisk"
	"github.com/viewstamp/viewstamp/internal/storage/superblock"
	"github.com/viewstamp/viewstamp/internal/storage/wal"
)

// expectedRecovery is what R14 says that a boot must make of a disk. It is computed from the raw
// bytes, without package wal's scanner.
type expectedRecovery struct {
	// adopted has the checksums of the batches that the boot must adopt.
	adopted map[string]bool
	// leftover is the number of batches that lie at the offset which they were written for, but must
	// not be adopted.
	leftover int
	// superblock is the newer readable copy of the superblock. It is zero if the copies are equal.
	superblock superblock.Record
}

// predictRecovery applies R14 to a disk. A batch is adopted if it continues the chain, or if later
// batches show that the gap before it was once synced.
func predictRecovery(d *memdisk.Disk) expectedRecovery {
	f := expectedRecovery{adopted: map[string]bool{}, superblock: newerCopy(d)}
	var readable []walread.Batch
	names := walread.LiveFiles(d)
	for _, name := range names {
		content := d.Contents(name, false)
		for _, b := range batchesIn(name, content) {
			f.leftover++
			if statesVerify(&b, content) {
				readable = append(readable, b)
			}
		}
	}
	if len(readable) == 0 {
		return f
	}
	slices.SortStableFunc(readable, func(a, b walread.Batch) int {
		return cmp.Compare(a.Sequence, b.Sequence)
	})
	next, _ := walread.FileNumber(names[0])
	before := ""
	for i := range readable {
		b := &readable[i]
		if b.Sequence == next && (before == "" || b.Chain == before) ||
			b.Sequence > next && provesGapSynced(readable[i:]) {
			next, before = b.Sequence+1, b.Checksum
			f.adopted[b.Checksum] = true
			f.leftover--
		}
	}
	return f
}

// newerCopy returns the newer of the two copies of the superblock, if they differ. It reads each
// copy with the other hidden, so that it does not depend on how package superblock chooses (R16).
func newerCopy(d *memdisk.Disk) (newer superblock.Record) {
	a := path.Join(datadir.Superblock, superblock.FileA)
	b := path.Join(datadir.Superblock, superblock.FileB)
	if bytes.Equal(d.Contents(a, false), d.Contents(b, false)) {
		return newer
	}
	for _, name := range []string{a, b} {
		outcome, _ := superblock.Read(diskWithoutFile{d, name}, datadir.Superblock) // nil after an error
		if one, ok := outcome.(superblock.Present); ok && one.Record.Sequence > newer.Sequence {
			newer = one.Record
		}
	}
	return newer
}

// diskWithoutFile hides one file of a disk.
type diskWithoutFile struct {
	storage.Disk
	// name is the path of the hidden file.
	name string
}

// Open implements storage.Disk.
func (d diskWithoutFile) Open(name string) (storage.File, error) {
	if name == d.name {
		return nil, fs.ErrNotExist
	}
	return d.Disk.Open(name)
}

// batchesIn returns the batches of a file that have at least one intact index at the offset which
// it was written for. A misdirected write lands at another offset.
func batchesIn(name string, content []byte) (all []walread.Batch) {
	const sector = memdisk.SectorBytes
	for at := int64(0); at+sector <= int64(len(content)); at += sector {
		b, ok := walread.ReadBatch(name, content, at)
		h := content[at+sector-walread.HeaderBytes:]
		if !ok && string(h[:len(walread.Magic)]) == walread.Magic {
			if begin := at + sector - int64(binary.LittleEndian.Uint32(h[24:])); begin >= 0 {
				b, ok = walread.ReadEnd(name, content, begin, at+sector)
			}
		}
		if ok {
			all, at = append(all, b), b.At.Offset+b.At.Bytes-sector
		}
	}
	return all
}

// statesVerify reports whether all state records of a batch are intact. Recovery rejects the whole
// batch otherwise.
func statesVerify(b *walread.Batch, content []byte) bool {
	return !slices.ContainsFunc(b.Records, func(x walread.Record) bool {
		if x.Kind != wal.KindState {
			return false
		}
		if unwritten := x.Offset + x.Bytes - int64(len(content)); unwritten > 0 {
			content = slices.Concat(content, make([]byte, unwritten))
		}
		return wire.ChecksumOf(content[x.Offset:][:x.Bytes]).Lo != x.Sum
	})
}

// provesGapSynced reports whether the chain that begins with the first of the batches records that
// batch's predecessor as synced.
func provesGapSynced(batches []walread.Batch) bool {
	last := &batches[0]
	for i := range batches {
		if batches[i].Chain == last.Checksum {
			last = &batches[i]
		}
	}
	return last.Synced+1 >= batches[0].Sequence
}

// checkSparesGivenUp runs when a process exits because its disk is full. If its storage has not
// even opened, it must have deleted the WAL's spare files first. A node on a full disk could
// otherwise never start, and so never free any space (R17).
func (c *checker) checkSparesGivenUp(p *process, err error) {
	names, _ := p.Disk.List(datadir.Log) // After an error the list is empty.
	isSpare := func(name string) bool { return path.Ext(name) == ".spare" }
	if p.storage == nil && slices.ContainsFunc(names, isSpare) {
		c.s.fail(FailBoot, "process %d: keeps spare files, and does not boot: %v", p.ID, err)
	}
}

// checkRecovery requires that a boot has adopted exactly the expected batches and the newer
// superblock. The boot may report an orphaned or foreign batch only if the disk has a leftover one.
func (c *checker) checkRecovery(p *process, f expectedRecovery) {
	report := p.storage.Report()
	if report.Batches != len(f.adopted) {
		c.s.fail(FailBoot, "process %d: recovery adopted %d batches, expected %d",
			p.ID, report.Batches, len(f.adopted))
	}
	for _, now := range p.storage.Groups() {
		if had, _ := f.superblock.Find(now.Group); now.View < had.View {
			c.s.fail(FailBoot, "process %d, group %d: booted in view %d, but a copy of its "+
				"superblock has view %d", p.ID, now.Group, now.View, had.View)
		}
	}
	for _, d := range report.Discarded {
		c.s.result.Discards[d.Reason.String()]++
		if f.leftover == 0 && (d.Reason == wal.ForeignIncarnation || d.Reason == wal.Orphaned) {
			c.s.fail(FailBoot, "process %d: %s, but no remaining batch belongs there", p.ID, d)
		}
	}
}
