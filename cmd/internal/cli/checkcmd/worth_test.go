package checkcmd_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
)

func TestOnlyATrustedViolationOfItsPropertyMeetsAnExpectation(t *testing.T) {
	t.Parallel()
	expectReports(t, map[string]report{
		"lift --cfg met":              {cli.StatusPassed, "as expected, Low is violated", "TLC: Low"},
		"lift --cfg met --simulate":   {cli.StatusPassed, "as expected, Low is violated", ""},
		"lift --cfg met --set Top=1":  {cli.StatusFailed, "no violation, expected a violation of", ""},
		"lift --cfg met --mutants":    {cli.StatusPassed, "--mutants skips cfg met", "guards"},
		"lift --cfg action-property":  {cli.StatusPassed, "Rises is violated", ""},
		"lift --cfg second-property":  {cli.StatusPassed, "expected, Settles is violated", ""},
		"lift --cfg other-property":   {cli.StatusFailed, "Returns holds", ""},
		"lift --cfg other-invariant":  {cli.StatusFailed, "state 2, expected a violation of Low", ""},
		"lift --cfg evaluation-error": {cli.StatusFailed, "expected a violation of Named", ""},
		"lift --cfg false-loop":       {cli.StatusUndecided, "may be false", ""},
		"turns":                       {cli.StatusUndecided, "a SYMMETRY can make", ""},
		"lift --cfg misspelt-bound":   {cli.StatusUndecided, "Reac", ""},
	})
}

func TestACfgMayExpectAnyViolation(t *testing.T) {
	t.Parallel()
	expectReports(t, map[string]report{
		"tank":                         {cli.StatusFailed, "as expected, Safe is violated", ""},
		"tank --cfg small":             {cli.StatusPassed, "as expected, Safe is violated", "note:"},
		"tank --cfg small --set Top=3": {cli.StatusFailed, "no violation, expected a violation", ""},
		"tank --cfg undefined":         {cli.StatusFailed, "expected a violation", "as expected"},
		"tank --cfg prose":             {cli.StatusPassed, "prose.cfg:1: this comment has no effect", ""},
	})
}

func TestASlipThatDisablesAnActionIsUndecided(t *testing.T) {
	t.Parallel()
	status, text := checkSpec(t, "slips --cfg Slips_wrong")
	assert.Equal(t, cli.StatusUndecided, status, text)
	for _, want := range []string{
		"Twice: never taken, and floor is assigned at Slips.tla:10, and is UNCHANGED at Slips.tla:11",
		"InHelper: never taken, and floor is assigned at Slips.tla:13",
		"Unprimed: never taken, and its formula at Slips.tla:12 gives no value to floor'",
		"at Cabin.tla:4 gives no value to floor'", "at Slips.tla:17 gives no value to floor'",
	} {
		assert.Contains(t, text, want)
	}
	status, text = checkSpec(t, "slips --cfg Slips_right")
	assert.Equal(t, cli.StatusPassed, status, text)
}

func TestAClashIsASlipOnlyIfItsActionHasFailedThere(t *testing.T) {
	t.Parallel()
	const inline = "floor is assigned at Inline.tla:7, and is UNCHANGED at Inline.tla:7"
	const reset = "at is assigned at Late.tla:7, and is UNCHANGED at Late.tla:7"
	const late = "recorded --cfg Late --workers 1" // The cfg uses a register of TLCSet.
	const wrap = "laps is assigned at Laps.tla:8, and is UNCHANGED at Laps.tla:8"
	for line, want := range map[string]report{
		"recorded --cfg Recorded": {
			cli.StatusPassed, "at Recorded.tla:5, and is UNCHANGED at Lamp.tla:7", "remove",
		},
		"bounded":                            {cli.StatusPassed, "at Epochs.tla:7", "remove"},
		"recorded --cfg Inline":              {cli.StatusUndecided, inline + "; remove", "not known"},
		"recorded --cfg Inline --set From=3": {cli.StatusPassed, inline, "remove"},

		// The guard follows the clash, which holds in the first state unless To is set.
		late:                              {cli.StatusUndecided, reset + "; remove", "not known"},
		late + " --set ReadsNext=TRUE":    {cli.StatusUndecided, reset + "; remove", "not known"},
		late + " --set Last=9":            {cli.StatusPassed, reset, "remove"},
		late + " --set Last=9 --set To=7": {cli.StatusUndecided, reset + "; remove", "not known"},

		// Each of these graphs has 10,501 states, and the guard of Wrap holds at most in the last one.
		"deep --cfg Laps":                    {cli.StatusUndecided, wrap + "; remove", "not known"},
		"deep --cfg Laps --set WrapAt=20000": {cli.StatusPassed, wrap, "remove"},
		"deep --cfg Laps --set Lap=0":        {cli.StatusPassed, wrap, "remove"},

		// Without its view or its constraint, this graph is infinite.
		"deep --cfg Laps_view":                 {cli.StatusUndecided, wrap + "; remove", "not known"},
		"deep --cfg Laps_level":                {cli.StatusUndecided, wrap + "; remove", "not known"},
		"deep --cfg Laps_level --set WrapAt=9": {cli.StatusPassed, wrap, "remove"},
	} {
		t.Run(line, func(t *testing.T) {
			t.Parallel()
			status, text := checkSpec(t, line)
			assert.Equal(t, want.status, status, text)
			assert.Contains(t, text, want.has)
			assert.NotContains(t, text, want.lacks)
		})
	}
}

func TestTheAdviceForASlipCuresTheSpecOfALog(t *testing.T) {
	t.Parallel()
	status, text := checkSpec(t, "meter")
	assert.Equal(t, cli.StatusUndecided, status, text)
	assert.Contains(t, text, "test the log's event first")
	status, text = checkSpec(t, "meter --set TestsEventFirst=TRUE")
	assert.Equal(t, cli.StatusPassed, status, text)
}

func TestMutantsSayWhatAPassIsWorth(t *testing.T) {
	t.Parallel()
	expectReports(t, map[string]report{
		"ledger --mutants": {cli.StatusPassed, "types:\n             Mail (Ledger.tla:17)", ""},
		"elect --mutants":  {cli.StatusPassed, "16 states instead of 12", "caught"},
		"lease --mutants":  {cli.StatusPassed, `Returned (Lease.tla:12): role[n] = "held"`, "Known"},

		"elect --mutants --guards Elect.tla:7": {cli.StatusPassed, "Vote (Elect.tla:7)", "Win (Elect"},
		"elect --mutants --guards Win,Wim":     {cli.StatusUsage, "--guards Wim:", "Vote (Elect"},

		"elect --mutants --simulate": {cli.StatusUsage, "without --simulate", ""},
		"elect --mutants --set Candidates=c1,c2 --json": {
			cli.StatusPassed, `"class":"caught","property":"OneLeader","states":7`, "unnoticed",
		},
	})
}

func TestCommonStarvationGetsItsReason(t *testing.T) {
	t.Parallel()
	expectReports(t, map[string]report{
		"desk":  {cli.StatusFailed, `is false: u \notin banned; u is "bob"`, ""},
		"sweep": {cli.StatusFailed, `Clean with r = "attic"  (Sweep.tla:5; possible`, "no lanes"},
		"latch": {cli.StatusFailed, "reaches this IF only where held is TRUE", "blocked"},
		"pool":  {cli.StatusFailed, `state[w] = "wedged"`, ""},
		"shop":  {cli.StatusFailed, "this step:\n                     Send: false", ""},
	})
}

func TestAFailurePrintsItsHeadlineOnce(t *testing.T) {
	t.Parallel()
	for _, line := range []string{"desk", "lock --cfg Safety"} {
		_, text := checkSpec(t, line)
		assert.Equal(t, 1, strings.Count(text, "Served is violated")+
			strings.Count(text, "Idle is violated"), text)
	}
}
