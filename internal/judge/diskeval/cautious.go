package diskeval

import (
	"slices"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/judge/diskimage"
)

// The cases in which production gives less than the text's best result.
const (
	// MaybeTorn: a prepare has lost only its body, and no later batch of its boot shows that it was
	// synced. Production drops its header too. A power loss can tear the same op on all nodes, and
	// with that header in their logs, none of them could nack it. Its result must be the text's best
	// for a disk without that header.
	MaybeTorn Outcome = "more cautious: a damaged prepare may be torn, so its header is dropped"
	// NoHole: a replicated log has lost a header, and only unsynced prepares record that op as
	// committed. Production ends the log there. A power loss can take the op from all nodes, and no
	// repair could then close a hole. Its result must be the text's best without those commit numbers.
	NoHole Outcome = "more cautious: an unsynced prepare opens no hole"
	// Remains: the log ends at a sector of zeros, but parts of batches lie outside it. Disk looks
	// no further than the zeros. Production takes them for a write that the disk has lost or
	// misplaced, and distrusts its log.
	Remains Outcome = "more cautious: parts of batches lie outside the log"
	// CutFile: the newest file is shorter than the others, and ends with the log. Disk has no
	// lengths. Production cannot know what the rest of the file held, and distrusts its log.
	CutFile Outcome = "more cautious: the newest file is cut off at the end of the log"
)

// explain returns the case that explains a cautious result, or "" if there is none.
func (b *Boots) explain(d *Disk, l *layout, group wire.GroupID, got result) (Outcome, error) {
	outcome := Outcome("")
	if dropUnvouchedHeaders(d, l) {
		outcome = MaybeTorn
	}
	endings, err := b.endingsOf(l, group)
	if err == nil && !endings[0].gives(got) && !b.judge.isPersisted(group) {
		ignoreUnvouchedCommits(d, l)
		outcome = NoHole
		endings, err = b.endingsOf(l, group)
	}
	switch {
	case err != nil || endings[0].gives(got):
		return outcome, err
	case len(endings) < 2 || !endings[1].gives(got) || endings[0].plain.untrusted:
		return "", nil // The other cases differ from the best result only in their trust.
	case diskimage.IsCutAtTheEnd(d.Image, d.Fates):
		return CutFile, nil
	case diskimage.HasStraySector(d.Image, d.Fates):
		return Remains, nil
	}
	return "", nil
}

// dropUnvouchedHeaders makes each prepare headless that is hurt and may be torn. It reports whether
// there was one.
func dropUnvouchedHeaders(d *Disk, l *layout) (dropped bool) {
	for i, p := range l.places {
		if p.health == diskimage.Hurt && !d.vouchesFor(p.batch) {
			l.places[i].health, dropped = diskimage.Headless, true
		}
	}
	return dropped
}

func ignoreUnvouchedCommits(d *Disk, l *layout) {
	for i, p := range l.places {
		l.places[i].opensNoHole = p.record != nil && !d.vouchesFor(p.batch)
	}
}

// vouchesFor reports whether a legible batch of the same boot records a batch as synced.
func (d *Disk) vouchesFor(b *diskimage.Batch) bool {
	return slices.ContainsFunc(d.Fates, func(f diskimage.Fate) bool {
		return f.Health.Legible() && f.Boot == b.Boot && f.Through >= b.Sequence
	})
}
