package journal

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/viewstamp/viewstamp/internal/models/canonical"
	"github.com/viewstamp/viewstamp/internal/models/scaffold"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// appendCanonical appends the canonical text of the state: the variables, sorted by name.
func (j *journal) appendCanonical(dst []byte, s *State) []byte {
	number := scaffold.Number[uint8]
	return scaffold.AppendRecord(dst, []scaffold.Field{
		{"adopted", j.perView(&s.Adopted)},
		{"bodies_synced", canonicalEntries(s.BodiesSynced)},
		{"bodies_written", canonicalEntries(s.BodiesWritten)},
		{"committed", canonicalJournalLog(s.Committed)},
		{"crashes", number(s.Crashes)},
		{"damages", number(s.Damages)},
		{"headers", canonicalJournalLog(s.Headers)},
		{"history", j.perView(&s.History)},
		{"in_doubt", scaffold.Bool(s.InDoubt)},
		{"log_lost", scaffold.Bool(s.LogLost)},
		{"log_view", number(s.LogView)},
		{"owed", canonicalPromises(&s.Owed)},
		{"prepare_oks", canonicalPromises(&s.PrepareOKs)},
		{"queue", canonicalRecords(&s.Queue)},
		{"released", number(s.Released)},
		{"rots", number(s.Rots)},
		{"sent_log_view", number(s.SentLogView)},
		{"sent_view", number(s.SentView)},
		{"snapshot_cache", number(s.SnapshotCache)},
		{"snapshot_disk", number(s.SnapshotDisk)},
		{"state_base", number(s.StateBase)},
		{"state_batch", number(s.StateBatch)},
		{"state_synced", scaffold.Bool(s.StateSynced)},
		{"status", strconv.Quote(s.Status.String())},
		{"superblock", canonicalSuperblock(s.Superblock)},
		{"superblock_cache", scaffold.Function(1, s.SuperblockCache[:], canonicalSuperblock)},
		{"superblock_disk", scaffold.Function(1, s.SuperblockDisk[:], canonicalSuperblock)},
		{"superblock_next", canonicalSuperblock(s.SuperblockNext)},
		{"synced", number(s.Synced)},
		{"view", number(s.View)},
		{"wal_base", number(s.Base)},
		{"wal_cache", j.canonicalWAL(&s.WALCache)},
		{"wal_disk", j.canonicalWAL(&s.WALDisk)},
		{"written", number(s.Written)},
	})
}

func (j *journal) perView(logs *[ViewMax + 1]Log) string {
	return scaffold.Function(0, logs[:j.MaxView+1], canonicalJournalLog)
}

func (j *journal) canonicalWAL(wal *[SlotsMax]Batch) string {
	return scaffold.Function(1, wal[:j.Slots], func(b Batch) string {
		return fmt.Sprintf(`["boot":%d,"legible":%s,"parent_boot":%d,"records":%s,"sequence":%d,`+
			`"synced_through":%d,"whole":%s]`, b.Boot, scaffold.Bool(!b.Illegible), b.ParentBoot,
			canonicalRecords(&b.Records), b.Sequence, b.SyncedThrough, scaffold.Bool(!b.Unreadable))
	})
}

func canonicalRecords(records *Records) string {
	return scaffold.Indexed(1, int(records.Count), func(i int) string {
		switch r := records.All[i]; r.Kind {
		case Prepare:
			return fmt.Sprintf(`["entry":%s,"kind":"prepare","log_view":%d]`,
				canonicalJournalLog(r.Entry), r.LogView)
		case StateRecord:
			return fmt.Sprintf(`["from":%d,"head":%d,"headers":%s,"hollow":%s,"in_doubt":%s,`+
				`"kind":"state","log_view":%d]`, r.From, r.Head, canonicalJournalLog(r.Entry),
				scaffold.Bits(uint16(r.Hollow)<<1), scaffold.Bool(r.InDoubt), r.LogView)
		case Other:
		}
		return `["kind":"other"]`
	})
}

func canonicalSuperblock(b Superblock) string {
	return fmt.Sprintf(`["checkpoint":%d,"log_view":%d,"sequence":%d,"view":%d,"whole":%s]`,
		b.Checkpoint, b.LogView, b.Sequence, b.View, scaffold.Bool(!b.Unreadable))
}

// canonicalEntries is the text of a set of entries, sorted as text.
func canonicalEntries(entries Entries) string {
	var members []string
	entries.each(func(e Log) { members = append(members, canonicalJournalLog(e)) })
	return canonical.Set(members)
}

// canonicalPromises is the text of a set of pairs of entry and log view.
func canonicalPromises(promises *[ViewMax + 1]Entries) string {
	var members []string
	for v, entries := range promises {
		entries.each(func(e Log) {
			members = append(members, fmt.Sprintf("[1:%s,2:%d]", canonicalJournalLog(e), v))
		})
	}
	return canonical.Set(members)
}

// format returns the state as lines "name = value" for people. A log is the views of
// its ops: <0,0,1>; ? is an op without a header.
func (j *journal) format(s *State) []string {
	lines := []string{
		fmt.Sprintf("replica = %s view=%d log_view=%d log %s%s", s.Status, s.View, s.LogView,
			j.logText(s.Headers), scaffold.Words(s.InDoubt, "in doubt", s.LogLost, "lost")),
		fmt.Sprintf("bodies = written %s synced %s", j.entriesText(s.BodiesWritten),
			j.entriesText(s.BodiesSynced)),
		fmt.Sprintf("batches = base=%d written=%d synced=%d queue %s", s.Base, s.Written, s.Synced,
			j.recordsText(&s.Queue)),
		fmt.Sprintf("state record = batch=%d base=%d%s", s.StateBatch, s.StateBase,
			scaffold.Words(s.StateSynced, "synced")),
	}
	for p := range j.Slots {
		lines = append(lines, fmt.Sprintf("slot %d = %s", p+1, j.batchText(s.WALCache[p])))
		if s.WALDisk[p] != s.WALCache[p] {
			lines[len(lines)-1] += "; on disk " + j.batchText(s.WALDisk[p])
		}
	}
	for k := range s.SuperblockCache {
		lines = append(lines,
			fmt.Sprintf("superblock %d = %s", k+1, superblockText(s.SuperblockCache[k])))
		if s.SuperblockDisk[k] != s.SuperblockCache[k] {
			lines[len(lines)-1] += "; on disk " + superblockText(s.SuperblockDisk[k])
		}
	}
	lines = append(lines,
		fmt.Sprintf("superblock = known %s, writing %s", superblockText(s.Superblock),
			superblockText(s.SuperblockNext)),
		fmt.Sprintf("snapshot = op %d, durable %d; released up to op %d, committed %s",
			s.SnapshotCache, s.SnapshotDisk, s.Released, j.logText(s.Committed)),
		fmt.Sprintf("promised = view %d, log_view %d", s.SentView, s.SentLogView))
	for v := range j.MaxView + 1 {
		lines = append(lines, fmt.Sprintf("view %d = adopted %s history %s acknowledged %s owed %s",
			v, j.logText(s.Adopted[v]), j.logText(s.History[v]), j.entriesText(s.PrepareOKs[v]),
			j.entriesText(s.Owed[v])))
	}
	return append(lines,
		fmt.Sprintf("counts = crashes %d rots %d damages %d", s.Crashes, s.Rots, s.Damages))
}

func (j *journal) logText(l Log) string {
	return "<" + lists.Join(l.Views(), ",", func(view uint8) string {
		if view == j.unknown {
			return "?"
		}
		return scaffold.Number(view)
	}) + ">"
}

func (j *journal) entriesText(entries Entries) string {
	var members []string
	entries.each(func(e Log) { members = append(members, j.logText(e)) })
	return "{" + strings.Join(members, " ") + "}"
}

func (j *journal) recordsText(records *Records) string {
	members := make([]string, 0, RecordsMax)
	for _, r := range records.All[:records.Count] {
		switch r.Kind {
		case Prepare:
			members = append(members,
				fmt.Sprintf("prepare %s in log_view %d", j.logText(r.Entry), r.LogView))
		case Other:
			members = append(members, "other group")
		case StateRecord:
			members = append(members, fmt.Sprintf("state log_view %d head %d headers above %d %s%s",
				r.LogView, r.Head, r.From, j.logText(r.Entry), scaffold.Words(r.InDoubt, "in doubt")))
		}
	}
	return "[" + strings.Join(members, "; ") + "]"
}

func (j *journal) batchText(b Batch) string {
	if b.Sequence == 0 {
		return "no batch"
	}
	return fmt.Sprintf("batch %d boot %d after boot %d synced_through %d %s%s", b.Sequence, b.Boot,
		b.ParentBoot, b.SyncedThrough, j.recordsText(&b.Records),
		scaffold.Words(b.Illegible, "unreadable", b.Unreadable && !b.Illegible, "index only"))
}

func superblockText(b Superblock) string {
	switch {
	case b.Unreadable:
		return "damaged"
	case b.Sequence == 0:
		return "none"
	}
	return fmt.Sprintf("(%d: view %d, log_view %d, checkpoint %d)", b.Sequence, b.View, b.LogView,
		b.Checkpoint)
}
