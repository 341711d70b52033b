package replicate

import (
	"log/slog"
	"regexp"
	"strings"

	"github.com/viewstamp/viewstamp/internal/engine"
	"github.com/viewstamp/viewstamp/internal/storage/advice"
)

const samePeers = "; Config.Peers must list the same nodes in the same order on all nodes"

// libraryWords adapts the errors and logs of the internal packages that this library shares with
// the viewstamp server. It replaces the server's commands and settings with the library's functions
// and Config fields. A test searches those packages for messages that this list misses.
var libraryWords = strings.NewReplacer(
	"'viewstamp format --replace'", "Join",
	"'viewstamp member address'", "MoveMember",
	"(cluster.join)", "(Join)",
	"'viewstamp format'", "Format",
	"'viewstamp backup create'", "Node.Backup or Recover",
	"'viewstamp rebuild'", "Recover",
	"(format --replace)", "(Join)",
	"format them without --replace", "call Format with NewCluster",
	"'viewstamp give-up --help'", "'After a lost quorum' in docs/library/operate.md",
	"the firewall of its mesh port", "its address in this node's Config.Peers, and its firewall",
	"its mesh address under ", "its address in ",
	"its mesh address", "its address in Config.Peers",
	"another replica is expected at this address",
	"another replica is expected at this address"+samePeers,
	"the replica counts differ", "the replica counts differ"+samePeers,
	"the server does not run", "a node does not run",
	advice.AskStatus, "",
	"; the client and the checkers work here", "",
	"\""+clusterPrefix, "\"",
)

// advisesErasing matches a text that, after libraryWords was applied, tells the operator to replace
// a disk.
var advisesErasing = regexp.MustCompile(`directory with Join|Join with an empty|the old directory`)

// rewordText applies libraryWords to a text. If the text advises erasing a directory, it appends
// the condition under which that is safe.
func rewordText(text string) string {
	text = libraryWords.Replace(text)
	if advisesErasing.MatchString(text) && !strings.Contains(text, engine.WhenToErase) {
		text += "; " + engine.WhenToErase
	}
	return text
}

// rewordedError is an error whose text passes through rewordText. errors.Is still finds its cause.
type rewordedError struct{ error }

func (e rewordedError) Error() string { return rewordText(e.error.Error()) }
func (e rewordedError) Unwrap() error { return e.error }

func reword(err error) error {
	if err == nil {
		return nil
	}
	return rewordedError{err}
}

// rewordRecord returns a copy of a log record, with rewordText applied to its message, strings and
// errors.
func rewordRecord(r slog.Record) slog.Record {
	reworded := slog.NewRecord(r.Time, r.Level, rewordText(r.Message), r.PC)
	r.Attrs(func(a slog.Attr) bool {
		switch value := a.Value.Any().(type) {
		case error:
			a.Value = slog.AnyValue(reword(value))
		case string:
			a.Value = slog.StringValue(rewordText(value))
		}
		reworded.AddAttrs(a)
		return true
	})
	return reworded
}
