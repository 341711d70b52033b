package vsrtest_test

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/vsrtest"
)

// watched returns cores whose answers a function sees, and may change.
func watched(watch func(replica int, in vsrtest.Input, out *vsrtest.Output)) func() vsrtest.Node {
	return func() vsrtest.Node {
		node := &coreNode{}
		return nodeFunc(func(in vsrtest.Input) (vsrtest.Output, error) {
			out, err := node.Handle(in)
			watch(int(node.config.Replica), in, &out)
			return out, err
		})
	}
}

func TestDamageKeepsToTheOfferAndToAMinority(t *testing.T) {
	t.Parallel()
	states, damaged, asked := map[int]vsrtest.State{}, map[int]bool{}, map[string]int{}
	nodes := watched(func(replica int, in vsrtest.Input, out *vsrtest.Output) {
		if replica == 4 {
			out.Damage = []string{"body", "tail", "moths"}
		}
		before, now := states[replica], out.State
		states[replica] = now
		if in.Damage != "" {
			asked[in.Damage]++
			damaged[replica] = true
			require.LessOrEqual(t, len(damaged), 2)
			require.GreaterOrEqual(t, in.Op, before.LogStart)
			require.Less(t, in.Op, before.LogStart+len(before.Log))
			require.False(t, in.Damage == "body" && slices.Contains(before.Hollow, in.Op))
		} else if now.Status == vsrtest.Normal && len(now.Hollow) == 0 {
			delete(damaged, replica)
		}
	})
	o := vsrtest.Options{Replicas: 5, Recovery: vsrtest.Durable, FirstSeed: 1, Seeds: 12, Steps: 200}
	result := run(t, nodes, o)
	require.True(t, result.Passed(), "%v", result)
	require.Positive(t, asked["body"])
	require.Positive(t, asked["tail"])
	require.Len(t, asked, 2)
	require.Contains(t, result.String(), `the loss of a disk (see "damage")`)
}

// afterDamage is a schedule in which replicas 0 and 1 commit an op, and then one of them restarts.
func afterDamage(t *testing.T, restart, outage string) vsrtest.Schedule {
	t.Helper()
	return readSchedule(t, `{"format":"viewstamp.schedule","version":3,
		"replicas":3,"recovery":"durable","seed":3,"settle":true,"outage":`+outage+`,"steps":[
		{"type":"request","replica":0,"client":"a","number":1},
		{"type":"deliver","replica":1,"from":0,"kind":"Prepare"},
		{"type":"deliver","replica":0,"from":1,"kind":"PrepareOK"},
		{"type":"restart","replica":1,`+restart+`}]}`)
}

func TestAWaitIsExcusedOnlyWhileTheOutageWithholdsABodyOrAVote(t *testing.T) {
	t.Parallel()
	const body, tail, disk = `"damage":"body","op":1`, `"damage":"tail","op":1`, `"damage":"disk"`
	for _, tc := range []struct {
		restart, down string
		excused       int
	}{
		{body, "0", 1},
		{tail, "0", 1},
		{disk, "0", 1},
		{disk, "2", 1}, // Replica 2 must confirm the view.
		{body, "2", 0},
		{tail, "2", 0},
		{disk, "1", 0},
		{`"damage":""`, "0", 0},
	} {
		s := afterDamage(t, tc.restart, `{"kind":"down","replicas":[`+tc.down+`],"requests":1}`)
		result := replay(t, cores(flaws{}), s, vsrtest.Options{})
		require.True(t, result.Passed(), "%v: %v", tc, result)
		require.Equal(t, tc.excused, result.Coverage.Excused, tc)
		require.Equal(t, 1-tc.excused, result.Coverage.Outages, tc)
	}
}

func TestAReplicaThatNeverRepairsHasNoExcuse(t *testing.T) {
	t.Parallel()
	nodes := watched(func(_ int, _ vsrtest.Input, out *vsrtest.Output) {
		out.Send = slices.DeleteFunc(out.Send, func(m vsrtest.Message) bool {
			return m.To == 1 && (m.Kind == "NewState" || m.Kind == "CheckpointChunk")
		})
	})
	for down, rule := range map[string]string{"0": "progress", "2": "progress-with-minority-down"} {
		s := afterDamage(t, `"damage":"body","op":1`,
			`{"kind":"down","replicas":[`+down+`],"requests":1}`)
		result := replay(t, nodes, s, vsrtest.Options{})
		require.Equal(t, rule, result.Violation.Rule)
		require.Contains(t, result.String(), "replica 1 has lacked the body of op 1 since step 4")
	}
}

func TestAScheduleWithImpossibleDamageIsRefused(t *testing.T) {
	t.Parallel()
	for step, want := range map[string]string{
		`"type":"restart","damage":"moths"`:      `step 1 has the damage "moths"`,
		`"type":"tick","damage":"disk"`:          "only a restart has damage",
		`"type":"restart","damage":"tail"`:       `expected an "op" from 1 on`,
		`"type":"restart","damage":["a"],"op":1`: "expected a string",
	} {
		_, err := vsrtest.ReadSchedule(strings.NewReader(`{"format":"viewstamp.schedule","version":3,
			"replicas":3,"recovery":"durable","steps":[{` + step + `}]}`))
		require.ErrorContains(t, err, want)
	}
}

// The primary has stopped its heartbeats, and replica 1 does not know that op 1 is committed. It
// learns that only in answer to its pre-vote, so it needs a timeout although all are in one view.
func TestABackupOfASilentPrimaryTimesOut(t *testing.T) {
	t.Parallel()
	s := readSchedule(t, `{"format":"viewstamp.schedule","version":2,
		"replicas":3,"recovery":"none","seed":3,"settle":true,
		"outage":{"kind":"down","replicas":[2],"requests":1},"steps":[
		{"type":"request","replica":0,"client":"a","number":1},
		{"type":"request","replica":0,"client":"b","number":1},
		{"type":"deliver","replica":2,"from":0,"kind":"Prepare","sent_at":1},
		{"type":"deliver","replica":0,"from":2,"kind":"PrepareOK"},
		{"type":"timeout","replica":0}]}`)
	result := replay(t, cores(flaws{}), s, vsrtest.Options{})
	require.True(t, result.Passed(), "%v", result)
	require.Positive(t, result.Coverage.Delivered["PreVote"])
}

func TestTheTableHasTheStepsThatTheMessageNames(t *testing.T) {
	t.Parallel()
	s := afterDamage(t, `"damage":""`, `{"kind":"down","replicas":[0],"requests":1}`)
	result := replay(t, cores(flaws{defects: vsr.DefectNarrowRepair}), s,
		vsrtest.Options{})
	report := result.String()
	step := regexp.MustCompile(`replica 2 has lacked the body of op 1 since step (\d+)`).
		FindStringSubmatch(report)
	require.NotNil(t, step, report)
	require.Regexp(t, `\n  \+`+step[1]+` +2 +StartView from 1 .*hollow=\[1\]`, report)
}

// Replica 1 has recovered only the header of a committed op, so replica 0 has its last body.
func TestWithoutDisksAReplicaRecoversUntilItHasItsBodies(t *testing.T) {
	t.Parallel()
	nodes := func() vsrtest.Node {
		node := &coreNode{}
		return nodeFunc(func(in vsrtest.Input) (vsrtest.Output, error) {
			if in.Type == vsrtest.Restart {
				in.Damage, in.Op = "tail", 1
			}
			return node.Handle(in)
		})
	}
	s := afterDamage(t, `"damage":""`, "null")
	s.Recovery = vsrtest.Diskless
	s.Steps = append(s.Steps,
		vsrtest.Step{Type: vsrtest.Tick, Replica: 1},
		vsrtest.Step{Type: vsrtest.Deliver, Replica: 0, From: 1, Kind: "Recovery"},
		vsrtest.Step{Type: vsrtest.Deliver, Replica: 1, From: 0, Kind: "RecoveryResponse"},
		vsrtest.Step{Type: vsrtest.Restart, Replica: 0})
	result := replay(t, nodes, s, vsrtest.Options{})
	require.True(t, result.Passed(), "%v", result)
	require.Equal(t, 1, result.Coverage.Restarts)
}

// The primary never repeats its Prepare. If backups that hear its heartbeats timed out,
// a view change would hide that.
func TestAHeartbeatOfAnyNameKeepsABackupFromTimingOut(t *testing.T) {
	t.Parallel()
	s := readSchedule(t, `{"format":"viewstamp.schedule","version":1,
		"replicas":3,"recovery":"none","seed":1,"settle":true,
		"steps":[{"type":"request","replica":0,"client":"a","number":1}]}`)
	for _, heartbeat := range []string{"Commit", "Ping"} {
		nodes := watched(func(_ int, in vsrtest.Input, out *vsrtest.Output) {
			out.Send = slices.DeleteFunc(out.Send, func(m vsrtest.Message) bool {
				return m.Kind == "Prepare" && in.Type == vsrtest.Tick
			})
			for i, m := range out.Send {
				if m.Kind == "Commit" {
					out.Send[i].Kind = heartbeat
				}
			}
		})
		result := replay(t, nodes, s, vsrtest.Options{})
		require.NotNil(t, result.Violation, "%s: %v", heartbeat, result)
		require.Equal(t, "progress", result.Violation.Rule, heartbeat)
	}
}

func TestAPassSaysThatHeartbeatsWithoutAKindWereNotSeen(t *testing.T) {
	t.Parallel()
	const note = `progress: checked in part, because backups with the pre-vote time out`
	for _, named := range []bool{true, false} {
		nodes := watched(func(_ int, _ vsrtest.Input, out *vsrtest.Output) {
			for i := 0; i < len(out.Send) && !named; i++ {
				out.Send[i].Kind = ""
			}
		})
		result := run(t, nodes, vsrtest.Options{Seeds: 1, Steps: 24})
		require.True(t, result.Passed(), "%v", result)
		require.Equal(t, !named, strings.Contains(result.String(), note), "%v", result)
	}
}
