package nodes

import (
	"slices"

	"github.com/viewstamp/viewstamp/impl/wal"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// released is called when files of a log have gone. It demands that the disk has a copy of each
// prepare in them that no checkpoint covers (R17).
func (c *checker) released(p *process) {
	t := &p.tape
	n := slices.IndexFunc(t.live, func(b rawBatch) bool { return b.at.path >= t.oldest })
	if n < 0 {
		n = len(t.live)
	}
	gone := t.live[:n]
	t.live = t.live[n:]
	for i := range gone {
		for _, x := range gone[i].records {
			if x.kind == wal.KindPrepare && p.has(x.group) && !c.s.plan.atlas.excuses(p, x.group, x.op) &&
				x.op > c.groups[x.group].durable[p.id].Checkpoint.Op && !p.onDisk(x.isIn) {
				c.s.fail(FailPromise, "process %d, group %d: lets %s go, and its disk has no copy of op %d",
					p.id, x.group, gone[i].at.path, x.op)
			}
		}
	}
}

// isIn says that a batch has a record of the same prepare.
func (x rawRecord) isIn(b *rawBatch) bool {
	return slices.ContainsFunc(b.records, func(y rawRecord) bool { return y.identity == x.identity })
}

// onDisk says whether the disk itself has a batch of the log that fits. One that was torn at its
// start is whole for its end.
func (p *process) onDisk(fits func(*rawBatch) bool) bool {
	for i := len(p.tape.live) - 1; i >= 0; i-- {
		b := &p.tape.live[i]
		if !fits(b) {
			continue
		}
		there, ok := readEither(b.at.path, p.disk.Contents(b.at.path, true), b.at.offset)
		if ok && there.checksum == b.checksum {
			return true
		}
	}
	return false
}

// copied demands that a body which a log has just written again is whole: a move must not give
// what has rotted a checksum that fits (R14, R17).
func (c *checker) copied(p *process, b *rawBatch, x rawRecord) {
	if _, err := wire.Decode(p.disk.Contents(b.at.path, false)[x.offset:][:x.bytes]); err != nil {
		c.s.fail(FailCorruption, "process %d, group %d: writes a damaged copy of op %d: %v", p.id,
			x.group, x.op, err)
	}
}
