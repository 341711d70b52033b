package nodes

import (
	"slices"

	"github.com/viewstamp/viewstamp/impl/wire"
)

// checkTailRecovered requires that recovery keeps the intact prepares after a corrupt part of the
// log, if the last of them shows that the corrupt ops are committed (R14). For example, op 7 is
// corrupt, and ops 8 and 9 are intact. If op 9 has commit number 7, the log must still end at op 9.
func (c *checker) checkTailRecovered(p *process) {
	for _, group := range p.groups() {
		if !p.damage.beyondIndexes || c.s.replicated(group) || c.s.fewestVoters() == 1 {
			continue
		}
		now := p.state(group)
		tail := p.readableTail(group, now.LogView)
		if n := len(tail); n > 0 && tail[n-1].Op <= tail[0].Commit+1 && now.Head < tail[0].Op {
			c.s.fail(FailBoot, "process %d, group %d: its log ends at op %d, but it holds ops "+
				"%d to %d, which record op %d as committed",
				p.ID, group, now.Head, tail[n-1].Op, tail[0].Op, tail[0].Commit)
		}
	}
}

// readableTail returns the headers of the last prepares in a group's WAL, the newest first. It
// stops at one that is unreadable, has another log view or breaks the hash chain.
func (p *process) readableTail(group wire.GroupID, view wire.View) (tail []wire.PrepareHeader) {
	for _, b := range slices.Backward(p.wal.live) {
		if b.HasState(group, 0) {
			return tail
		}
		for _, x := range slices.Backward(b.Records) {
			if x.Group != group {
				continue
			}
			if x.Fill { // A fill supplies a body, but adds no op to the log.
				return tail
			}
			content, header := p.Disk.Contents(b.At.Path, false), make([]byte, wire.HeaderBytes)
			copy(header, content[min(x.Offset, int64(len(content))):]) // It may be torn.
			h, err := wire.DecodePrepareHeader(header)
			if err == nil {
				_, err = p.storage.Read(group, h.ID())
			}
			if n := len(tail); err != nil || x.View != view || n > 0 && tail[n-1].Parent != h.Checksum {
				return tail
			}
			tail = append(tail, h)
		}
	}
	return tail
}
