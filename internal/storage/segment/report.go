package segment

import (
	"fmt"
	"strings"

	"github.com/viewstamp/viewstamp/internal/storage/advice"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// Reason says why a range of bytes cannot be used as part of the log, at recovery or in a read.
type Reason uint8

// The reasons.
const (
	// Missing means that the checkpoint covers a file that does not exist.
	Missing Reason = iota + 1
	// Short means that the file ends before the data that the checkpoint covers.
	Short
	// Damaged means that a batch fails its checksum.
	Damaged
	// Invalid means that the checksum matches, but this package never writes such bytes.
	Invalid
	// Foreign means that a batch belongs to another group.
	Foreign
	// Unchained means that a batch is intact, but does not continue the previous one.
	Unchained
	// Forked means that the batches are intact, but are not those that the checkpoint describes.
	Forked
	// TornTail is unreadable data after the checkpoint: a write that a crash interrupted.
	TornTail
	// AboveCheckpoint is intact batches of ops after the checkpoint. Replaying the write-ahead log
	// writes them again.
	AboveCheckpoint
	// Released is a segment below the checkpoint's start, left by a crash between checkpoint and trim.
	Released
	// IndexMissing means that a segment has no index. Open rebuilds it.
	IndexMissing
	// IndexDamaged means that the index is torn or corrupt. Open rebuilds it.
	IndexDamaged
	// IndexStale means that the index is intact, but does not match the segment. Open rebuilds it.
	IndexStale
	// IndexOrphaned is an index without a segment.
	IndexOrphaned
	// Unfinished is a segment that was being received at a crash. Open removes it.
	Unfinished
)

var reasonNames = [...]string{
	Missing:         "missing",
	Short:           "short",
	Damaged:         "damaged",
	Invalid:         "invalid",
	Foreign:         "foreign",
	Unchained:       "unchained",
	Forked:          "forked",
	TornTail:        "torn_tail",
	AboveCheckpoint: "above_checkpoint",
	Released:        "released",
	IndexMissing:    "index_missing",
	IndexDamaged:    "index_damaged",
	IndexStale:      "index_stale",
	IndexOrphaned:   "index_orphaned",
	Unfinished:      "unfinished",
}

// String returns the name in snake_case, fit for a metric's label.
func (r Reason) String() string { return lists.Name(reasonNames[:], r, "reason") }

// Discard is a range of bytes that recovery did not adopt.
type Discard struct {
	// File is the path of the file.
	File string
	// Offset is where the range begins in the file.
	Offset int64
	// Bytes is its length. It is 0 for an index and for an unfinished file.
	Bytes int64
	// Reason says why the range was not adopted.
	Reason Reason
}

// String returns the range in one line.
func (d Discard) String() string {
	return fmt.Sprintf("%s offset=%d bytes=%d %s", d.File, d.Offset, d.Bytes, d.Reason)
}

// Report says what [Open] found.
type Report struct {
	// Segments is the number of adopted segments.
	Segments int
	// Bytes is their total size.
	Bytes int64
	// Discarded are the ranges that were not adopted, by file and offset.
	Discarded []Discard
}

// String returns the report, one line for what was kept and one for each range.
func (r Report) String() string {
	var b strings.Builder
	fmt.Fprintf(&b, "%d segments with %d bytes", r.Segments, r.Bytes)
	for _, d := range r.Discarded {
		fmt.Fprintf(&b, "\n%s", d)
	}
	return b.String()
}

// LostError reports that the segments lack data which a checkpoint covers. Only another replica can
// supply that data.
type LostError struct {
	// File is the path of the segment.
	File string
	// Position is where in the file the problem was found, in bytes.
	Position int64
	// Reason says what is wrong there.
	Reason Reason
}

// Error names file, position and reason.
func (e *LostError) Error() string {
	return fmt.Sprintf("segment %s at %d is %s: expected what the checkpoint covers; "+
		"restore it, or "+advice.ReplaceDirectory, e.File, e.Position, e.Reason)
}
