package histories

import (
	"slices"

	"github.com/viewstamp/viewstamp/model/internal/scaffold"
)

// Bug is a mutant, by its name in BugNames of Histories.tla, where each is explained.
type Bug string

// Bugs returns all mutants, in the order of BugNames.
func Bugs() []Bug {
	return []Bug{
		"commit_names_no_history", "serves_before_identity", "only_length_compared",
		"mark_before_checkpoint", "mark_names_no_history", "restore_keeps_mark",
		"restore_keeps_position",
	}
}

// A set of messages is one byte, whose bit 0 is unused.
const messagesMax, historiesMax = 7, 7

// historiesPerCluster is the step by which a restore changes the history's number, with Results.
const historiesPerCluster = 10

// Config holds the constants of Histories.tla.
type Config struct {
	MaxMessage, MaxHistory int
	Results                bool
	Bugs                   []Bug
}

// Validate returns an error for the first constant that the model does not support.
func (c Config) Validate() error {
	return scaffold.First("Histories",
		scaffold.In("MaxMessage", c.MaxMessage, 1, messagesMax),
		scaffold.In("MaxHistory", c.MaxHistory, 0, historiesMax), scaffold.Known(c.Bugs, Bugs()))
}

func (c Config) has(b Bug) bool { return slices.Contains(c.Bugs, b) }

// Log has the message with offset o at index o-1, and zeros after its end.
type Log [messagesMax + 1]uint8

func (l *Log) end() uint8 { return uint8(slices.Index(l[:], 0)) }

// through returns the set of the messages up to an offset.
func (l *Log) through(offset uint8) (set uint8) {
	for _, message := range l[:min(offset, l.end())] {
		set |= 1 << message
	}
	return set
}

// Position is an offset with the history that it belongs to. The zero value is None.
type Position struct{ History, Offset uint8 }

// State is a state of Histories.tla, which explains each variable.
type State struct {
	Log, Trail                                      Log
	Appended, Covered, History, Stored, Known, Mark uint8
	Commit, Deletion                                Position
	Received, Doomed                                uint8
}

func (p Position) canonical() string {
	return string(scaffold.AppendRecord(nil, []scaffold.Field{
		{Name: "history", Value: scaffold.Number(p.History)},
		{Name: "offset", Value: scaffold.Number(p.Offset)},
	}))
}

func (c Config) appendCanonical(dst []byte, s State) []byte {
	return scaffold.AppendRecord(dst, []scaffold.Field{
		{Name: "appended", Value: scaffold.Number(s.Appended)},
		{Name: "commit", Value: s.Commit.canonical()},
		{Name: "covered", Value: scaffold.Number(s.Covered)},
		{Name: "deletion", Value: s.Deletion.canonical()},
		{Name: "doomed", Value: scaffold.Bits(s.Doomed)},
		{Name: "history", Value: scaffold.Number(s.History)},
		{Name: "known", Value: scaffold.Number(s.Known)},
		{Name: "log", Value: scaffold.Function(1, s.Log[:c.MaxMessage], scaffold.Number)},
		{Name: "mark", Value: scaffold.Number(s.Mark)},
		{Name: "received", Value: scaffold.Bits(s.Received)},
		{Name: "stored", Value: scaffold.Number(s.Stored)},
		{Name: "trail", Value: scaffold.Function(1, s.Trail[:c.MaxMessage], scaffold.Number)},
	})
}
