package nodes

import (
	"slices"

	"github.com/viewstamp/viewstamp/impl/sim/nodes/internal/walread"
	"github.com/viewstamp/viewstamp/impl/wal"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// checkReleasedFiles runs after the WAL has released files. Each prepare in them must be covered by
// a checkpoint, or have a synced copy in a remaining file (R17).
func (c *checker) checkReleasedFiles(p *process) {
	t := &p.wal
	n := slices.IndexFunc(t.live, func(b walread.Batch) bool { return b.At.Path >= t.oldest })
	if n < 0 {
		n = len(t.live)
	}
	gone := t.live[:n]
	t.live = t.live[n:]
	for i := range gone {
		for _, x := range gone[i].Records {
			if x.Kind == wal.KindPrepare && p.has(x.Group) &&
				!c.s.plan.faultLimits.mayLack(p, x.Group, x.Op) &&
				x.Op > c.groups[x.Group].durable[p.ID].Checkpoint.Op && !p.onDisk(x.IsIn) {
				c.s.fail(FailPromise, "process %d, group %d: released %s, but its disk has no "+
					"copy of op %d", p.ID, x.Group, gone[i].At.Path, x.Op)
			}
		}
	}
}

// onDisk reports whether a live batch for which fits is true would survive a power loss. One intact
// index is enough.
func (p *process) onDisk(fits func(*walread.Batch) bool) bool {
	for i := len(p.wal.live) - 1; i >= 0; i-- {
		b := &p.wal.live[i]
		if !fits(b) {
			continue
		}
		there, ok := walread.ReadEither(b.At.Path, p.Disk.Contents(b.At.Path, true), b.At.Offset)
		if ok && there.Checksum == b.Checksum {
			return true
		}
	}
	return false
}

// checkCopiedBody requires that a body which the WAL has copied is intact. A move must not give a
// corrupt body a new, valid checksum (R14, R17).
func (c *checker) checkCopiedBody(p *process, b *walread.Batch, x walread.Record) {
	if _, err := wire.Decode(p.Disk.Contents(b.At.Path, false)[x.Offset:][:x.Bytes]); err != nil {
		c.s.fail(FailCorruption, "process %d, group %d: writes a damaged copy of op %d: %v", p.ID,
			x.Group, x.Op, err)
	}
}
