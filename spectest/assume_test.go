package spectest_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/viewstamp/viewstamp/spectest"
)

func assuming(entries ...string) spectest.Options { return spectest.Options{Assume: entries} }

const phases = `VARIABLE last
Init == last = [phase |-> "Commit"]
Prepare == last.phase # "Prepare" /\ last' = [phase |-> "Prepare"]
Commit == last.phase = "Prepare" /\ ~ENABLED Prepare /\ last' = [phase |-> "Commit"]
Next == Prepare \/ Commit`

// newCommitter returns code that refuses nothing.
func newCommitter() spectest.Driver {
	var s struct{ Last struct{ Phase string } }
	s.Last.Phase = "Commit"
	return driverOf(&s, map[string]any{
		"Prepare": func() error { s.Last.Phase = "Prepare"; return nil },
		"Commit":  func() error { s.Last.Phase = "Commit"; return nil },
	})
}

func TestAnEntryOfAssumeIsNoStringAndNoField(t *testing.T) {
	t.Parallel()
	runTrials(t, map[string]trial{
		"an action": {
			body: phases, start: newCommitter, options: assuming("Prepare", `last.phase="Prepare"`),
			fails: "is false: ~ENABLED Prepare",
		},
		"a field": {
			body: phases, start: newCommitter, options: assuming("phase"),
			fails: `that guard: 'last.phase # "Prepare"' or 'last.phase = "Prepare"'`,
		},
	})
}

const buffer = `VARIABLES n, sent
MaxSent == 5
Below(count, limit) == LET room == limit - count IN room > 0
IsBounded == sent >= 0 /\ sent < MaxSent
MayPut == Below(n, 2) /\ IsBounded
Only(A) == sent < 99 /\ A
Init == n = 0 /\ sent = 0
Put == MayPut /\ n' = n + 1 /\ sent' = sent + 1
Take == (n > 0 \/ ~IsBounded) /\ n > 0 /\ n' = n - 1 /\ UNCHANGED sent
Next == Put \/ Only(Take)`

func newBuffer(size int) func() spectest.Driver {
	return func() spectest.Driver {
		var s struct{ N, Sent int }
		return driverOf(&s, map[string]any{"Take": func() { s.N = max(s.N-1, 0) }, "Put": func() {
			if s.N < size {
				s.N, s.Sent = s.N+1, s.Sent+1
			}
		}})
	}
}

func TestABoundWithinADefinitionIsExemptedAlone(t *testing.T) {
	t.Parallel()
	runTrials(t, map[string]trial{
		"right": {
			body: buffer, start: newBuffer(2), options: assuming("MaxSent"),
			logs: "11 of 11 walks have ended before Options.Length, which is 40, because the spec " +
				"allowed no further input; if a bound of the model is the cause, raise it with Options.Set\n" +
				"Options.Assume 'MaxSent' exempts:\n  Put at M.tla:6: sent < MaxSent\nguards that",
		},
		"wrong": {
			body: buffer, start: newBuffer(3), options: assuming("MaxSent"), fails: "is false: Below(n, 2)",
		},
		"the whole definition": {
			body: buffer, start: newBuffer(3), options: assuming("MaxSent", "MayPut"), isLong: true,
		},
	})
}

// An equation is a guard if an earlier conjunct has given its variable a value.
func TestASecondEquationForAVariableCanBeAssumed(t *testing.T) {
	t.Parallel()
	runTrials(t, map[string]trial{"right": {
		body: `VARIABLE x
Max == 2
Init == x = 0
Bump == x' = x + 1
Add == Bump /\ x' = (IF x < Max THEN x + 1 ELSE 0)
Halve == x' = x \div 2 /\ UNCHANGED x
Next == Add \/ Halve`,
		start: func() spectest.Driver {
			var s struct{ X int }
			return driverOf(&s, map[string]any{"Add": func() { s.X++ }, "Halve": func() { s.X /= 2 }})
		},
		options: assuming("Max", "UNCHANGED x"), logs: "Add at M.tla:7: x' = (IF x < Max",
	}})
}

const serials = `VARIABLES waiting, id
MaxID == 3
Init == waiting = 0 /\ id = 0
Ask == waiting < 2 /\ waiting' = waiting + 1 /\ UNCHANGED id
Serve == waiting > 0 /\ id < MaxID /\ waiting' = waiting - 1 /\ id' = id + 1
Next == Ask \/ Serve`

func TestAnAssumedBoundOfAnInternalActionEndsAWalk(t *testing.T) {
	t.Parallel()
	serving := func(body string, skipped int, failure string, isLong bool) trial {
		return trial{
			body: body, fails: failure, isLong: isLong,
			options: spectest.Options{Internal: names("Serve"), Assume: names("MaxID", "waiting")},
			start: func() spectest.Driver {
				var s struct{ Waiting, ID int }
				return driverOf(&s, map[string]any{"Ask": func() {
					s.ID++
					if s.ID == skipped {
						s.ID++
					}
				}})
			},
		}
	}
	outside := strings.NewReplacer(` /\ id < MaxID`, "", `\/ Serve`, `\/ (id < MaxID /\ Serve)`)
	runTrials(t, map[string]trial{
		"right":              serving(serials, 0, "", false),
		"wrong at the bound": serving(serials, 3, "the program has id = 4", true),
		"beside the action":  serving(outside.Replace(serials), 0, "", true),
	})
}

// N is no bound of the model here, and the code wrongly ignores it. The log must show the gap.
func TestTheLogCountsTheInputsThatAnAssumedBoundWithholds(t *testing.T) {
	t.Parallel()
	runTrials(t, map[string]trial{"a capacity": {
		body: `VARIABLES waiting, held
N == 2
Init == waiting = 0 /\ held = 0
Ask == waiting < N /\ waiting' = waiting + 1 /\ UNCHANGED held
Grant == waiting > 0 /\ held < N /\ waiting' = waiting - 1 /\ held' = held + 1
Next == Ask \/ Grant`,
		start: func() spectest.Driver {
			var s struct{ Waiting, Held int }
			return driverOf(&s, map[string]any{"Ask": func() { s.Held++ }})
		},
		options: spectest.Options{Internal: names("Grant"), Assume: names("N")},
		logs:    "an assumed guard stops an internal action (1 found)",
	}})
}

func TestASetThatLimitsAnArgumentIsListedAsUntested(t *testing.T) {
	t.Parallel()
	needTLC(t)
	hasPassed, text := outcome(t, module(t, `VARIABLE free
Init == free = 2
Take(n) == free' = free - n
Give == \E k \in 1..(2 - free) : free' = free + k
Spill == \E j \in 0..free : free' = j
Next == Give \/ Spill \/ \E n \in 1..free : Take(n)`), func() spectest.Driver {
		s := struct{ Free int }{2}
		return driverOf(&s, map[string]any{
			"Take": func(n int) { s.Free -= n }, "Spill": func() { s.Free = 0 },
			"Give": func(with struct{ K int }) { s.Free += with.K },
		})
	}, spectest.Options{Steps: fewSteps})
	assert.True(t, hasPassed, text)
	assert.Contains(t, text, "Take at M.tla:8: 1..free")
	assert.Contains(t, text, "Give at M.tla:6: 1..(2 - free)")
	assert.NotContains(t, text, "0..free", "the code chooses j")
	assert.NotContains(t, text, "walks have ended")
}
