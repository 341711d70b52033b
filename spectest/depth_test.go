package spectest_test

import (
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/util/longtest"
	"github.com/viewstamp/viewstamp/spectest"
)

const line = `
VARIABLE length
Init == length = 0
Push == length < 2 /\ length' = length + 1
Pop == length > 0 /\ length' = length - 1
Next == Push \/ Pop`

// newRing returns a ring buffer that forgets to wrap. It has more states than its spec.
func newRing(slots int) func() spectest.Driver {
	return func() spectest.Driver {
		head, tail := 0, 0
		return spectest.Driver{
			Actions: map[string]any{
				"Push": func() { tail = (tail + 1) % slots }, "Pop": func() { head = (head + 1) % slots },
			},
			State: func() any { return map[string]int{"length": tail - head} },
		}
	}
}

func TestAGraphThatIsCoveredGetsWalksToo(t *testing.T) {
	t.Parallel()
	assumed := names("Push", "Pop")
	runTrials(t, map[string]trial{
		"default": {
			body: line, start: newRing(8), options: spectest.Options{Assume: assumed}, fails: "Push",
		},
		"longer": {
			body: line, start: newRing(64), options: spectest.Options{Assume: assumed, Length: 200},
			fails: "Push", isLong: true,
		},
	})
}

const tickets = `
VARIABLES open, rounds
Init == open = {} /\ rounds = 0
Issue == open = {} /\ rounds < 30 /\ \E n \in 1..40 : open' = {n} /\ UNCHANGED rounds
Redeem(k) == open' = {} /\ rounds' = rounds + 1
Leave == rounds = 30 /\ rounds' = 0 /\ UNCHANGED open
Next == Issue \/ Leave \/ \E k \in open : Redeem(k)`

// newDesk returns code that picks each ticket, and does not count one of its rounds.
func newDesk(pick func() int, lostRound int) func() spectest.Driver {
	return func() spectest.Driver {
		var s struct {
			Open   []int
			Rounds int
		}
		return driverOf(&s, map[string]any{
			"Issue": func() { s.Open = []int{pick()} },
			"Leave": func() { s.Rounds = 0 },
			"Redeem": func(int) {
				s.Open = nil
				if s.Rounds+1 != lostRound {
					s.Rounds++
				}
			},
		})
	}
}

var deskOptions = spectest.Options{Assume: names("Issue", "Leave"), Steps: 5}

func TestEachInputIsPickedInTheStateThatTheCodeHasReached(t *testing.T) {
	t.Parallel()
	seven := func() int { return 7 }
	runTrials(t, map[string]trial{
		"wrong": {
			body: tickets, start: newDesk(seven, 4), options: deskOptions,
			fails: "to 8:\n  1. Issue\n  2. Redeem(7)",
		},
		"a late action": {body: tickets, start: newDesk(seven, 0), options: deskOptions},
		"its own initial state": {body: `VARIABLE n
Init == n \in 1..3
Flip == n' = -n
Next == Flip`, start: func() spectest.Driver {
			s := struct{ N int }{2}
			return driverOf(&s, map[string]any{"Flip": func() { s.N = -s.N }})
		}, logs: "every input in each state that it has reached"},
	})
}

func TestAFailureOfUnseededCodeSaysSoAndIsSavedOnce(t *testing.T) {
	t.Parallel()
	longtest.Skip(t)
	needTLC(t)
	draws, cfg := 0, module(t, tickets)
	start := newDesk(func() int { draws++; return 1 + draws%37 }, 4)
	for _, want := range []string{"saved as", "not saved, because"} {
		hasPassed, text := outcome(t, cfg, start, deskOptions)
		require.False(t, hasPassed, text)
		assert.Contains(t, text, "cannot be shrunk or replayed; seed its random values")
		assert.Contains(t, text, want)
	}
	files, err := filepath.Glob(filepath.Join("testdata", "spectest", t.Name(), "*"))
	require.NoError(t, err)
	assert.Len(t, files, 1)
}

func TestWalksDifferInTheirActionsAndValues(t *testing.T) {
	t.Parallel()
	needTLC(t)
	// No even walk has six ops of one kind among 21, nor goes without a crash for so long.
	most := 0
	hasPassed, text := outcome(t, module(t, `
VARIABLE length
Init == length = 0
Commit(op) == length < 10 /\ length' = length + 1
Crash == length > 0 /\ length' = 0
Next == Crash \/ \E op \in 0..20 : Commit(op)`), func() spectest.Driver {
		var s struct{ Length int }
		sends := 0
		return driverOf(&s, map[string]any{
			"Crash": func() { s.Length, sends = 0, 0 },
			"Commit": func(op int) {
				s.Length++
				if op == 0 {
					sends++
				}
				most = max(most, sends)
			},
		})
	}, spectest.Options{Assume: names("Commit", "Crash")})
	assert.True(t, hasPassed, text)
	assert.GreaterOrEqual(t, most, 6)
}

func TestAWalkPrefersTheStepsThatNoBehaviourHasTaken(t *testing.T) {
	t.Parallel()
	needTLC(t)
	// The graph has 144 steps. An even walk of 100 inputs would take about 75 of them.
	taken := map[[2]int]bool{}
	hasPassed, text := outcome(t, module(t, `
VARIABLE last
Init == last = 0
Put(value) == last' = value
Next == \E value \in 0..11 : Put(value)`), func() spectest.Driver {
		var s struct{ Last int }
		return driverOf(&s, map[string]any{"Put": func(value int) {
			taken[[2]int{s.Last, value}] = true
			s.Last = value
		}})
	}, spectest.Options{Steps: 1, Length: 100})
	assert.True(t, hasPassed, text)
	assert.GreaterOrEqual(t, len(taken), 95)
}

func TestSomeWalksPutOffTheActionsThatEndAllWork(t *testing.T) {
	t.Parallel()
	needTLC(t)
	long := 0
	hasPassed, text := outcome(t, module(t, `
VARIABLES count, isOpen
Init == count = 0 /\ isOpen = TRUE
Add == isOpen /\ count' = (count + 1) % 3 /\ UNCHANGED isOpen
Close(how) == isOpen /\ isOpen' = FALSE /\ UNCHANGED count
Stop == Close("stop")
Drain == Close("drain")
Abort == Close("abort")
Next == Add \/ Stop \/ Drain \/ Abort`), func() spectest.Driver {
		s := struct {
			Count  int
			IsOpen bool
		}{IsOpen: true}
		adds, end := 0, func() { s.IsOpen = false }
		return driverOf(&s, map[string]any{
			"Stop": end, "Drain": end, "Abort": end,
			"Add": func() {
				adds++
				s.Count = adds % 3
				if adds == 20 {
					long++
				}
			},
		})
	}, spectest.Options{Assume: names("isOpen")})
	assert.True(t, hasPassed, text)
	assert.GreaterOrEqual(t, long, 20, "of 201 walks")
}
