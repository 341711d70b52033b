package replicatetest_test

import (
	"context"
	"errors"
	"flag"
	"io"
	"os"
	"os/exec"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/util/longtest"
	"github.com/viewstamp/viewstamp/replicate"
	"github.com/viewstamp/viewstamp/replicate/replicatetest"
)

type (
	client = replicatetest.Client[getter]
	test   = replicatetest.Test[getter]
)

const command = `{"Key":"k","Tail":"x"}`

func submit(c *client) { _, _ = c.Node().Submit(c.Context(), []byte(command)) }

// withClient runs seed 0 of the correct store, without a model.
func withClient(t *testing.T, operate func(*client)) replicatetest.Outcome {
	t.Helper()
	store := test{New: storeTest("").New, Client: operate}
	return replicatetest.Seed(t, store, 0, replicatetest.Controls{Impatient: true})
}

// firstFailure tries some seeds from 0 on, until one fails.
func firstFailure[M replicate.Machine](t *testing.T, test replicatetest.Test[M], seeds int) string {
	for seed := range uint64(seeds) {
		if failure := replicatetest.Seed(t, test, seed, replicatetest.Controls{}).Failure; failure != "" {
			return failure
		}
	}
	return ""
}

func TestASeedDeterminesItsRun(t *testing.T) {
	t.Parallel()
	var outcomes []replicatetest.Outcome
	for _, seed := range []uint64{1, 2, 1} {
		outcomes = append(outcomes, replicatetest.Seed(t, storeTest(""), seed, replicatetest.Controls{}))
	}
	assert.Equal(t, outcomes[0], outcomes[2])
	assert.NotEqual(t, outcomes[0].Digest, outcomes[1].Digest)
}

// silent writes none of its state, and no result shows that.
type silent struct{ *store }

func (s silent) Apply(c replicate.Command) []byte { s.store.Apply(c); return nil }
func (silent) Snapshot(io.Writer) error           { return nil }
func (silent) Restore(io.Reader) error            { return nil }

func TestARunThatCheckedNothingIsNoPass(t *testing.T) {
	t.Parallel()
	correct := storeTest("")
	for want, vacuous := range map[string]test{
		"no command was applied":     {New: correct.New, Client: func(*client) {}},
		"Test.Model checked nothing": {New: correct.New, Client: submit, Model: correct.Model},
		"no state was checked": {
			New: func() getter { return silent{newStore("")} }, Client: submit,
		},
	} {
		outcome := replicatetest.Seed(t, vacuous, 0, replicatetest.Controls{})
		assert.Empty(t, outcome.Failure)
		assert.ErrorContains(t, outcome.Vacuous, want)
	}
}

func TestAMisuseOfTheClientIsNamed(t *testing.T) {
	t.Parallel()
	for want, operate := range map[string]func(*client){
		"Test.Client panicked: mine": func(*client) { panic("mine") },
		"called Submit during its own Read": func(c *client) {
			_ = c.Node().Read(c.Context(), func(getter) { submit(c) })
		},
		"called Sleep during its own ReadLocal": func(c *client) {
			_ = c.Node().ReadLocal(c.Context(), func(getter) { c.Sleep(time.Second) })
		},
		"Test with smaller commands": func(c *client) {
			_, _ = c.Node().Submit(c.Context(), make([]byte, 32<<10+1))
		},
		"A retry needs a new Node and a new Context": func(c *client) {
			ended, cancel := context.WithCancel(c.Context())
			cancel()
			for err := replicate.ErrNotApplied; errors.Is(err, replicate.ErrNotApplied); {
				_, err = c.Node().Submit(ended, nil)
			}
		},
	} {
		assert.Contains(t, withClient(t, operate).Failure, want)
	}
}

func TestASharedMachineIsFound(t *testing.T) {
	t.Parallel()
	shared := newStore("")
	same := test{New: func() getter { return shared }, Client: submit}
	assert.Contains(t, firstFailure(t, same, 1), "variables that copies share")
}

func TestAModelThatPanicsIsNamed(t *testing.T) {
	t.Parallel()
	store := storeTest("")
	store.Model.Step = func(state, _, output any) (bool, any) { return output.(int) > 0, state }
	assert.Contains(t, firstFailure(t, store, 1), "The Step of Test.Model panicked")
}

func TestAnUndecidedHistoryIsNoPass(t *testing.T) {
	t.Parallel()
	longtest.Skip(t)
	store := storeTest("")
	store.Model.Partition = nil
	// Each order has a state of its own, and no order gets beyond 100 operations.
	type order struct{ length, hash int }
	store.Model.Init = func() any { return order{} }
	store.Model.Hash = func(state any) uint64 { return uint64(state.(order).hash) }
	store.Model.Step = func(state, input, _ any) (bool, any) {
		o := state.(order)
		key, _ := strconv.Atoi(input.(change).Key)
		return o.length < 100, order{o.length + 1, o.hash*31 + key}
	}
	failure := firstFailure(t, store, 5) // A seed may have too few operations.
	assert.Contains(t, failure, "The check of linearizability is undecided")
}

// padded has results that no reply carries.
type padded struct{ *store }

func (p padded) Apply(c replicate.Command) []byte {
	return append(p.store.Apply(c), make([]byte, 5<<10)...)
}

func TestLargeCommandsAndResultsPass(t *testing.T) {
	t.Parallel()
	replicatetest.Run(t, test{
		Seeds: sample(1), New: func() getter { return padded{newStore("")} },
		Client: func(c *client) {
			large := command + strings.Repeat(" ", c.Rand.IntN(2)*(32<<10-len(command)))
			_, _ = c.Node().Submit(c.Context(), []byte(large))
		},
	})
}

//nolint:forbidigo // The clock is simulated.
func TestClientsHaveTheSimulatedClock(t *testing.T) {
	t.Parallel()
	timeouts := 0
	outcome := withClient(t, func(c *client) {
		began := time.Now()
		c.Sleep(time.Second)
		assert.GreaterOrEqual(c.T, time.Since(began), time.Second)
		ctx, cancel := context.WithTimeout(context.Background(), 10*time.Millisecond)
		defer cancel()
		if _, err := c.Node().Submit(ctx, []byte(command)); errors.Is(err, context.DeadlineExceeded) {
			timeouts++
		}
		time.Sleep(3 * time.Second)
	})
	assert.Empty(t, outcome.Failure)
	assert.Positive(t, timeouts)
	assert.Contains(t, outcome.Summary, "use Client.Sleep")
}

func TestAClientMayWatchAndCloseANode(t *testing.T) {
	t.Parallel()
	outcome := withClient(t, func(c *client) {
		node := c.Node()
		for status := range node.Watch(c.Context()) {
			if status.Ready {
				break
			}
		}
		submit(c)
		if c.Rand.IntN(40) == 0 {
			assert.NoError(c.T, node.Close())
			assert.ErrorIs(c.T, node.Status().Err, replicate.ErrStopped)
		}
	})
	assert.Empty(t, outcome.Failure)
	assert.NoError(t, outcome.Vacuous)
}

var failing = flag.String("failing", "", "the way in which TestFailing fails")

// TestFailing is the user's test that TestGoTestReportsAndRepeatsAFailure runs.
func TestFailing(t *testing.T) {
	t.Parallel()
	store, runs := storeTest(""), 0
	switch *failing {
	case "":
		t.Skip("another test runs it")
	case "assertion":
		store.Setup = func() { runs++ }
		store.Client = func(c *client) {
			operate(c, "")
			require.Less(c.T, runs, 2, "the client's own assertion")
		}
	case "outer error":
		store.Client = func(*client) { t.Error("on the outer test") }
	case "outer fatal":
		store.Client = func(*client) { t.Fatal("on the outer test") }
	case "goroutine":
		store.Client = func(c *client) {
			done := make(chan struct{})
			go func() { submit(c); close(done) }()
			submit(c)
			<-done
		}
	case "no client":
		store.Client = nil
	case "idle":
		store.Seeds, store.Client = 1, func(*client) {}
	default:
		store = storeTest(*failing)
	}
	replicatetest.Run(t, store)
}

func TestGoTestReportsAndRepeatsAFailure(t *testing.T) {
	t.Parallel()
	fail := func(how, pattern string) string {
		output, err := exec.CommandContext(t.Context(), os.Args[0], "-test.run", pattern,
			"-failing", how).CombinedOutput()
		require.Error(t, err, "%s", output)
		return regexp.MustCompile(`\(\d+\.\d+s\)`).ReplaceAllString(string(output), "")
	}
	first := fail("unknown is retried", "TestFailing")
	repeat := regexp.MustCompile(`Repeat this run: go test -run '(.*)'`).FindStringSubmatch(first)
	require.NotNil(t, repeat, first)
	assert.Equal(t, first, fail("unknown is retried", repeat[1]))
	assert.Contains(t, fail("clock", "TestFailing/seed=5000"), `'^TestFailing$/^seed=5000$'`)
	assert.Regexp(t, `(?s)the client's own assertion.*seed=1\$'`, fail("assertion", "TestFailing"))
	for _, how := range []string{"outer error", "outer fatal"} {
		assert.Contains(t, fail(how, "TestFailing"), `'^TestFailing$/^seed=0$'`)
	}
	assert.Contains(t, fail("goroutine", "TestFailing"), "clients may not start goroutines")
	assert.Contains(t, fail("no client", "TestFailing"), "Test.Client is nil")
	assert.Contains(t, fail("idle", "TestFailing"), "nothing was checked")
}
