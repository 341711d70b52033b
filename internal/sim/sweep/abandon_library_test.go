package sweep

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/engine"
	"github.com/viewstamp/viewstamp/replicate"
)

// largePadding makes a result too large for a reply.
const largePadding = 5000

// journal is a machine that lists its commands, and returns each with its padding.
type journal struct {
	Names []string
	world *world
}

func (j *journal) Apply(c replicate.Command) []byte {
	if len(c.Data) > largePadding { // The caller may give up while its own node computes the result.
		time.Sleep(j.world.now.Load().transaction)
	}
	j.Names = append(j.Names, strings.TrimSpace(string(c.Data)))
	return c.Data
}

func (j *journal) Snapshot(w io.Writer) error { return json.NewEncoder(w).Encode(j) }
func (j *journal) Restore(r io.Reader) error  { return json.NewDecoder(r).Decode(j) }

// journals is three nodes of the library.
type journals struct {
	world   *world
	configs [3]replicate.Config
	nodes   [3]*replicate.Node[*journal]
}

func (w *world) newJournals() *journals {
	w.set(withHop(shortHop))
	j, peers := &journals{world: w}, []string{w.newAddress(), w.newAddress(), w.newAddress()}
	for i := range j.configs {
		j.configs[i] = w.format(peers, i)
		j.open(i)
	}
	j.names()
	time.Sleep(2 * time.Second) // The nodes agree on sharing requests.
	return j
}

func (j *journals) open(i int) {
	node, err := replicate.Open(j.configs[i], func() *journal { return &journal{world: j.world} })
	require.NoError(j.world.t, err)
	j.nodes[i] = node
	j.world.t.Cleanup(func() { _ = node.Close() })
}

// place returns the number of the primary for 0, and of a backup for 1 and 2.
func (j *journals) place(n int) int {
	j.names()
	return (j.nodes[0].Status().Primary + n) % len(j.nodes)
}

func (j *journals) names() (all []string) {
	ctx, cancel := context.WithTimeout(j.world.t.Context(), time.Minute)
	defer cancel()
	err := j.nodes[0].Read(ctx, func(m *journal) { all = append(all, m.Names...) })
	require.NoError(j.world.t, err)
	time.Sleep(20 * time.Millisecond) // The next tick renews the status.
	return all
}

// submitsAt returns a call at one node.
func (j *journals) submitsAt(i, padding int) namedCall {
	t, node := j.world.t, j.nodes[i]
	return func(ctx context.Context, name string) outcome {
		command := name + strings.Repeat(" ", padding)
		lent := []byte(command)
		result, err := node.Submit(ctx, lent)
		clear(lent)
		if err == nil {
			assert.Equal(t, name, strings.TrimSpace(string(result)))
			return succeeded
		}
		assert.ErrorIs(t, err, ctx.Err())
		switch {
		case errors.Is(err, replicate.ErrNotApplied):
			return noEffect
		case errors.Is(err, replicate.ErrResultLost):
			return resultLost
		}
		assert.ErrorIs(t, err, replicate.ErrUnknown)
		return unknown
	}
}

func TestASubmitThatIsAbandonedAtAnyMomentHasATrueOutcome(t *testing.T) {
	t.Parallel()
	simulate(t, func(w *world) {
		j, l := w.newJournals(), w.newLedger()
		backup := j.place(1)
		l.abandonAt(moments(shortHop, 16), j.submitsAt(backup, 0), 16)
		l.abandonAt(moments(2*shortHop, 24), j.submitsAt(backup, largePadding), 16)
		require.Greater(w.t, (*engine.Engine)(j.nodes[backup]).Combined(), uint64(100))
		l.requireTrue(j.names(), noEffect, unknown, resultLost)

		w.set(withHop(longHop))
		l.abandonAt(moments(longHop, 4), j.submitsAt(j.place(0), 0), 0)
		l.abandonAt(moments(longHop, 6), j.submitsAt(j.place(1), 0), 0)
		l.abandonAt(moments(longHop, 8), j.submitsAt(j.place(1), largePadding), 0)
		for i, at := range moments(longHop, 3) {
			handsOver := j.nodes[j.place(0)]
			l.abandonDuring(j.submitsAt(j.place(i%3), 0), at, func() {
				assert.NoError(w.t, handsOver.HandOver(w.t.Context()))
			})
		}

		// The primary loses its quorum with a command in its log, and then refuses commands.
		primary, backups := j.place(0), []int{j.place(1), j.place(2)}
		call := j.submitsAt(primary, 0)
		for _, i := range backups {
			require.NoError(w.t, j.nodes[i].Close())
		}
		for limit := longHop; limit < 3*time.Second; limit *= 3 {
			require.NotEqual(w.t, succeeded, l.try(call, limit))
		}
		require.Equal(w.t, noEffect, l.try(call, 100*time.Millisecond))
		for _, i := range backups {
			j.open(i)
		}
		l.complete(call)
		l.requireTrue(j.names())
	})
}
