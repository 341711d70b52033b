package reads_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/viewstamp/viewstamp/internal/models/modeltest"
	"github.com/viewstamp/viewstamp/internal/models/reads"
	"github.com/viewstamp/viewstamp/internal/models/scaffold"
)

type config = reads.Config

// The bounds of the cfgs reads-*, by what is behind the hyphen.
var bounds = map[string]config{
	"":            {N: 3, MaxOp: 1, MaxView: 1, MaxRead: 1},
	"local":       {N: 3, MaxOp: 1, MaxView: 1, MaxRead: 1, Local: true},
	"asking":      {N: 3, MaxOp: 1, MaxView: 1, MaxRead: 1, Asking: true},
	"two":         {N: 3, MaxOp: 1, MaxView: 1, MaxRead: 2},
	"ops":         {N: 3, MaxOp: 2, MaxView: 1, MaxRead: 1},
	"views":       {N: 3, MaxOp: 1, MaxView: 2, MaxRead: 1},
	"clock":       {N: 3, MaxOp: 1, MaxView: 1, MaxRead: 1, MaxTick: 1},
	"four":        {N: 4, MaxOp: 1, MaxView: 1, MaxRead: 1},
	"five":        {N: 5, MaxOp: 1, MaxView: 1, MaxRead: 1},
	"poll":        {N: 3, MaxOp: 1, MaxView: 1, MaxRead: 1, Asking: true, Polls: true},
	"poll-shared": {N: 3, MaxOp: 1, MaxView: 1, MaxRead: 2, Polls: true},
	// Not those of a cfg: two reads, one of which may be local.
	"two local": {N: 3, MaxOp: 1, MaxView: 1, MaxRead: 2, Local: true},
	// A bound whose graph is walked state by state.
	"small": {
		N: 3, MaxOp: 1, MaxView: 1, MaxRead: 1, MaxTick: 1, Local: true, Asking: true, Polls: true,
	},
}

func at(bound string, bugs ...reads.Bug) config {
	c := bounds[bound]
	c.Bugs = bugs
	return c
}

func TestCleanBoundsHaveTheStatesThatTLCFinds(t *testing.T) {
	t.Parallel()
	for bound, want := range map[string]struct{ distinct, transitions, depth int }{
		"":       {7689, 29261, 19},
		"local":  {9078, 35855, 19},
		"asking": {20890, 83596, 19},
		"two":    {66858, 306885, 22},
		"views":  {72562, 333836, 24},
		"clock":  {61512, 326356, 22},
		"four":   {99272, 525601, 25},
	} {
		t.Run("reads-"+bound, func(t *testing.T) {
			t.Parallel()
			result := modeltest.Clean(t, reads.Model(at(bound)), want.distinct, want.depth)
			assert.Equal(t, want.transitions, result.Transitions)
		})
	}
}

// Each mutant is caught by the property of its comment, in as many states as TLC needs.
func TestEachMutantIsCaught(t *testing.T) {
	t.Parallel()
	caught := map[reads.Bug]bool{}
	for _, tc := range []struct {
		bug      reads.Bug
		bound    string
		property string
		states   int
	}{
		{"read_without_round", "", "ReadFresh", 11},
		{"read_without_round", "two", "ReadOrder", 13},
		{"round_before_arrival", "two", "ReadFresh", 13},
		{"prepare_ok_confirms", "", "ReadFresh", 11},
		{"confirm_any_view", "", "ReadFresh", 12},
		{"confirm_by_log_view", "four", "ReadFresh", 13},
		{"primary_counts_twice", "", "ReadFresh", 11},
		{"primary_counts_twice", "four", "ReadFresh", 12},
		{"primary_counts_twice", "five", "ReadFresh", 14},
		{"lease_by_clock", "clock", "ReadFresh", 13},
		{"inherited_not_committed", "", "ReadFresh", 11},
		{"answer_before_execute", "", "ReadFresh", 11},
		{"read_prepared", "", "ReadReal", 5},
		{"read_prepared", "local", "SerializablePrefix", 3},
		{"local_read_labelled_linearizable", "local", "ReadFresh", 6},
		{"local_read_labelled_linearizable", "two local", "ReadOrder", 7},
		{"index_without_round", "asking", "ReadFresh", 11},
		{"own_commit_is_index", "asking", "ReadFresh", 7},
		{"answer_before_reached", "asking", "ReadFresh", 9},
		{"commit_own_view_first", "", "NoStall", 8},
		{"newest_round_only", "two", "NoStall", 3},
		{"round_before_arrival", "poll-shared", "ReadFresh", 13},
		{"range_not_reached", "poll", "ReadFresh", 9},
		{"range_from_log", "poll", "ReadReal", 14},
		{"range_exceeded", "poll", "RangeExact", 10},
	} {
		caught[tc.bug] = true
		name := string(tc.bug) + " breaks " + tc.property + " at reads-" + tc.bound
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			modeltest.Caught(t, reads.Model(at(tc.bound, tc.bug)), tc.property, tc.states)
		})
	}
	assert.Len(t, caught, len(reads.Bugs()))
}

// A replica that confirms the view of its log, though it has voted for the next, does no
// harm while any two replication quorums meet: an op of the next view needs one whose
// log is of that view. Of four replicas two and two need not.
func TestConfirmingByLogViewIsHarmlessWhereReplicationQuorumsMeet(t *testing.T) {
	t.Parallel()
	for _, bound := range []string{"", "views", "two"} {
		t.Run("reads-"+bound, func(t *testing.T) {
			t.Parallel()
			result := modeltest.Check(t, reads.Model(at(bound, "confirm_by_log_view")))
			assert.Nil(t, result.Violation)
			assert.True(t, result.Complete)
		})
	}
}

// The deposed primary's read is the story of R19: it is never answered with what the
// others have moved on from, and without a round it is.
func TestADeposedPrimaryAnswersOnlyWithoutARound(t *testing.T) {
	t.Parallel()
	steps := []string{
		"SendDoViewChange(1,1)", "SendDoViewChange(2,1)", "BecomePrimary(1)",
		"ReceiveStartView(2,1)", "ClientRequest(1)", "ReceivePrepare(2)", "PrimaryCommit(1)",
		"WalkExecute(1)", "ReceiveRead(0)",
	}
	clean := reads.Model(at(""))
	s := modeltest.Walk(t, clean, steps...)
	assert.Equal(t, reads.Waiting, s.Reads[0].Label)
	assert.Equal(t, uint8(1), s.Reads[0].Floor)
	for _, label := range modeltest.Enabled(clean, s) {
		assert.False(t, strings.HasPrefix(label, "ConfirmView"), "%s", label)
		assert.NotEqual(t, "AnswerRead(1)", label)
	}
	s = modeltest.Walk(t, clean, append(steps, "ReceiveStartView(0,1)")...)
	assert.Equal(t, reads.GivenUp, s.Reads[0].Label)

	mutant := reads.Model(at("", "read_without_round"))
	s = modeltest.Walk(t, mutant, append(steps, "AnswerRead(1)")...)
	assert.ErrorContains(t, modeltest.Pick(t, mutant, "ReadFresh")[0].Check(s),
		"read 1 shows the log up to op 0, but op 1 was acknowledged before it arrived")
}

// A new primary answers its first read after it has committed what it inherited, which
// needs no request of its own.
func TestANewPrimaryCommitsWhatItInheritedFirst(t *testing.T) {
	t.Parallel()
	m := reads.Model(at(""))
	steps := []string{
		"ClientRequest(0)", "ReceivePrepare(1)", "PrimaryCommit(0)", "WalkExecute(0)",
		"SendDoViewChange(1,1)", "SendDoViewChange(2,1)", "BecomePrimary(1)", "ReceiveRead(1)",
		"ConfirmView(2,1)",
	}
	s := modeltest.Walk(t, m, steps...)
	assert.Equal(t, uint8(1), s.Reads[0].Index)
	assert.NotContains(t, modeltest.Enabled(m, s), "AnswerRead(1)")
	s = modeltest.Walk(t, m, append(steps,
		"ReceiveStartView(2,1)", "PrimaryCommit(1)", "WalkExecute(1)",
		"AnswerRead(1)")...)
	assert.Equal(t, reads.Linearizable, s.Reads[0].Label)
	assert.Equal(t, uint8(1), s.Reads[0].Shown.Len)
}

// A backup that has been told the index answers when its own walk has come that far, though it
// has left the view since: what it has executed is committed, and as new as it was told.
func TestABackupWaitsForTheIndexThatItWasTold(t *testing.T) {
	t.Parallel()
	m := reads.Model(at("asking"))
	steps := []string{
		"ClientRequest(0)", "ReceivePrepare(1)", "PrimaryCommit(0)", "WalkExecute(0)",
		"AskIndex(1,0)", "ConfirmView(1,1)",
	}
	s := modeltest.Walk(t, m, steps...)
	assert.NotContains(t, modeltest.Enabled(m, s), "AnswerRead(1)",
		"the primary answers the asker alone")
	s = modeltest.Walk(t, m, append(steps, "AnswerIndex(1)", "SendDoViewChange(1,1)")...)
	assert.Equal(t, reads.Indexed, s.Reads[0].Label)
	assert.Contains(t, strings.Join(m.Format(s), "\n"), "read 1 = indexed at r1 view=0 index=1")
	assert.NotContains(t, modeltest.Enabled(m, s), "AnswerRead(1)")
	s = modeltest.Walk(t, m, append(steps, "AnswerIndex(1)", "ReceiveCommit(1,1)", "WalkExecute(1)",
		"SendDoViewChange(1,1)", "AnswerRead(1)")...)
	assert.Equal(t, reads.Linearizable, s.Reads[0].Label)
	assert.Equal(t, uint8(1), s.Reads[0].Shown.Len)
}

func TestARoundServesTheEarlierReadsAndNoLaterOne(t *testing.T) {
	t.Parallel()
	m := reads.Model(at("poll-shared"))
	s := modeltest.Walk(t, m, "ReceiveRead(0)", "ReceiveRead(0)", "ConfirmView(1,2)")
	assert.Subset(t, modeltest.Enabled(m, s), []string{"AnswerRead(1)", "AnswerRead(2)"})
	s = modeltest.Walk(t, m, "ReceiveRead(0)", "ReceiveRead(0)", "ConfirmView(1,1)")
	assert.NotContains(t, modeltest.Enabled(m, s), "AnswerRead(2)")
}

func TestABackupAnswersAPollOnlyIfItHasExecutedTheRange(t *testing.T) {
	t.Parallel()
	m := reads.Model(at("poll"))
	steps := []string{
		"ClientRequest(0)", "ReceivePrepare(1)", "PrimaryCommit(0)", "WalkExecute(0)",
		"AskIndex(1,0)", "ConfirmView(1,1)", "AnswerIndex(1)", "ReceiveCommit(1,1)",
	}
	s := modeltest.Walk(t, m, append(steps, "ReadRange(1)")...)
	assert.Equal(t, reads.GivenUp, s.Reads[0].Label)
	s = modeltest.Walk(t, m, append(steps, "WalkExecute(1)", "ReadRange(1)")...)
	assert.Contains(t, m.Format(s), "read 1 = polled index=1 shown=<0> floor=1 seen=0")
}

func TestEveryStepHasItsCallAndItsLabel(t *testing.T) {
	t.Parallel()
	m := reads.Model(at("small"))
	modeltest.AllTaken(t, modeltest.Labels(t, m, reads.ActionCalls(at("small"))), reads.ActionKinds())
	assert.Contains(t, reads.ActionCalls(at("small")), scaffold.ActionCall{
		Operator: "ConfirmView_2_1", Call: "1 <= Len(reads) /\\ ConfirmView(2,1)",
		Label: "ConfirmView(2,1)",
	})
	assert.Contains(t, reads.ActionCalls(at("small")), scaffold.ActionCall{
		Operator: "Tick_1", Call: "Tick(1)", Label: "Tick(1)",
	})
}

func TestKeyAndCanonicalTextTellTheSameStatesApart(t *testing.T) {
	t.Parallel()
	m := reads.Model(at("local"))
	assert.Equal(t, 9078, modeltest.Texts(t, m))
}

func TestCanonicalTextIsThatOfATLAValue(t *testing.T) {
	t.Parallel()
	m := reads.Model(at("two local"))
	s := modeltest.Walk(t, m, "ClientRequest(0)", "ReceivePrepare(1)", "PrimaryCommit(0)",
		"ReceiveRead(0)", "ConfirmView(1,1)", "ReadLocally(2)", "SendDoViewChange(1,1)")
	assert.Equal(t, `["acknowledged":0,"clock":[0:0,1:0,2:0],"commit_max":[0:1,1:0,2:0],`+
		`"commit_min":[0:0,1:0,2:0],"commits":[0:1,1:0],"committed":[1:0],"inherited":[0:0,1:0],`+
		`"log":[0:[1:0],1:[1:0],2:[]],"log_view":[0:0,1:0,2:0],`+
		`"prepare_oks":[0:[0:0,1:1,2:0],1:[0:0,1:0,2:0]],"prepares":[0:[1:0],1:[]],`+
		`"reads":[1:["asker":0,"at":0,"confirmed":{1},"floor":0,"index":1,"label":"waiting","seen":0,`+
		`"shown":[],"view":0],2:["asker":0,"at":0,"confirmed":{},"floor":0,"index":0,`+
		`"label":"serializable","seen":0,"shown":[],"view":0]],"started":{0},`+
		`"status":[0:"normal",1:"view_change",2:"normal"],"view":[0:0,1:1,2:0],`+
		`"votes":[0:{},1:{["commit":0,"log":[1:0],"log_view":0,"replica":1]}]]`,
		string(m.Canonical(nil, s)))
	lines := strings.Join(m.Format(s), "\n")
	assert.Contains(t, lines, "r0 = normal view=0 log_view=0 log=<0> commit=0/1")
	assert.Contains(t, lines, "read 1 = waiting at r0 view=0 index=1 confirmed={1} floor=0 seen=0")
	assert.Contains(t, lines, "read 2 = serializable shown=<>")
	assert.Contains(t, lines, "committed = <0>")
}

func TestConfigSaysWhatIsWrong(t *testing.T) {
	t.Parallel()
	modeltest.Refuses(t, at("small"), reads.Model, reads.ActionCalls, map[string]func(*config){
		"N is 0, expected 1 to 6":               func(c *config) { c.N = 0 },
		"MaxView is 4, expected 0 to 3":         func(c *config) { c.MaxView = 4 },
		"MaxRead is 4, expected 0 to 3":         func(c *config) { c.MaxRead = 4 },
		`unknown bug "typo", expected one of [`: func(c *config) { c.Bugs = []reads.Bug{"typo"} },
	})
	assert.Equal(t, "ActionKind(99)", reads.ActionKind(99).String())
}
