package states

import (
	"fmt"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

const header = `{"format":"viewstamp.states","version":1,"replicas":3}` + "\n"

// record turns lines "replica status view log commit sent..." into a recording. A log is entries
// joined by commas, or "-". A "?" after an entry makes it hollow, and a "!" after the status makes
// the log untrusted. A "~" after an entry makes it unstored, and the entry "_" is null. A "^"
// before the status marks a restart. Words after the kinds are further fields.
func record(steps string) string {
	text := header
	list := func(words []string) string {
		return strings.ReplaceAll(`["`+strings.Join(words, `","`)+`"]`, `["-"]`, "[]")
	}
	for step := range strings.SplitSeq(steps, ";") {
		f := append(strings.Fields(step), "-")
		letter, restart := strings.CutPrefix(f[1], "^")
		status := map[string]string{"n": Normal, "v": ViewChange, "r": Recovering}[letter[:1]]
		var hollow, unstored []string
		log := strings.Split(f[3], ",")
		for i, entry := range log {
			log[i] = strings.TrimRight(entry, "?~")
			if strings.Contains(entry, "?") {
				hollow = append(hollow, strconv.Itoa(i+1))
			}
			if strings.Contains(entry, "~") {
				unstored = append(unstored, strconv.Itoa(i+1))
			}
		}
		fields := fmt.Sprintf(`"replica":%s,"status":%q,"view":%s,"log":%s,"commit":%s,"sent":%s,`+
			`"hollow":[%s],"unstored":[%s],"untrusted":%t,"restart":%t`, f[0], status, f[2],
			strings.ReplaceAll(list(log), `"_"`, "null"), f[4], list(strings.Split(f[5], ",")),
			strings.Join(hollow, ","), strings.Join(unstored, ","), strings.HasSuffix(f[1], "!"), restart)
		further := f[6:max(len(f)-1, 6)]
		text += "{" + strings.Join(append(further, fields), ",") + "}\n"
	}
	return text
}

func rule(f *Finding) string {
	if f == nil {
		return ""
	}
	return fmt.Sprintf("%s:%d", f.Rule.Name, f.At)
}

func TestEachRuleRejectsItsStep(t *testing.T) {
	t.Parallel()
	const (
		commit = "0 n 0 a 0 Prepare; 2 n 0 a 0 PrepareOK; 0 n 0 a 1;" // Lines 2 to 4.
		elect  = "2 v 1 a 0 DoViewChange; 1 n 1 a 0 StartView;"       // Two more.
	)
	judge(t, []scenario{
		{"a view change", commit + elect + "2 n 1 a 0 PrepareOK; 1 n 1 a 1", "", ""},
		{"recovery", commit + "2 r 0 - 0 Recovery; 0 n 0 a 1 RecoveryResponse; 2 n 0 a 1", "", ""},
		{"transfer that drops ops but does not vote", commit + "0 v 1 a 1 DoViewChange;" +
			"1 n 1 a 1 StartView; 2 r 1 - 0 GetState; 2 n 1 a 1 PrepareOK", "", ""},
		{"another op is executed", commit + "1 n 0 b 1", "agreement:5", "backup-follows-primary:5"},
		{"a commit of no op", commit + "1 n 0 - 9000000000", "commit-on-quorum:5", ""},
		{"the primary rewrites", commit + "0 n 0 a,b 1; 0 n 0 a,c 1", "", "primary-appends:6"},
		{"a view without votes", commit + "2 n 2 a 0 StartView", "", "view-start:5"},
		{"a view that has not started", commit + "2 n 1 a 0", "", "view-start:5"},
		{"a vote is taken back", commit + "2 v 1 a 0 DoViewChange; 2 n 0 a 0", "", "vote-binds:6"},
		{
			"truncation", commit + "0 v 1 a 1 DoViewChange; 1 n 1 a 1; 2 n 1 - 0 GetState", "",
			"keep-acknowledged-ops:7",
		},
		{"a vote after a crash", commit + "2 r 0 - 0; 2 v 1 - 0 DoViewChange", "", "recover-first:6"},
		{"a primary loses an op that its backups committed", "0 n 0 a 0 Prepare;" +
			"1 n 0 a 0 PrepareOK; 2 n 0 a 0 PrepareOK; 0 n 0 a 1; 0 v 1 - 0 DoViewChange", "", ""},
		{
			"a primary loses an op that needed its copy", commit + "0 v 1 - 0 DoViewChange", "",
			"recover-first:5",
		},
		{"an old acknowledgement counts", "0 n 0 a 0 Prepare; 2 n 0 a 0 PrepareOK; 0 r 0 - 0;" +
			"1 v 1 - 0 DoViewChange; 2 v 1 a 0 DoViewChange; 1 n 1 a,b 0 StartView;" +
			"2 v 1 a,b 0; 1 n 1 a,b 2", "", "commit-in-view:9"},
	})
}

func TestCompactedLogsAndStateMachinesAreChecked(t *testing.T) {
	t.Parallel()
	// Both replicas log a, b and a again. The primary commits them, and then reports the fields.
	const start = `
{"replica":0,"status":"normal","view":0,"log":["a","b","a","c"],"commit":0,"applied":[]}
{"replica":1,"status":"normal","view":0,"log":["a","b","a"],"commit":0,"applied":null}
{"replica":0,"status":"normal","view":0,"commit":3,`
	for fields, want := range map[string]string{
		`"log":["a","b","a","c"],"applied":["a","b"]`:     "",
		`"log":["c"],"log_start":4,"applied":["a","b"]`:   "",
		`"log":["a","b","a","c"]`:                         `report "applied"`,
		`"log":["a","b","a","c"],"applied":3`:             `report "applied"`,
		`"log":["a","b","a","c"],"applied":["a","b","a"]`: "applied request a twice",
		`"log":["a","b","a","c"],"applied":["b"]`:         "without request a (op 1) before it",
		`"log":["a","b","a","c"],"applied":["a","b","c"]`: "which no replica has committed",
		`"log":[],"log_start":5,"applied":["a","b"]`:      "which only 1 of 3 replicas have logged",
		`"log":[],"log_start":9,"applied":["a","b"]`:      "no replica has reported op 8",
		`"log":["c"],"log_start":3,"applied":["a","b"]`:   "committed op 3 (c)",
		`"log":[],"executed":3`:                           `report "log_start"`,
	} {
		v := check(t, header+start+fields+"}\n")
		if want == "" {
			require.Equal(t, Verdict{Counts: v.Counts}, v, fields)
			continue
		}
		require.NotNil(t, v.Violation, fields)
		require.Contains(t, v.Violation.Message, want)
	}
}

func TestRecordingsGetTheirVerdicts(t *testing.T) {
	t.Parallel()
	for name, want := range map[string]string{
		"correct-1": "", "correct-2": "", "correct-3": "",
		"commit-without-quorum":     "commit-on-quorum:5",
		"new-primary-keeps-own-log": "committed-ops-survive:19",
		"request-executed-twice":    "at-most-once:36",
	} {
		v := check(t, recorded(t, name))
		require.Equal(t, want, rule(v.Violation), name)
		require.True(t, want != "" || v.Deviation == nil && v.Undecided == "", name)
	}
}

func TestWhatChecksNothingIsUndecided(t *testing.T) {
	t.Parallel()
	whole := record("0 n 0 a 0 Prepare; 2 n 0 a 0 PrepareOK; 0 n 0 a 1; 2 n 0 a 1")
	for text, want := range map[string]string{
		header:                      "agreement was never checked",
		record("0 n 0 a 0 Prepare"): "agreement was never checked",
		whole[:len(whole)-9]:        "truncated in line 5",
	} {
		require.Contains(t, check(t, text).Undecided, want)
	}
}

func TestMalformedRecordingsNameLineAndCause(t *testing.T) {
	t.Parallel()
	good := record("0 n 0 a 0")
	for text, want := range map[string]string{
		strings.Replace(good, `"version":1`, `"version":2`, 1):   "r:1: the format is",
		strings.Replace(good, `"replicas":3`, `"replicas":0`, 1): `r:1: "replicas" is 0`,
		strings.Replace(good, `"replica":0`, `"replica":3`, 1):   `r:2: "replica" is missing or out`,
		strings.Replace(good, `"normal"`, `"Normal"`, 1):         `r:2: "status" is "Normal"`,
		strings.Replace(good, `"view":0`, `"view":"0"`, 1):       `r:2: "view" has a JSON string`,
		strings.Replace(good, `"commit":0,`, ``, 1):              `r:2: the state has no "commit"`,
		strings.Replace(good, `["a"]`, `[1]`, 1):                 `r:2: "log" is not a list`,
		strings.Replace(good, `["a"]`, `[""]`, 1):                `r:2: "log" has an empty entry`,
		good + "oops\n": "r:3: not a JSON object",
		good + good:     "r:3: a second header",
	} {
		_, err := CheckRecording(strings.NewReader(text), "r")
		require.ErrorContains(t, err, want)
	}
}

func FuzzRecording(f *testing.F) {
	f.Add(record("0 n 0 a 0 Prepare; 2 n 0 a 0 PrepareOK; 0 n 0 a 1; 2 v 1 a 0 DoViewChange;" +
		"1 n 1 a 0 StartView; 2 r 0 - 0 Recovery; 1 n 1 a,b 1 RecoveryResponse; 2 n 1 a,b 2"))
	f.Fuzz(func(t *testing.T, text string) {
		if _, err := CheckRecording(strings.NewReader(text), "r"); err != nil {
			require.Regexp(t, `^r:\d+: `, err.Error())
		}
	})
}
