package states

import (
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// scenario is steps for record, with the rules that they break and the lines at which they do.
type scenario struct{ name, steps, violation, deviation string }

func judge(t *testing.T, scenarios []scenario) {
	t.Helper()
	for _, s := range scenarios {
		v := check(t, record(s.steps))
		require.Equal(t, s.violation, rule(v.Violation), "%s: %v", s.name, v.Violation)
		require.Equal(t, s.deviation, rule(v.Deviation), "%s: %v", s.name, v.Deviation)
	}
}

func TestSafeStepsOfProductionReplicasPass(t *testing.T) {
	t.Parallel()
	for _, name := range []string{
		"gap", "primary-with-gap", "start-view-before-normal", "silent-view-is-lost",
		"silent-adoption-is-lost", "checkpoint-below-executed", "nack-of-op-never-held",
		"nack-of-unacknowledged-op", "merge-drops-then-starts", "loses-body-after-execution",
		"executes-before-write", "snapshot-covers-hollow-op",
	} {
		v := check(t, recorded(t, "production/"+name))
		require.Equal(t, Verdict{Counts: v.Counts}, v, name)
	}
	v := check(t, recorded(t, "production/unstored-of-another-type"))
	require.Equal(t, Verdict{Counts: v.Counts, Ignored: []string{"unstored"}}, v)
}

func TestFaultsThatResembleSafeStepsFail(t *testing.T) {
	t.Parallel()
	for name, want := range map[string][2]string{
		"gap-is-no-copy":                 {"commit-on-quorum:5", ""},
		"ack-before-write":               {"commit-on-quorum:4", ""},
		"announced-view-is-lost":         {"committed-ops-survive:7", "recover-first:4"},
		"view-announced-by-another-name": {"committed-ops-survive:7", "recover-first:4"},
		"nack-of-op-once-held":           {"", "view-start:13"},
		"ignores-longer-vote":            {"", "view-start:11"},
		"skips-hollow-op":                {"", "execute-with-body:9"},
		"skips-lost-body":                {"", "execute-with-body:10"},
		"compaction-repeats-op":          {"", "execute-forward:9"},
		"invented-op-above-gap":          {"", "backup-follows-primary:9"},
	} {
		v := check(t, recorded(t, "production/"+name))
		require.Equal(t, want, [2]string{rule(v.Violation), rule(v.Deviation)}, name)
	}
}

func TestAReplicaOwesWhatItHasTold(t *testing.T) {
	t.Parallel()
	const (
		vote   = "2 v 1 - 0 DoViewChange;"
		commit = "0 n 0 a 0 Prepare; 1 n 0 a 0 PrepareOK; 0 n 0 a 1"
		// Replica 1 has lost the body of a, and starts view 1 without it.
		nack = "1 r 0 a? 0;" + vote + "1 n 1 - 0"
		// Lines 2 to 4. View 1 starts without a vote of replica 0.
		elect = vote + "1 n 1 - 0 StartView; 1 n 1 b 0 Prepare;"
		// Replica 2 votes without b.
		shorterVote = "2 v 1 a 0 DoViewChange"
	)
	judge(t, []scenario{
		{"the restart is not marked", vote + "1 n 1 - 0; 1 n 0 - 0;" + commit, "", ""},
		{"a silent view was stored", vote + "1 n 1 - 0; 1 ^n 1 - 0 StartView; 2 n 1 - 0", "", ""},
		{"any kind announces", vote + "1 n 1 - 0 GetState; 1 ^n 0 - 0", "", "recover-first:4"},
		{
			"a reply does not", "0 n 0 a.1 0; 1 n 0 a.1 0 PrepareOK; 0 n 0 a.1 1;" +
				`2 v 1 a.1 1 DoViewChange; 1 n 1 a.1 1 - "replies":[{"client":"a","number":1}];` +
				"1 ^n 0 a.1 0; 0 n 0 a.1,b 1; 1 n 0 a.1,b 1 PrepareOK; 0 n 0 a.1,b 2", "", "",
		},
		{"a backup has heard", vote + "1 n 1 - 0; 2 n 1 - 0; 1 ^n 0 - 0", "", "recover-first:5"},
		{"a lost view has no backup", vote + "1 n 1 - 0; 1 ^n 0 - 0; 2 n 1 - 0", "", "view-start:5"},
		{"a silent backup", elect + "0 n 1 b 0 GetState; 0 ^n 0 - 0", "", ""},
		{"an unknown kind binds", elect + "0 n 1 b 0 Ack; 0 ^n 0 - 0", "", "recover-first:6"},
		{"a vote outlives an adoption", elect + "2 n 1 b 0; 2 ^n 0 - 0", "", "recover-first:6"},
		{"an early StartView needs votes", "1 v 1 - 0 StartView", "", "view-start:2"},
		{
			"an early StartView binds", vote + "1 v 1 - 0 StartView; 1 ^n 0 - 0;" + commit,
			"committed-ops-survive:7", "recover-first:4",
		},
		{"it may have another name", vote + "1 v 1 - 0 NewView; 2 n 1 - 0; 1 n 1 a 0", "", ""},
		{"that needs votes too", "1 v 1 - 0 NewView; 2 n 1 - 0", "", "view-start:3"},
		{"an untold body may be nacked", "0 n 0 a 0 Prepare; 1 n 0 a 0;" + nack, "", ""},
		{"a told one may not", "0 n 0 a 0; 1 n 0 a 0; 1 n 0 a 0 Ack;" + nack, "", "view-start:7"},
		{"a group begins in view 4", "0 n 4 - 0; 1 n 4 a 0; 2 n 4 a 0; 1 n 4 a 1", "", ""},
		{"a replica begins only once", "1 n 0 - 0; 1 n 1 - 0", "", "view-start:3"},
		{"it begins in the group's view", "0 n 0 - 0; 1 n 1 a 0 Prepare", "", "view-start:3"},
		{
			"a lost view replaces no log",
			vote + "1 n 1 - 0; 1 ^n 0 - 0;" + commit + "; 1 v 2 - 0 DoViewChange",
			"", "keep-acknowledged-ops:8",
		},
		{"a last null is not owed", "0 n 0 a,b 0; 2 n 0 a,_ 0 PrepareOK;" + shorterVote, "", ""},
		{"nor a last write", "0 n 0 a,b 0; 2 n 0 a,b~ 0 PrepareOK;" + shorterVote, "", ""},
		{
			"a stored op is", "0 n 0 a,b 0; 2 n 0 a,b 0 PrepareOK; 2 n 0 a,_ 0 PrepareOK;" + shorterVote,
			"", "keep-acknowledged-ops:4",
		},
	})
}

func TestNullEntriesAndUnfinishedWritesAreNoCopies(t *testing.T) {
	t.Parallel()
	// Lines 2 to 7. Replica 0 has x from view 0. View 1 has committed a and b, and prepared c.
	const stale = "0 n 0 x 0 Prepare; 2 v 1 - 0 DoViewChange; 1 n 1 - 0 StartView;" +
		"1 n 1 a,b,c 0 Prepare; 2 n 1 a,b 0 PrepareOK; 1 n 1 a,b,c 2;"
	judge(t, []scenario{
		{"a stale op below a gap", stale + "0 n 1 x,_,c 0 PrepareOK; 1 n 1 a,b,c 3", "", ""},
		{"it is repaired last", stale + "0 n 1 x,_,c 0; 0 n 1 x,b,c 0; 0 n 1 a,b,c 2", "", ""},
		{"it is executed", stale + "0 n 1 x,_,c 1", "agreement:8", "backup-follows-primary:8"},
		{"an invented op below a gap", stale + "0 n 1 z,_,c 0", "", "backup-follows-primary:8"},
		{"another op above a gap", stale + "0 n 1 a,_,x 0", "", "backup-follows-primary:8"},
		{"a null is executed", stale + `0 n 1 _,b 2 - "executed":2`, "", "execute-with-body:8"},
		{"nulls end a log", stale + "0 n 1 _,_,_,_ 2; 1 n 1 a,b,c 3", "commit-on-quorum:9", ""},
		{
			"a view starts with a null", stale + "2 v 3 a,b 2 DoViewChange; 0 v 3 _,b 2 StartView;" +
				"0 n 3 a,b 2", "", "",
		},
		{"a write ends", "0 n 0 a 0; 1 n 0 a~ 0; 1 n 0 a 0 PrepareOK; 0 n 0 a 1", "", ""},
		{"the primary's write has not", "0 n 0 a~ 0; 1 n 0 a 0; 0 n 0 a~ 1", "commit-on-quorum:4", ""},
		{"two backups suffice", "0 n 0 a~ 0; 1 n 0 a 0; 2 n 0 a 0; 0 n 0 a~ 1", "", ""},
		{"a backup loses a write", "0 n 0 a 0; 1 n 0 a~ 0 PrepareOK; 1 ^n 0 - 0", "", ""},
		{"a primary loses a write", "0 n 0 a~ 0; 0 ^n 0 - 0; 0 n 0 b 0", "", ""},
		{"more than a write", "0 n 0 a,b 0; 1 n 0 a,b~ 0 PrepareOK; 1 ^n 0 - 0", "", "recover-first:4"},
		{"a hollow noop", `0 n 0 noop 0; 1 n 0 noop 0; 2 n 0 noop? 1 - "executed":1`, "", ""},
	})
}

func TestAnAcknowledgedOpMustNotTurnNull(t *testing.T) {
	t.Parallel()
	const (
		// Lines 2 and 3. Replica 2 acknowledges a and b.
		acknowledged = "0 n 0 a,b 0 Prepare; 2 n 0 a,b 0 PrepareOK;"
		// Lines 4 to 6. View 1 starts with both ops.
		next = acknowledged + "2 v 1 a,b 0 DoViewChange; 1 n 1 a,b 0 StartView; 2 n 1 a,b 0;"
		// Lines 2 to 5. Only replica 0 has a. View 1 starts without it, and prepares it again.
		again = "0 n 0 a 0 Prepare; 2 v 1 - 0 DoViewChange; 1 n 1 - 0 StartView; 1 n 1 a 0 Prepare;"
		lost  = "keep-acknowledged-ops:"
	)
	judge(t, []scenario{
		{"the last op", acknowledged + "2 n 0 a,_ 0", "", lost + "4"},
		{"after a second write", acknowledged + "2 n 0 a,b~ 0; 2 n 0 a,_ 0", "", lost + "5"},
		{"after its first write", acknowledged + "1 n 0 a,b~ 0; 1 n 0 a,_ 0", "", ""},
		{"the first op", acknowledged + "2 n 0 _,b 0", "", lost + "4"},
		{"above a checkpoint", acknowledged + `2 n 0 _ 1 - "log_start":2`, "", lost + "4"},
		{"an op of an earlier view", next + "2 n 1 a,_ 0", "", lost + "7"},
		{"a primary's committed op", acknowledged + `0 n 0 _,b 2 - "executed":0`, "", lost + "4"},
		{"a primary's prepared op", "0 n 0 a 0 Prepare; 0 n 0 _ 0", "", lost + "3"},
		{"a new primary's op", next + "1 n 1 _,b 0", "", lost + "7"},
		{"an unknown kind", "0 n 0 a 0; 2 n 0 a 0 Ack; 2 n 0 _ 0", "", lost + "4"},
		{"a retry that was stored anew", again + "2 n 1 a 0 PrepareOK; 2 n 1 _ 0", "", lost + "7"},
		{"an older prepare of the retry", again + "0 n 1 a 0; 0 n 1 _ 0", "", ""},
		{
			"an op that the view has replaced", "0 n 0 a 0 Prepare; 2 v 1 - 0 DoViewChange;" +
				"1 n 1 - 0 StartView; 1 n 1 b 0 Prepare; 0 n 1 a 0; 0 n 1 _ 0", "", "",
		},
		{"the log is untrusted", acknowledged + "2 n! 0 a,_ 0", "", ""},
		{"the primary's log is untrusted", acknowledged + "0 n! 0 a,_ 0", "", ""},
		{"a restart", acknowledged + "2 ^n 0 a,_ 0", "", ""},
		{"a new view", acknowledged + "2 v 1 a,b 0 DoViewChange; 1 n 1 a,b 0; 2 n 1 _,_ 0", "", ""},
		{"an executed op", acknowledged + `2 n 0 a,b 1; 2 n 0 _,b 1 - "executed":1`, "", ""},
		{"two executed ops in turn", acknowledged + "2 n 0 a,b 2; 2 n 0 _,b 2; 2 n 0 _,_ 2", "", ""},
		{
			"an op that a null holds up", acknowledged + "2 ^n 0 _,b 0; 2 n 0 _,b 2; 2 n 0 _,_ 2",
			"", lost + "6",
		},
		{"an applied op", acknowledged + `2 n 0 _,b 1 - "applied":["a"]`, "", ""},
		{"an op above the applied ones", acknowledged + `2 n 0 _,_ 2 - "applied":["a"]`, "", lost + "4"},
		{"an unacknowledged op", "0 n 0 a 0 Prepare; 2 n 0 a 0; 2 n 0 _ 0", "", ""},
		{"a silent primary's op", "0 n 0 a 0; 0 n 0 _ 0", "", ""},
		{"an unfinished write", "0 n 0 a 0; 2 n 0 a~ 0 PrepareOK; 2 n 0 _ 0", "", ""},
		{"a header without its body", "0 n 0 a,b 0; 2 n 0 a?,b 0 PrepareOK; 2 n 0 _,b 0", "", ""},
		{"the body was lost before", acknowledged + "2 n 0 a,b? 0; 2 n 0 a,_ 0", "", ""},
	})
	require.Contains(t, check(t, record(acknowledged+"2 n 0 a,_ 0")).Deviation.Message, `"untrusted"`)

	// Without "executed", a null entry lowers the default. A marked recording infers no restart.
	marked := strings.Replace(record(acknowledged+"2 n 0 a,b 2; 2 n 0 _,b 2; 2 n 0 _,_ 2"),
		`"replicas":3`, `"replicas":3,"recovery":"none"`, 1)
	require.Nil(t, check(t, marked).Deviation)
}

func TestAVoteMayNackWhatItsReplicaHasNotAcknowledged(t *testing.T) {
	t.Parallel()
	const (
		// Lines 2 and 3. Replica 2 acknowledges a, and has yet to get b.
		first = "0 n 0 a,b 0 Prepare; 2 n 0 a 0 PrepareOK;"
		vote  = "2 v 1 a,b 0 DoViewChange;"
	)
	judge(t, []scenario{
		{"a stored op", first + "2 n 0 a,b 0;" + vote + "1 n 1 a 0", "", ""},
		{"a write that ends with the vote", first + "2 n 0 a,b~ 0;" + vote + "1 n 1 a 0", "", ""},
		{
			"an op of an earlier vote", first + vote + "2 ^v 1 a,b? 0; 2 v 4 a,b? 0 DoViewChange;" +
				"1 n 4 a 0", "", "",
		},
		{"the new primary's own op", "0 n 0 a 0; 1 n 0 a 0; 2 v 1 - 0 DoViewChange; 1 n 1 - 0", "", ""},
		{"not an acknowledged op", first + vote + "1 n 1 - 0", "", "view-start:5"},
		{
			"nor one of the same step", first + "2 v 1 a,b 0 PrepareOK,DoViewChange; 1 n 1 a 0",
			"", "view-start:5",
		},
		{"nor the old primary's op", first + "0 v 1 a,b 0 DoViewChange; 1 n 1 a 0", "", "view-start:5"},
		{
			"nor one that its replica has committed",
			"0 n 0 a 0; 2 n 0 a 0; 2 n 0 a 1; 2 v 1 a 1 DoViewChange; 1 n 1 - 0",
			"committed-ops-survive:6", "view-start:6",
		},
		{
			"an untrusted vote nacks nothing", first + "2 v! 1 a,b 0 DoViewChange;" +
				"0 v 1 a,b 0 DoViewChange; 1 n 1 a 0", "", "view-start:6",
		},
	})
}

func TestARetryIsANewOp(t *testing.T) {
	t.Parallel()
	// Lines 2 to 4. View 1 starts without a, which only replica 0 has. Its client then retries.
	const dropped = "0 n 0 a 0 Prepare; 2 v 1 - 0 DoViewChange; 1 n 1 - 0 StartView;"
	const retry = dropped + "0 n 1 - 0; 1 n 1 a,b 0 Prepare;"
	judge(t, []scenario{
		{"it is stored again", retry + "0 n 1 a~ 0; 0 n 1 a 0 PrepareOK; 1 n 1 a,b 1", "", ""},
		{"its write is unfinished", retry + "0 n 1 a~ 0 PrepareOK; 1 n 1 a,b 1", "", "commit-in-view:8"},
		{"its header is missing", retry + "0 n 1 _,b 0 PrepareOK; 1 n 1 a,b 2", "", "commit-in-view:8"},
		{"the primary loses it untold", dropped + "1 n 1 a~ 0; 1 ^n 1 - 0; 1 n 1 b 0", "", ""},
		{"a backup has it", retry + "2 n 1 a 0; 1 ^n 1 - 0", "", "recover-first:8"},
	})
}

func TestAPrimaryIsNotHeldToAGuessedHeader(t *testing.T) {
	t.Parallel()
	const (
		// Lines 3 to 6. View 1 starts without the ops of replica 0, and replica 1 votes with a.
		second = "2 v 1 - 0 DoViewChange; 1 n 1 - 0 StartView; 1 n 1 a 0 Prepare;" +
			"1 v 2 a 0 DoViewChange;"
		// Lines 2 to 9. The primary of view 2 can have merged x or a, and appends b.
		tie = "0 n 0 x 0 Prepare;" + second + "0 v 2 x 0 DoViewChange; 2 n 2 _ 0 StartView;" +
			"2 n 2 _,b 0 Prepare;"
	)
	judge(t, []scenario{
		{
			"it appends an op of an old log", "0 n 0 x,y 0 Prepare;" + second + "2 n 2 _ 0 StartView;" +
				"2 n 2 _,y 0 Prepare; 1 n 2 a,y 0 PrepareOK; 2 n 2 a,y 2", "", "",
		},
		{"the guess is right", tie + "1 n 2 a,b 0 PrepareOK; 2 n 2 a,b 2", "", ""},
		{"a backup corrects it", tie + "0 n 2 x,b 0 PrepareOK; 1 n 2 x,b 0; 2 n 2 _,b 2", "", ""},
		{"the primary does", tie + "1 n 2 _,b 0 PrepareOK; 2 n 2 x,b 0; 0 n 2 x 0; 2 n 2 x,b 2", "", ""},
		{
			"an op from before the correction is acknowledged after it",
			tie + "1 n 2 _,b 0; 2 n 2 x,b 0; 1 n 2 x,b 0 PrepareOK; 1 n 2 x,_ 0",
			"", "keep-acknowledged-ops:13",
		},
		{"no vote has that header", tie + "2 n 2 z,b 0", "", "primary-appends:10"},
		{"a header is final", tie + "2 n 2 x,b 0; 2 n 2 a,b 0", "", "primary-appends:11"},
		{
			"backups differ", tie + "1 n 2 a,b 0 PrepareOK; 0 n 2 x 0 PrepareOK",
			"", "backup-follows-primary:11",
		},
	})
}

func TestExecutionGoesBackOnlyToACheckpoint(t *testing.T) {
	t.Parallel()
	// Replica 1 executes a and b in line 3. It gains c in line 4, so that no restart is inferred.
	const (
		start      = "0 n 0 a,b,c 0; 1 n 0 a,b 2;"
		plain      = start + `1 n 0 a,b,c 2 - "executed":1`
		checkpoint = start + `1 n 0 b,c 2 - "executed":1 "log_start":2`
	)
	judge(t, []scenario{
		{"neither", plain, "at-most-once:4", ""},
		{"only applied", plain + ` "applied":["a"]`, "", "execute-forward:4"},
		{"only a checkpoint", checkpoint, "", "execute-forward:4"},
		{"both", checkpoint + ` "applied":["a"]`, "", ""},
		{
			"the state machine stays", checkpoint + ` "applied":["a","b"];` +
				`1 n 0 b,c 2 - "log_start":2 "applied":["a","b","b"]`, "at-most-once:5", "",
		},
	})
}

func TestNoSequenceOfValidStatesPanics(t *testing.T) {
	t.Parallel()
	random := rand.New(rand.NewPCG(1, 1)) //nolint:forbidigo // Seeded.
	word := func(words ...string) string { return words[random.IntN(len(words))] }
	rarely := func() int { return max(random.IntN(16)-12, 0) }
	for range 10_000 {
		c := New(1 + random.IntN(3))
		c.InferRestarts = true
		for at := 1; at < 20 && c.Violation == nil; at++ {
			s := State{
				Status: word(Normal, ViewChange, Recovering), View: random.IntN(3), Commit: rarely(),
				LogStart: rarely(), Hollow: []int{rarely()}, Unstored: []int{rarely()},
			}
			for range random.IntN(4) {
				s.Log = append(s.Log, word("a", "b", NoOp, NoHeader))
			}
			if rarely() > 0 {
				s.Executed = new(rarely())
			}
			step := Step{
				Replica: random.IntN(len(c.replicas)), State: s, Restart: rarely() > 0,
				Sent: []string{word("StartView", "DoViewChange", "PrepareOK", "Ping")}[:random.IntN(2)],
			}
			require.NotPanics(t, func() { c.Add(at, step) }, "%v", s)
		}
	}
}
