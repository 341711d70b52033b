package states

import (
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func check(t *testing.T, text string) Verdict {
	t.Helper()
	v, err := CheckRecording(strings.NewReader(text), "r")
	require.NoError(t, err)
	return v
}

func recorded(t *testing.T, name string) string {
	t.Helper()
	text, err := os.ReadFile("testdata/" + name + ".states.jsonl")
	require.NoError(t, err)
	return string(text)
}

func TestCorrectReplicasWithOptionalPartsPass(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"nack-drops-op", "untrusted-vote", "abstention"} {
		v := check(t, recorded(t, "correct-"+name))
		require.Equal(t, Verdict{Counts: v.Counts}, v, name)
	}
}

func TestAHollowOpCountsTowardsNoCommit(t *testing.T) {
	t.Parallel()
	v := check(t, recorded(t, "ack-without-body"))
	require.Equal(t, "commit-on-quorum:17", rule(v.Violation))
	require.Contains(t, v.Violation.Message, "replica 1 has lacked the body of op 2 since line 16")
}

func TestABootThatDropsAnAcknowledgedOpIsNamed(t *testing.T) {
	t.Parallel()
	v := check(t, recorded(t, "boot-loses-op"))
	require.Equal(t, "committed-ops-survive:8", rule(v.Violation))
	require.Contains(t, v.Violation.Message, "replica 1 lost that op in its restart at line 5")
	require.Equal(t, "recover-first:8", rule(v.Deviation))
	require.Contains(t, v.Deviation.Message, "before its restart at line 5")
}

func TestNacksAndUntrustedVotesFollowCore(t *testing.T) {
	t.Parallel()
	const (
		// Lines 2 to 5. Replica 0 has the body of a, and replica 1 only its header.
		hollow = "0 n 0 a 0 Prepare; 1 v 3 - 0 DoViewChange; 0 n 3 a 0 StartView; 1 n 3 a? 0;"
		// Lines 2 and 3. Replicas 0 and 1 have the body of a.
		stored = "0 n 0 a 0 Prepare; 1 n 0 a 0 PrepareOK;"
	)
	judge(t, []scenario{
		{"two nacks", hollow + "2 v 4 - 0 DoViewChange; 1 n 4 - 0", "", ""},
		{"one nack", hollow + "0 v 4 a 0 DoViewChange; 1 n 4 - 0", "", "view-start:7"},
		{
			"an untrusted nack", hollow + "2 r! 0 - 0; 2 v! 4 - 0 DoViewChange; 1 n 4 - 0", "",
			"view-start:8",
		},
		{
			"a body from an earlier view is no nack", "0 n 0 a 0 Prepare; 2 n 0 a 0 PrepareOK;" +
				"1 v 3 - 0 DoViewChange; 0 n 3 a 0; 1 n 3 a? 0; 2 v 4 a 0 DoViewChange; 1 n 4 - 0",
			"", "view-start:8",
		},
		{
			"the same request from an earlier view is another prepare", "0 n 0 a 0 Prepare;" +
				"2 v 1 - 0 DoViewChange; 1 n 1 - 0; 1 n 1 a 0 Prepare; 2 v 4 - 0 DoViewChange;" +
				"1 n 4 a 0; 2 n 4 a? 0; 0 v 5 a 0 DoViewChange; 2 n 5 - 0", "", "",
		},
		{
			"a lost body is no nack", stored + "1 r 0 a? 0; 2 v 1 - 0 DoViewChange; 1 n 1 - 0", "",
			"view-start:6",
		},
		{
			"an op that an untrusted log adopts is no nack", stored + "1 r! 0 - 0; 1 n 0 a? 0;" +
				"2 v 1 - 0 DoViewChange; 1 n 1 - 0", "", "view-start:7",
		},
		{"a body that was lost has counted", stored + "1 r 0 a? 0; 0 n 0 a 1", "", ""},
		{"a repaired body counts", hollow + "1 n 3 a 0 PrepareOK; 0 n 3 a 1", "", ""},
		{"a header does not count", hollow + "0 n 3 a 1", "commit-on-quorum:6", ""},
		{
			"an untrusted vote in a quorum", stored + "1 r! 0 - 0; 1 v! 2 - 0 DoViewChange; 2 n 2 - 0",
			"", "view-start:6",
		},
		{
			"trust returns without a log", stored + "1 r! 0 - 0; 1 v 2 - 0 DoViewChange", "",
			"recover-first:5",
		},
		{
			"trust returns in another boot", stored + "0 n 0 a,b 0; 1 n 0 a,b 0 PrepareOK;" +
				"1 r! 0 a 0; 1 v! 2 a 0; 1 r 2 a 0; 1 v 3 a 0 DoViewChange", "", "recover-first:9",
		},
		{
			"all have voted, and the only body was on a lost disk", hollow + "0 r! 0 - 0;" +
				"2 r! 0 - 0; 2 v! 4 - 0 DoViewChange; 0 r! 0 - 0 DoViewChange; 1 n 4 - 0", "", "",
		},
		{
			"a stored merge has the log view of a view that never starts", stored +
				"0 n 0 a,b 0 Prepare; 1 v 2 a 0 DoViewChange; 2 v 2 - 0; 2 v 2 a? 0;" +
				"0 v 5 a,b 0 DoViewChange; 2 n 5 a 0", "", "",
		},
	})
}

func TestFieldsOfAnotherTypeAreIgnoredWithANote(t *testing.T) {
	t.Parallel()
	text := recorded(t, "ack-without-body")
	for value, ignored := range map[string][]string{
		`"hollow":2`: {"hollow"}, `"unstored":"[1]"`: {"unstored"},
		`"hollow":{},"untrusted":"no"`: {"hollow", "untrusted"}, `"untrusted":1`: {"untrusted"},
		`"hollow":null,"untrusted":null`: nil, `"hollow":[9000000000]`: nil,
	} {
		v := check(t, strings.Replace(text, `"hollow":[2]`, value, 1))
		require.Equal(t, Verdict{Counts: v.Counts, Ignored: ignored}, v, value)
	}
}

func TestAMalformedListOfOpsIsRefused(t *testing.T) {
	t.Parallel()
	text := recorded(t, "ack-without-body")
	for _, field := range []string{`"hollow"`, `"unstored"`} {
		for _, list := range []string{`["2"]`, ` [0]`, `[2,-1]`, `[2.5]`, `[null]`, `[[2]]`, `[true]`} {
			changed := strings.Replace(text, `"hollow":[2]`, field+":"+list, 1)
			_, err := CheckRecording(strings.NewReader(changed), "r")
			require.ErrorContains(t, err, "r:16: "+field+" is a list of something else", list)
		}
	}
}

func TestARestartThatTheReplicaHasMadeUpForIsNotBlamed(t *testing.T) {
	t.Parallel()
	const (
		// Replica 2 acknowledges a in view 1, and restarts without its view and its log.
		restart = "2 v 1 - 0 DoViewChange; 1 n 1 - 0; 1 n 1 a 0 Prepare; 2 n 1 a 0 PrepareOK;" +
			"1 n 1 a 1;"
		// View 3 starts without a.
		loss = "0 n 3 - 0 StartView"
	)
	for steps, blamed := range map[string]string{
		"2 r 0 - 0; 2 n 1 a 1;":                                      "",
		"2 r 0 a 0; 2 v 1 a 0; 2 v 2 a 0;":                           "",
		"1 n 1 a,b 1; 2 n 1 a,b 1; 2 r 1 - 0; 2 n 1 a 1; 2 n 2 - 1;": "",
		"2 r 0 a 0; 2 r 0 a 0; 2 n 0 a 0; 2 n 1 a 1;":                "forgot its view",
		"1 n 1 a,b 1; 2 n 1 a,b 1; 2 r 1 - 0; 2 n 1 a 1; 2 r 1 - 0;": "restart at line 11",
		"2 r 0 a 0; 2 n 0 a 0; 2 n 1 a 1; 2 r 1 a 0; 2 n 1 a 1;":     "restart at line 7",
		"2 r 0 a 0; 2 n 0 a 0; 2 n 1 a 1; 2 r 0 a 0; 2 n 1 a 1;":     "restart at line 7",
	} {
		v := check(t, record(restart+steps+loss))
		require.Equal(t, Survival, v.Violation.Rule, steps)
		if blamed == "" {
			require.NotContains(t, v.Violation.Message, "restart", steps)
		} else {
			require.Contains(t, v.Violation.Message, blamed, steps)
		}
	}
}
