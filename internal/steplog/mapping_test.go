package steplog_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/steplog"
	"github.com/viewstamp/viewstamp/internal/steplog/mapfile"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

var storeNames = &steplog.Vocabulary{
	Actions:   map[string][]string{"Put": {"k", "v"}, "Fill": {"n"}},
	Variables: []string{"data", "term"},
}

func saved(t *testing.T, name, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), name)
	require.NoError(t, os.WriteFile(path, []byte(text), 0o644))
	return path
}

func readMapped(t *testing.T, mapping, text string) (*steplog.Mapping, *steplog.Log) {
	t.Helper()
	m, err := mapfile.Read(saved(t, "m.toml", mapping))
	require.NoError(t, err)
	log, err := steplog.ReadMapped(saved(t, "a.log", text), storeNames, m)
	require.NoError(t, err)
	return m, log
}

func TestAMappingRewritesLinesAndCountsWhatItLeavesOut(t *testing.T) {
	t.Parallel()
	m, log := readMapped(t, `
skip_unknown = true
actions = { stored = "Put" }
[[rule]]
when."log.level" = ["debug", "trace"]
skip = true
[[rule]]
action = "$msg"
ignore = ["term"]
[[rule]]
when.req.op = 1
args = ["$req.pair.0", "$req.pair.1"]
state.data."$req.pair.0" = "$now"
unlogged = { action = "Fill", args = ["$now"] }
`, `a banner: hello
{"msg":"listening"}
{"msg":"stored","log.level":"debug"}
{"msg":"stored","req":{"op":1,"pair":["a",2],"id":9},"now":3,"term":"xterm"}
{"msg":"stored"}`)
	assert.Equal(t, []string{
		`{"action":"Put","args":["a",2],"state":{"data":{"a":3}}}`, `{"action":"Put"}`,
	}, lists.Map(log.Events, func(e *steplog.Event) string { return steplog.Text(e) }))
	assert.Equal(t, "Fill(3)", log.Events[0].Unlogged.Label())
	assert.Contains(t, strings.Join(log.Unused.Lines(), "\n"), "field req (1)")
	assert.Equal(t, []string{
		`not checked: lines of plain text (1), with the action "listening" (1), of rule 1 (1): ` +
			"the mapping skips them",
		"not checked: field term (1): the mapping ignores it",
	}, log.Skipped.Lines())
	ledger := m.Account(storeNames)
	assert.Empty(t, ledger.Objection())
}

func TestAPathThatNoLineHasPreventsAPass(t *testing.T) {
	t.Parallel()
	m, _ := readMapped(t, "[[rule]]\nstate.term = \"$trem\"", `{"action":"Put","epoch":1}`)
	ledger := m.Account(storeNames)
	assert.Contains(t, ledger.Objection(), "$trem of rule 1")
}

func TestAValueWhoseKeyTheLineLacksIsCounted(t *testing.T) {
	t.Parallel()
	_, log := readMapped(t, `rule = [{ state.data."$key" = "$after" }]`,
		`{"action":"Put","after":999}`)
	assert.ErrorContains(t, log.Unused.Refuse(), `field "after"`)
}

func TestABadMappingIsRefusedWithItsPlace(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"[[rule]]\nacton = 1":  `m.toml:2: unknown key "rule.acton"`,
		"\n\nskip_unknown = ":  "m.toml:3: ",
		"[[rule]]\nwhen.a = 1": "rule 1: it has no effect",
		"[[rule]]\nargs = nan": "rule 1: expected values that JSON has too",
	} {
		_, err := mapfile.Read(saved(t, "m.toml", text))
		assert.ErrorContains(t, err, want)
	}
}

func TestOnlyLinesThatNoRestartExplainsAreSortedByTheirClocks(t *testing.T) {
	t.Parallel()
	for clocks, want := range map[string][]int{"2133": {2, 1, 3, 4}, "1212": nil, "123": nil} {
		text := lists.Join(strings.Split(clocks, ""), "\n", func(clock string) string {
			return `{"action":"Put","node":"a","clock":` + clock + "}"
		})
		_, log := readMapped(t, "", text)
		var lines []int
		for _, s := range steplog.SortedByClocks(steplog.Streams([]*steplog.Log{log})) {
			lines = lists.Map(s.Events, func(e *steplog.Event) int { return e.Line })
		}
		assert.Equal(t, want, lines, clocks)
	}
}
