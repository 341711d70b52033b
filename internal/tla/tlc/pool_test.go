package tlc

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"
)

// Two modules use the same names in other roles, and one module runs with two constants. A run
// that saw the previous one's definitions or constants would give another result.
func TestRunsOnASharedJVMDoNotAffectEachOther(t *testing.T) {
	t.Parallel()
	pooled, release := realTools(t).Pooled()
	t.Cleanup(func() { require.NoError(t, release()) })
	module := func(body, config string) Job {
		text := "---- MODULE M ----\nEXTENDS Naturals\nCONSTANT N\n" + body + "\n====\n"
		return Job{
			Files: map[string][]byte{"M.tla": []byte(text)}, Module: "M",
			Config: "INIT Init NEXT Next INVARIANT Ok CHECK_DEADLOCK FALSE CONSTANT N = " + config,
		}
	}
	const first = "VARIABLE x\ny == 3\nInit == x = 0\nNext == x < N /\\ x' = x + 1\nOk == x <= y"
	const second = "VARIABLE y\nx == 2\nInit == y = 0\nNext == y < N /\\ y' = y + x\nOk == y < 99"
	for _, tc := range []struct {
		job      Job
		status   Status
		distinct int
	}{
		{module(first, "3"), Clean, 4},
		{module(second, "10"), Clean, 6},
		{module(first, "9"), Violated, 5},
		{module(first, "2"), Clean, 3},
	} {
		outcome, err := pooled.Check(t.Context(), tc.job)
		require.NoError(t, err)
		require.Equal(t, tc.status, outcome.Status)
		require.Equal(t, tc.distinct, outcome.Distinct)
		if pooled.pool.disabled {
			t.Skip("this Java cannot compile the worker, or the jar is not the pinned one")
		}
		require.Len(t, pooled.pool.idle, 1, "the JVM is kept")
	}

	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	_, err := pooled.Check(ctx, module(first, "3"))
	require.ErrorIs(t, err, context.Canceled)
}

// The files of a search for loops must not share a buffer with the file of the trace. That needs
// a garbage collection after earlier runs, so the test takes many.
func TestASharedJVMKeepsEachCounterexample(t *testing.T) {
	t.Parallel()
	pooled, release := realTools(t).Pooled()
	t.Cleanup(func() { require.NoError(t, release()) })
	job := Job{
		Files: map[string][]byte{"M.tla": []byte(`---- MODULE M ----
EXTENDS Naturals
VARIABLE x
Spec == x = 0 /\ [][x' = x + 1]_x /\ WF_x(x' = x + 1)
Small == x < 9
Grows == <>(x = 20)
====
`)},
		Module: "M", Config: "SPECIFICATION Spec INVARIANT Small PROPERTY Grows", Short: true,
	}
	for run := range 40 {
		outcome, err := pooled.Check(t.Context(), job)
		require.NoError(t, err, "run %d", run)
		require.Len(t, outcome.Trace, 10, "run %d", run)
		if pooled.pool.disabled {
			t.Skip("this Java cannot compile the worker, or the jar is not the pinned one")
		}
	}
}

// TLC orders strings and model values by their first use, and CHOOSE takes the first that fits.
func TestCHOOSEOnASharedJVMIsThatOfAFreshOne(t *testing.T) {
	t.Parallel()
	fresh := realTools(t)
	pooled, release := fresh.Pooled()
	t.Cleanup(func() { require.NoError(t, release()) })
	_, err := pooled.Check(t.Context(), choosing(`"ann", "bob"`, "n1, n2"))
	require.NoError(t, err)
	for _, j := range []Job{
		choosing(`"bob", "ann"`, "n2, n1"),
		choosing(`"cy", "level", "TRUE", "ann", "ENABLED", "n1"`, "n3, n1"),
	} {
		want, err := fresh.Check(t.Context(), j)
		require.NoError(t, err)
		got, err := pooled.Check(t.Context(), j)
		require.NoError(t, err)
		require.Equal(t, want.Trace[0].Text, got.Trace[0].Text)
	}
}
