package tracecmd_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
)

type files = map[string]string

// lockLogs returns a folder of logs. Each has a line for each of its words, such as +a (a locks) or
// -a,"ts":3 (a unlocks).
func lockLogs(t *testing.T, logs files) string {
	t.Helper()
	dir, folder := t.TempDir(), fstest.MapFS{}
	for path, words := range logs {
		var text strings.Builder
		for word := range strings.FieldsSeq(words) {
			action := map[byte]string{'+': "Lock", '-': "Unlock"}[word[0]]
			text.WriteString(`{"action":"` + action + `","args":["` + word[1:2] + `"]` + word[2:] + "}\n")
		}
		folder[path] = &fstest.MapFile{Data: []byte(text.String())}
	}
	require.NoError(t, os.CopyFS(dir, folder))
	return dir
}

func TestFilesTimesAndFlagsAreReadByStatedRules(t *testing.T) {
	t.Parallel()
	needJava(t)
	passed, failed, undecided := cli.StatusPassed, cli.StatusFailed, cli.StatusUndecided
	plain, stray := files{"n1.log": "+a"}, files{"n1.log": "+a", "old/n2.txt": "+a"}
	for name, c := range map[string]struct {
		files files
		flags string
		verdict
	}{
		"rotated by date": {
			files{"n1.log": "+a", "n2.log-2026-01-05.gz": "+b"}, "", verdict{failed, "n2.log-2026"},
		},
		"other file":         {stray, "", verdict{passed, "not checked: file n2.txt"}},
		"other file, strict": {stray, "--strict", verdict{undecided, "n2.txt"}},
		"skew":               {plain, "--skew 1s", verdict{undecided, "no line has a time"}},
		"unit":               {plain, "--time-unit ms", verdict{undecided, "no line has a number"}},
		"gap":                {plain, "--gap 3", verdict{undecided, "add --unlogged"}},
		"whole":              {plain, "--whole", verdict{undecided, `no line has a "state"`}},
		"collect": {
			files{"n1.log": ""}, "--spec @store --collect Key", verdict{undecided, "no line gives a member"},
		},
		"skew for one file of two": {
			files{"n1.log": `+a,"ts":1 -a,"ts":2`, "n2.log": "+b"},
			"--skew 1s",
			verdict{undecided, "only one of the files has times"},
		},
		"wrong in every unit": {
			files{"n1.log": `+a,"ts":1`, "n2.log": `+b,"ts":9`},
			"--skew 5ms",
			verdict{failed, "unit of times: seconds, assumed"},
		},
		"two units in a file": {
			files{
				"n1.log": `+a,"ts":1767600000 -a,"ts":1767600005 +a,"ts":1767600010000`,
				"n2.log": `+b,"ts":1767600003000 -b,"ts":1767600004000`,
			},
			"",
			verdict{undecided, "from seconds to milliseconds"},
		},
		"two units in the only file": {
			files{"n1.log": `+a,"ts":1767600000 -a,"ts":1767600005000`}, "", verdict{passed, "2 events"},
		},
		"a failure by a guessed unit": {
			files{
				"n1.log": `+a,"ts":1728000000000000 -a,"ts":1728000012000000`,
				"n2.log": `+b,"ts":1728000010000000`,
			},
			"--skew 5ms",
			verdict{failed, "--time-unit"},
		},
		"rotated in order": {
			files{"n.log.10": "+a", "n.log.2.gz": "-a", "n.log": "+b"},
			"--strict",
			verdict{passed, "3 events"},
		},
		"rotated by date in order": {
			files{"n.log-20260105": "+a", "n.log-20260106": "-a", "n.log": "+b"},
			"--strict",
			verdict{passed, "3 events"},
		},
		"rotated against the order": {
			files{"n.log.1": "-a", "n.log": "+a"}, "", verdict{undecided, "add --order file"},
		},
		"rotated in any order": {
			files{"n.log.1": "-a", "n.log": "+a"}, "--order file", verdict{passed, "order of rotation"},
		},
		"rotated with clocks": {
			files{"n.log.1": `-a,"clock":2`, "n.log": `+a,"clock":1`},
			"--strict",
			verdict{passed, "2 events"},
		},
		"rotated within one second": {
			files{"n.log.1": `-a,"ts":1767600000`, "n.log": `+a,"ts":1767600000`},
			"--strict",
			verdict{undecided, "order of rotation"},
		},
		"rotated within the skew": {
			files{"n.log.1": `-a,"ts":1767600000`, "n.log": `+a,"ts":1767600005`},
			"--strict --skew 10s",
			verdict{undecided, "order of rotation"},
		},
		"rotated with two kinds of clocks": {
			files{"n.log.1": `-a,"clock":1`, "n.log": `+a,"ts":1767600005`},
			"--strict",
			verdict{undecided, "order of rotation"},
		},
		"dates beside counts": {
			files{"n1.log": `+a,"ts":"2026-01-05T10:00:00Z"`, "n2.log": `+b,"ts":8 -b,"ts":9`},
			"",
			verdict{undecided, "log all times in one form"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir := lockLogs(t, c.files)
			c.expect(t, "conform --spec @mutex "+c.flags, dir)
		})
	}
}

func TestALinkToALogOfTheFolderIsNotReadAgain(t *testing.T) {
	t.Parallel()
	needJava(t)
	dir := lockLogs(t, files{"n1.2026-01-05.log": "+a"})
	require.NoError(t, os.Symlink("n1.2026-01-05.log", filepath.Join(dir, "current.log")))
	verdict{cli.StatusPassed, "1 event"}.expect(t, "conform --spec @mutex --strict", dir)
}
