package sessions_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/models/modeltest"
	"github.com/viewstamp/viewstamp/internal/models/scaffold"
	"github.com/viewstamp/viewstamp/internal/models/sessions"
	"github.com/viewstamp/viewstamp/model/explore"
)

type (
	state  = sessions.State
	config = sessions.Config
)

// The bounds of the cfgs sessions-*, by what is behind the hyphen.
var bounds = map[string]config{
	"": {
		N: 2, Clients: 1, Capacity: 1, Ring: 1, Window: 1, Shape: sessions.Numbered,
		MaxOp: 4, MaxRegister: 2, MaxRequest: 2, MaxRestart: 1, Logouts: true,
	},
	"evict": {
		N: 2, Clients: 2, Capacity: 1, Ring: 1, Window: 1, Shape: sessions.Numbered,
		MaxOp: 4, MaxRegister: 2, MaxRequest: 1,
	},
	"order": {
		N: 2, Clients: 3, Capacity: 2, Ring: 1, Window: 1, Shape: sessions.Numbered,
		MaxOp: 4, MaxRegister: 1, MaxRequest: 1,
	},
	"slots": {
		N: 2, Clients: 2, Capacity: 2, Ring: 1, Window: 1, Shape: sessions.Numbered,
		MaxOp: 3, MaxRegister: 1, MaxRequest: 1, MaxRestart: 1, Logouts: true,
	},
	"restart": {
		N: 2, Clients: 2, Capacity: 1, Ring: 1, Window: 1, Shape: sessions.Numbered,
		MaxOp: 4, MaxRegister: 1, MaxRequest: 1, MaxRestart: 1,
	},
	"ring": {
		N: 2, Clients: 1, Capacity: 1, Ring: 2, Window: 2, Shape: sessions.Numbered,
		MaxOp: 4, MaxRegister: 1, MaxRequest: 2, MaxRestart: 1,
	},
	"window": {
		N: 2, Clients: 1, Capacity: 1, Ring: 2, Window: 2, Shape: sessions.Numbered,
		MaxOp: 5, MaxRegister: 2, MaxRequest: 3,
	},
	"misuse": {
		N: 2, Clients: 1, Capacity: 1, Ring: 1, Window: 1, Shape: sessions.Numbered,
		MaxOp: 5, MaxRegister: 1, MaxRequest: 2, Misuse: true,
	},
	"owner": {
		N: 2, Clients: 1, Capacity: 1, Ring: 1, Window: 1, Shape: sessions.Numbered,
		MaxOp: 4, MaxRegister: 2, MaxRequest: 1, Logouts: true, Intruders: true,
	},
	"resize": {
		N: 2, Clients: 2, Capacity: 2, Ring: 1, Window: 1, Shape: sessions.Numbered,
		MaxOp: 4, MaxRegister: 1, MaxRequest: 1, MaxCapacity: 1,
	},
	"resize-restart": {
		N: 2, Clients: 2, Capacity: 1, Ring: 1, Window: 1, Shape: sessions.Numbered,
		MaxOp: 3, MaxRegister: 1, MaxRequest: 1, MaxCapacity: 2, MaxRestart: 1,
	},
	"transfer": {
		N: 2, Clients: 2, Capacity: 2, Ring: 1, Window: 1, Shape: sessions.Numbered,
		MaxOp: 3, MaxRegister: 1, MaxRequest: 1, MaxRestart: 1, Logouts: true, Transfers: true,
	},
	"mixed": {
		N: 1, Clients: 2, Capacity: 2, Ring: 2, Window: 2, Shape: sessions.Mixed,
		MaxOp: 3, MaxRegister: 2, MaxRequest: 2,
	},
	"upstream": {
		N: 2, Clients: 1, Capacity: 1, Ring: 1, Window: 1, Shape: sessions.Upstream,
		MaxOp: 4, MaxRegister: 2, MaxRequest: 2, Logouts: true,
	},
}

// small is a bound whose graph is walked state by state.
var small = config{
	N: 2, Clients: 1, Capacity: 1, Ring: 1, Window: 1, Shape: sessions.Numbered,
	MaxOp: 3, MaxRegister: 2, MaxRequest: 1, MaxRestart: 1, Logouts: true,
}

// eviction and foreign are small bounds for what small leaves out.
var (
	eviction = config{
		N: 1, Clients: 2, Capacity: 1, Ring: 1, Window: 1, Shape: sessions.Numbered,
		MaxOp: 3, MaxRegister: 2, MaxRequest: 1,
	}
	foreign = config{
		N: 1, Clients: 1, Capacity: 1, Ring: 1, Window: 1, Shape: sessions.Numbered,
		MaxOp: 4, MaxRegister: 2, MaxRequest: 1, Misuse: true,
	}
)

func at(bound string, bugs ...sessions.Bug) config {
	c := bounds[bound]
	c.Bugs = bugs
	return c
}

func TestCleanBoundsHaveTheStatesThatTLCFinds(t *testing.T) {
	t.Parallel()
	for bound, want := range map[string]struct{ distinct, transitions, depth int }{
		"order":    {85286, 375252, 24},
		"slots":    {36644, 143080, 21},
		"restart":  {128800, 506754, 25},
		"ring":     {13865, 47659, 22},
		"misuse":   {84137, 407091, 24},
		"resize":   {38748, 150772, 22},
		"transfer": {36644, 152264, 21},
		"upstream": {20769, 53533, 23},
	} {
		t.Run("sessions-"+bound, func(t *testing.T) {
			t.Parallel()
			m := sessions.Model(at(bound))
			if bound == "upstream" {
				m.Always = slices.DeleteFunc(m.Always, func(p explore.Property[state]) bool {
					return p.Name == "OnlyEviction"
				})
			}
			result := modeltest.Clean(t, m, want.distinct, want.depth)
			assert.Equal(t, want.transitions, result.Transitions)
		})
	}
}

// Each mutant is caught by the property of its comment, in as many states as TLC needs.
func TestEachMutantOfTheSessionsIsCaught(t *testing.T) {
	t.Parallel()
	caught := map[sessions.Bug]bool{}
	for _, tc := range []struct {
		bug      sessions.Bug
		bound    string
		property string
		states   int
	}{
		{"dedup_only_in_memory", "", "AtMostOnce", 12},
		{"table_not_in_checkpoint", "", "OverTrue", 8},
		{"snapshot_loses_slots", "slots", "TablesEqual", 13},
		{"snapshot_loses_ring", "ring", "TablesEqual", 13},
		{"eviction_order_by_local_time", "order", "TablesEqual", 13},
		{"capacity_of_own_config", "order", "TablesEqual", 13},
		{"session_from_counter_not_op", "evict", "DeadStaysDead", 13},
		{"old_register_accepted", "", "OnlyEviction", 8},
		{"register_not_idempotent", "", "OnlyEviction", 7},
		{"logout_replayed", "", "OnlyEviction", 12},
		{"request_of_old_session_executes", "", "RefusedNever", 12},
		{"request_without_session_executes", "evict", "DeadStaysDead", 11},
		{"duplicate_in_pipeline", "", "AtMostOnce", 10},
		{"duplicate_in_pipeline", "misuse", "NumberOnce", 10},
		{"ring_too_small_reexecutes", "", "AtMostOnce", 14},
		{"gaps_allowed", "window", "GoneIsForeign", 9},
		{"gone_is_success", "misuse", "PositiveExecuted", 13},
		{"window_counts_open", "window", "GoneIsForeign", 15},
		{"reply_cached_before_commit", "", "PositiveExecuted", 7},
		{"preflight_on_stale_primary", "", "OverTrue", 6},
		{"refusal_while_in_flight", "", "RefusedNever", 9},
		{"over_is_refusal", "evict", "RefusedNever", 12},
		{"birth_ignored", "evict", "RefusedNever", 15},
		{"checksum_ignored", "misuse", "ReplyRight", 9},
		{"reply_without_checksum", "misuse", "PositiveExecuted", 10},
		{"reply_matched_by_number", "", "PositiveExecuted", 19},
		{"client_skips_number", "", "NoStuck", 7},
		{"dead_session_unanswered", "evict", "NoStuck", 9},
		{"owner_in_preflight_only", "owner", "OwnerOnly", 7},
		{"session_told_to_anyone", "owner", "OwnerOnly", 5},
		{"capacity_not_in_checkpoint", "resize-restart", "CapacityAgreed", 6},
		{"transfer_packs_slots", "transfer", "TablesEqual", 13},
		{"numbers_start_again", "upstream", "PositiveExecuted", 14},
		{"mixed_table_refuses_gaps", "mixed", "NoStuck", 9},
		{"shape_of_whole_table", "mixed", "NumberedHasNoGap", 12},
	} {
		caught[tc.bug] = true
		t.Run(string(tc.bug)+" breaks "+tc.property, func(t *testing.T) {
			t.Parallel()
			modeltest.Caught(t, sessions.Model(at(tc.bound, tc.bug)), tc.property, tc.states)
		})
	}
	assert.Len(t, caught, len(sessions.Bugs()))
}

// Gaps and "gone is success" together lie to an honest client: that is why numbers have
// no gaps, or "gone" says nothing.
func TestGapsWithGoneAsSuccessLie(t *testing.T) {
	t.Parallel()
	m := sessions.Model(at("window", "gaps_allowed", "gone_is_success"))
	modeltest.Caught(t, m, "PositiveExecuted", 10)
}

// What Apache Iggy's clients do without: a number in Register, and requests without gaps.
func TestUpstreamsShapeHasAWeakerGuarantee(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		change   func(c *config)
		property string
		states   int
	}{
		"a late Register ends the session in use": {
			change: func(*config) {}, property: "OnlyEviction", states: 7,
		},
		"a request that its successor overtakes is gone": {
			change: func(c *config) {
				c.Ring, c.Window, c.MaxRegister, c.Logouts = 2, 2, 1, false
			},
			property: "GoneIsForeign", states: 9,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := at("upstream")
			tc.change(&c)
			modeltest.Caught(t, sessions.Model(c), tc.property, tc.states)
		})
	}
}

// An operator makes the table smaller: the newest row stays and moves to the first slot.
func TestResizeKeepsTheNewestRows(t *testing.T) {
	t.Parallel()
	m := sessions.Model(at("resize"))
	s := modeltest.Walk(t, m, "Register(1)", "Register(2)", "ProposeCapacity(1)",
		"CommitMessage(RegisterMessage(1,1,1))", "CommitMessage(RegisterMessage(2,1,1))",
		"CommitMessage(ResizeMessage(1))", "Execute(0,0)", "Execute(0,0)", "Execute(0,0)")
	assert.Equal(t, uint8(1), s.Table[0].Slots)
	assert.Equal(t, uint8(2), s.Table[0].Rows[0].Client)
	assert.Contains(t, string(m.Canonical(nil, s)), `"ended":{[1:1,2:1,3:3,4:"evicted"]}`)
}

// TigerBeetle's commit 1955acc45: a client's session has ended, nobody tells it, and it
// waits for ever.
func TestADeadSessionWithoutAnswerIsAStory(t *testing.T) {
	t.Parallel()
	m := sessions.Model(at("evict", "dead_session_unanswered"))
	m.Always = modeltest.Pick(t, m, "NoStuck")
	v := modeltest.Check(t, m).Violation
	require.NotNil(t, v)
	var names []string
	for _, step := range v.Path[1:] {
		names = append(names, step.Action.Name())
	}
	assert.ElementsMatch(t, []string{
		"Register", "Register", "CommitMessage", "CommitMessage", "Execute", "TakeSession",
		"Execute", "SendRequest",
	}, names)
	assert.Contains(t, v.Reason, "waits forever")
}

func TestEveryStepHasItsCallAndItsLabel(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]config{
		"one client": small,
		"another capacity at each replica": {
			N: 2, Clients: 2, Capacity: 1, Ring: 1, Window: 1, Shape: sessions.Numbered,
			MaxOp: 3, MaxRegister: 1, MaxRequest: 1, MaxCapacity: 1, Bugs: []sessions.Bug{
				"capacity_of_own_config", "eviction_order_by_local_time",
			},
		},
		"misuse": foreign,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			taken := modeltest.Labels(t, sessions.Model(c), sessions.ActionCalls(c))
			assert.Greater(t, taken["Execute"], 10)
		})
	}
	assert.Contains(t, sessions.ActionCalls(small), scaffold.ActionCall{
		Operator: "TakeAnswer_1_0_1_RequestMessage_1_2_1_1",
		Call:     "TakeAnswer(1,0,1,RequestMessage(1,2,1,1))",
		Label:    "TakeAnswer(1,0,1,RequestMessage(1,2,1,1))",
	})
	assert.Contains(t, sessions.ActionCalls(small), scaffold.ActionCall{
		Operator: "CheckpointTable_", Call: "CheckpointTable", Label: "CheckpointTable",
	})
}

func TestEveryActionIsTaken(t *testing.T) {
	t.Parallel()
	taken := map[string]int{}
	for _, c := range []config{small, eviction, foreign, at("owner"), at("transfer"), at("resize")} {
		for name, n := range modeltest.Check(t, sessions.Model(c)).Actions {
			taken[name] += n
		}
	}
	modeltest.AllTaken(t, taken, sessions.ActionKinds())
}

func TestKeyAndCanonicalTextTellTheSameStatesApart(t *testing.T) {
	t.Parallel()
	c := small
	c.Bugs = []sessions.Bug{"capacity_of_own_config", "logout_replayed"}
	m := sessions.Model(c)
	assert.Greater(t, modeltest.Texts(t, m), 1000)
}

func TestCanonicalTextIsThatOfAppendixB(t *testing.T) {
	t.Parallel()
	m := sessions.Model(small)
	s := modeltest.Walk(t, m, "Register(1)", "CommitMessage(RegisterMessage(1,1,1))", "Execute(0,0)",
		"CheckpointTable", "TakeSession(1,0,FALSE)", "SendRequest(1)",
		"CommitMessage(RequestMessage(1,1,1,1))", "Execute(0,0)",
		"TakeAnswer(1,0,1,RequestMessage(1,1,1,1))")
	request := `["client":1,"kind":"request","number":1,"payload":1,"session":1]`
	register := `["client":1,"kind":"register","registration":1,"user":1]`
	assert.Equal(t, `["checkpoint":["op":1,"table":[1:["born":1,"bound_watermark":0,"client":1,`+
		`"newest":1,"owner":1,"registration":1,"replies":[],"session":1,"watermark":0]]],`+
		`"client":[1:["born":1,"number":1,"open":{},"payload":1,"phase":"on","registration":1,`+
		`"session":1]],"commit_min":[0:2,1:0],"confirmed":{[1:1,2:1,3:2]},"ended":{},`+
		`"executed":{2},"log":[1:`+register+`,2:`+request+`],"refused":{},"restarts":0,`+
		`"sent":{`+register+`,`+request+`},"table":[0:[1:["born":1,"bound_watermark":0,`+
		`"client":1,"newest":2,"owner":1,"registration":1,"replies":[1:["number":1,"op":2,"payload":1,`+
		`"session":1]],"session":1,"watermark":1]],1:[1:["client":0]]]]`,
		string(m.Canonical(nil, s)))
	lines := strings.Join(m.Format(s), "\n")
	assert.Contains(t, lines, "r0 = commit_min=2 1 slots 1:[client 1 owner 1 session 1 "+
		"registration 1 born 1 watermark 0/1 newest 2 replies {1.1=payload 1 at op 2}]")
	assert.Contains(t, lines, "r1 = commit_min=0 1 empty slots")
	assert.Contains(t, lines, "client 1 = on session=1 born=1 registration=1 number=1 payload=1")
}

func TestConfigSaysWhatIsWrong(t *testing.T) {
	t.Parallel()
	modeltest.Refuses(t, small, sessions.Model, sessions.ActionCalls, map[string]func(*config){
		"N is 0, expected 1 to 3":      func(c *config) { c.N = 0 },
		"Window is 2, expected 1 to 1": func(c *config) { c.Window = 2 },
		"MaxOp is 7, expected 0 to 6":  func(c *config) { c.MaxOp = 7 },
		`unknown bug "typo", expected one of [dedup_only_`: func(c *config) {
			c.Bugs = []sessions.Bug{"typo"}
		},
		"Shape is 0, expected 1 to 3": func(c *config) { c.Shape = 0 },
		"could send 204 different messages at these bounds, expected at most 128": func(c *config) {
			c.Clients, c.MaxOp, c.MaxRequest = 3, 6, 4
		},
	})
	assert.Equal(t, "ActionKind(99)", sessions.ActionKind(99).String())
	_, err := sessions.ParseShape("ring")
	assert.EqualError(t, err, `shape "ring": expected "numbered", "upstream" or "mixed"`)
}
