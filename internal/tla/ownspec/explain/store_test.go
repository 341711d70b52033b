package explain_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/tla/ownspec/explain"
	"github.com/viewstamp/viewstamp/internal/tla/term"
)

func storeRun() explain.Run {
	return runOf(`[disk |-> [d1 |-> 0, d2 |-> 0, d3 |-> 0], worn |-> [d1 |-> 0, d2 |-> 0, d3 |-> 0],
		writer |-> [w1 |-> 0, w2 |-> 0], auditor |-> [rounds |-> 0], history |-> [last |-> 0],
		log |-> <<>>, net |-> {}]`,
		`writer.w1 = 1; log = <<[by |-> "w1"]>>`,
		`writer.w2 = 2; log = <<[by |-> "w1"], [by |-> "w2"]>>`,
		`net = {[by |-> "w2", n |-> -1]}`, "auditor.rounds = 1; history.last = 1",
		"disk.d1 = -1; history.last = 0", "worn.d2 = 1", "worn.d3 = 1")
}

func TestEachKindOfProcessHasItsLanesAndEachStepItsNames(t *testing.T) {
	t.Parallel()
	run := storeRun()
	run.Actions[7] = `Drop("d3")`
	e := explain.Explain(start(t, "store"), run)
	assert.Equal(t, []string{"d1", "d2", "d3", "w1", "w2", "auditor"}, e.Processes)
	assert.Equal(t, []string{
		"w1 Send", "w2 Send", "w2 Confirm", "auditor Audit", "d1 Keep <4", "d2 Wear", "d3 Wear",
	}, picture(e), "Confirm reads only its own item of the log")
	assert.Contains(t, e.Text(), `7  Age("d2") > Wear("d2")  (Store.tla:16)`)
	assert.Contains(t, e.Text(), `8  Drop("d3") > Wear("d3")`, "TLC's name stays")
	var page strings.Builder
	require.NoError(t, e.WritePage(&page, explain.Page{}))
	assert.Contains(t, page.String(), `{"name":"writer","heads":["w1","w2"]}`)
}

func TestAnActionOfAnInstanceNamesItsStep(t *testing.T) {
	t.Parallel()
	run := runOf("[a |-> <<FALSE, FALSE>>, b |-> <<FALSE, FALSE>>]", "b = <<TRUE, FALSE>>")
	assert.Contains(t, explain.Explain(start(t, "instances"), run).Text(), "2  R!Open(1)  (Gate")
}

func TestAHistoryActionDoesNotTakeTheNameOfAStep(t *testing.T) {
	t.Parallel()
	run := runOf("[up |-> <<TRUE, TRUE>>, log |-> <<0, 0>>, steps |-> 0, seen |-> {}]",
		"log = <<1, 0>>; steps = 1; seen = {<<0, 0>>}")
	assert.Contains(t, explain.Explain(start(t, "history"), run).Text(), "2  Write(1)  (Told")
}

func TestAFalseFormulaHasItsEvidence(t *testing.T) {
	t.Parallel()
	spec, run := start(t, "store"), storeRun()
	for property, lines := range map[string][]string{
		"NetOK": {
			`not in its set: a member of net = [by |-> "w2", n |-> -1]`,
			"not in its set: that member.n = -1",
		},
		"DiskOK": {`not in its set: disk["d1"] = -1`},
		"LogOK":  {`not in its set: log[2] = [by |-> "w2"]`},
		"Level": {
			`with e = "d3"`, "Below(e) = TRUE",
			`true in Below (Store.tla:27): \E e \in Disk : disk[e] < disk[d]`, `  with d = "d3", e = "d1"`,
		},
		"Either":  {`| Either == \/ /\ net = {}`, `|              /\ log = <<>>`},
		"Shallow": {"sum = 0", "with n = 0, sum = -1"},
		"Still":   {"with v = [d1 |-> 0, d2 |-> 1, d3 |-> 0]", "v' = [d1 |-> 0, d2 |-> 1, d3 |-> 1]"},
	} {
		run.Property = property
		assert.Contains(t, explain.Explain(spec, run).Text(), strings.Join(lines, "\n        "))
	}
}

func TestALongChangeIsWhole(t *testing.T) {
	t.Parallel()
	change := `x = "` + strings.Repeat("long ", 200) + `"`
	assert.Contains(t, explain.Explain(nil, runOf("[x |-> 0]", change)).Text(), change)
}

func TestTheLastStepsOfALargeRunHaveArrowsAndANoteSaysWhereTheyEnd(t *testing.T) {
	t.Parallel()
	var steps []string
	for range 8 {
		steps = append(steps, `inbox.c = <<[by |-> "a"]>>`, "inbox.c = <<>>")
	}
	large := fmt.Sprintf(`bag |-> ([to |-> "a", load |-> %q] :> 0)`, strings.Repeat("x", 2_000_000))
	first := strings.Replace(nets, "bag |-> <<>>", large, 1)
	e := explain.Explain(start(t, "nets"), runOf(first, steps...))
	assert.Equal(t, "c Pop <16", picture(e)[15])
	assert.Equal(t, "c Pop", picture(e)[1])
	assert.Regexp(t, `the steps up to \d+ have no arrows`, e.Notes)
}

func TestWhatAnAliasAddsStandsBesideTheVariables(t *testing.T) {
	t.Parallel()
	run := runOf("[x |-> 0, y |-> 0, z |-> 0]", "x = 1; y = 1; z = 1")
	run.Aliases = []*term.Term{
		term.Parse("[x |-> 0, y |-> 0, sum |-> 0]"), term.Parse("[x |-> 1, y |-> 10, sum |-> 3]"),
	}
	assert.ElementsMatch(t, []string{"sum = 3", "x = 1", "y = 1", "y (alias) = 10", "z = 1"},
		explain.Explain(nil, run).Steps[1].Changes)
}

func TestACoordinatorWithAnEntryForEachParticipantHasItsOwnLane(t *testing.T) {
	t.Parallel()
	run := runOf("[vote |-> <<0, 0>>, boss |-> [asked |-> <<0, 0>>, done |-> FALSE]]",
		"boss.asked = <<1, 0>>", "vote = <<1, 0>>", "boss.done = TRUE")
	assert.Equal(t, []string{"boss Next", "1 Next", "boss Next"}, picture(explain.Explain(nil, run)))
}

func TestALongRunWhoseStatesCarryLogsHasAllItsArrows(t *testing.T) {
	t.Parallel()
	steps := slices.Repeat([]string{`inbox.c = <<[by |-> "a"]>>`, "inbox.c = <<>>"}, 45)
	log := strings.Repeat(fmt.Sprintf("[command |-> %q], ", strings.Repeat("x", 1000)), 60)
	first := strings.Replace(nets, "bag |-> <<>>",
		`bag |-> ([to |-> "a", log |-> <<`+log+`0>>] :> 0)`, 1)
	e := explain.Explain(start(t, "nets"), runOf(first, steps...))
	assert.Equal(t, "c Pop <2", picture(e)[1])
	assert.Empty(t, e.Notes)
}

func TestChannelsDoNotTakeTheLanesOfTheirProcesses(t *testing.T) {
	t.Parallel()
	pairs := func(format, first, second string, counts ...any) string {
		return fmt.Sprintf("("+fmt.Sprintf(format, first, second)+" :> %d @@ "+
			fmt.Sprintf(format, second, first)+" :> %d)", counts...)
	}
	for _, format := range []string{"<<%s, %s>>", "[from |-> %s, to |-> %s]"} {
		run := runOf("[up |-> (a :> 0 @@ b :> 0), sent |-> "+pairs(format, "a", "b", 0, 0)+"]",
			"sent = "+pairs(format, "a", "b", 1, 0), "sent = "+pairs(format, "a", "b", 1, 1),
			"up = (a :> 1 @@ b :> 0)")
		assert.Equal(t, []string{"a", "b"}, explain.Explain(nil, run).Processes, format)
	}

	const named = `(<<"client", 1>> :> %d @@ <<"client", 2>> :> %d)`
	run := runOf("[key |-> (a :> 0 @@ b :> 0), at |-> "+fmt.Sprintf(named, 0, 0)+"]",
		"at = "+fmt.Sprintf(named, 1, 0), "at = "+fmt.Sprintf(named, 1, 1), "key = (a :> 1 @@ b :> 0)")
	assert.Contains(t, explain.Explain(nil, run).Processes, `<<"client", 1>>`, "it is no channel")

	run = runOf("[sent |-> "+pairs("<<%s, %s>>", "1", "2", 0, 0)+"]",
		"sent = "+pairs("<<%s, %s>>", "1", "2", 0, 1))
	assert.Equal(t, []string{"2 Send"}, picture(explain.Explain(start(t, "links"), run)),
		"the processes have no variable of their own")
}

func TestTheNodesOfAGridKeepTheirLanesBesideAnotherFunction(t *testing.T) {
	t.Parallel()
	grid := func(a, b int) string {
		return fmt.Sprintf("(<<1, 1>> :> %d @@ <<1, 2>> :> %d @@ <<2, 1>> :> 0 @@ <<2, 2>> :> 0)", a, b)
	}
	run := runOf("[node |-> "+grid(0, 0)+", store |-> (k1 :> 0 @@ k2 :> 0)]", "node = "+grid(1, 0),
		"node = "+grid(1, 1)+"; store = (k1 :> 1 @@ k2 :> 0)")
	assert.Equal(t, []string{"<<1, 1>>", "<<1, 2>>", "<<2, 1>>", "<<2, 2>>"},
		explain.Explain(nil, run).Processes)
}
