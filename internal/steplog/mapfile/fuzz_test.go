package mapfile_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/steplog"
	"github.com/viewstamp/viewstamp/internal/steplog/mapfile"
)

// FuzzRead demands that no log and no mapping panics, from the reading to the order of the lines.
func FuzzRead(f *testing.F) {
	f.Add(`{"action":"Put","args":["a",1],"state":{"data":{"#map":[[[1],2]]}},"clock":7}
Put(1,2)`, "")
	f.Add(`{"event":"Put","args":{"k":1},"with":{"n":2},"vc":[1,2],"node":"a","time":1700000000.5}
{"Clock":1,"@timestamp":"2027-01-04T10:00:00Z","node":"b","forbidden":true,"action":"Put"}`, "")
	f.Add(`{"vars":["data"],"states":[{"data":{"#bigint":"1"}},{"data":{"#set":[1]}}]}`, "")
	f.Add(`start {"msg":"put"}
{"msg":"stored","req":{"key":"u","id":[1]},"now":1}`, `skip_unknown = true
[actions]
stored = "Put"
[[rule]]
when = { msg = ["stored"] }
action = "$msg"
ignore = ["x"]
args = ["$req.key", "$req.id.0"]
state.data."$req.key" = "$now"
unlogged = { action = "Put" }`)
	names := &steplog.Vocabulary{
		Actions: map[string][]string{"Put": {"k", "v"}}, Choices: map[string][]string{"Put": {"n"}},
		Variables: []string{"data"},
	}
	dir := f.TempDir()
	f.Fuzz(func(t *testing.T, text, rules string) {
		logPath, mapPath := filepath.Join(dir, "log"), filepath.Join(dir, "map")
		require.NoError(t, os.WriteFile(logPath, []byte(text), 0o600))
		require.NoError(t, os.WriteFile(mapPath, []byte(rules), 0o600))
		m, _ := mapfile.Read(mapPath)
		if rules == "" {
			m = nil
		}
		skipped, _ := steplog.StepsIn(logPath, names, m)
		log, err := steplog.ReadMapped(logPath, names, m)
		if err != nil {
			return
		}
		m.Account(names)
		logs := []*steplog.Log{log}
		_, _ = steplog.CheckClocks(steplog.Streams(logs), false)
		steplog.SortedByClocks(steplog.Streams(logs))
		steplog.InClockOrder(logs)
		read := steplog.StepsOf(logs)
		read.Lacking(log.Unread)
		read.BeyondCopy(skipped, true)
		for _, stream := range steplog.InFileOrder(logs) {
			require.Empty(t, read.Lacking(stream.Events), "a step repeats itself")
		}
	})
}
