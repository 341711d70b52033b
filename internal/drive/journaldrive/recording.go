package journaldrive

import (
	"encoding/json"

	model "github.com/viewstamp/viewstamp/internal/models/journal"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// Recording is what a process did to its storage and what it found there, line by line.
type Recording struct {
	// Persisted is the policy of the group; else it is replicated.
	Persisted bool
	Lines     []Line
}

// The things that a line can tell.
const (
	// DoView: the replica entered the next view.
	DoView = "view"
	// DoAppend: the log took a batch.
	DoAppend = "append"
	// DoSync: the log was flushed.
	DoSync = "sync"
	// DoSuperblock: the superblock was written.
	DoSuperblock = "superblock"
	// DoKill: the process died. Batch and superblock are what was under way.
	DoKill = "kill"
	// DoPowerLoss: so did the kernel.
	DoPowerLoss = "power loss"
	// DoRot: a byte in one index of a batch went bad.
	DoRot = "rot"
	// DoBoot: the process booted and found this.
	DoBoot = "boot"
)

// Line is one thing that was done.
type Line struct {
	Do         string          `json:"do"`
	Batch      []LineRecord    `json:"batch,omitempty"`
	Superblock *LineSuperblock `json:"superblock,omitempty"`
	Found      *LineFound      `json:"found,omitempty"`
}

// LineRecord is a record of the driven group.
type LineRecord struct {
	// State: a state record. Views are the headers of a prepare's whole log, or those of a state
	// record above From.
	State   bool  `json:"state,omitempty"`
	LogView int   `json:"log_view"`
	From    int   `json:"from,omitempty"`
	Views   []int `json:"views"`
	InDoubt bool  `json:"in_doubt,omitempty"`
}

// LineSuperblock is what the superblock says of the group.
type LineSuperblock struct {
	View    int `json:"view"`
	LogView int `json:"log_view"`
}

// LineFound is what a boot found.
type LineFound struct {
	Refused bool `json:"refused,omitempty"`
	View    int  `json:"view"`
	LogView int  `json:"log_view"`
	LogLost bool `json:"log_lost,omitempty"`
	InDoubt bool `json:"in_doubt,omitempty"`
	// Headers are the views of the ops; Bodies the logs whose last op has its body.
	Headers []int   `json:"headers"`
	Bodies  [][]int `json:"bodies"`
}

// String is the line as it is written.
func (l Line) String() string { return textOf(l) }

func textOf(line any) string {
	b, err := json.Marshal(line)
	if err != nil {
		return err.Error() // Nothing in a line can bring this about.
	}
	return string(b)
}

func numbers(views []uint8) []int {
	return append([]int{}, lists.Map(views, func(v uint8) int { return int(v) })...)
}

func logOf(views []int) model.Log {
	return model.LogOf(lists.Map(views, func(v int) uint8 { return uint8(v) })...)
}

// lineOf is a model's record in a line.
func lineOf(r model.Record) LineRecord {
	return LineRecord{
		State: r.Kind == model.StateRecord, LogView: int(r.LogView), From: int(r.From),
		Views: numbers(r.Entry.Views()), InDoubt: r.InDoubt,
	}
}

// recordsOfLine is the model's form of a batch.
func recordsOfLine(batch []LineRecord) model.Records {
	var records model.Records
	for _, l := range batch {
		r := model.Record{
			Kind: model.Prepare, Entry: logOf(l.Views), LogView: uint8(l.LogView),
		}
		if l.State {
			r.Kind, r.InDoubt = model.StateRecord, l.InDoubt
			r.From, r.Head = uint8(l.From), uint8(l.From+len(l.Views))
		}
		records.All[records.Count] = r
		records.Count++
	}
	return records
}

// boundsOf are the bounds of the model within which recordings are made.
func boundsOf(persisted bool) model.Config {
	c := model.Config{
		Policy: model.Replicated, MaxOp: 2, MaxView: 2, MaxBatch: 4, Slots: 4, MaxAhead: 4,
		MaxRecords: 1, MaxCrash: 9, MaxRot: 1, Twin: true, Misdirects: true, Mirror: true,
	}
	if persisted {
		c.Policy = model.Persisted
	}
	return c
}
