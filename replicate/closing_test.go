package replicate_test

import (
	"errors"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/replicate"
)

// journal embeds a file that the program opens once and closes itself, as release 0.3.0 allowed.
type journal struct {
	*counter
	*os.File
}

func (j journal) Apply(c replicate.Command) []byte {
	if _, err := j.WriteString("command\n"); err != nil {
		panic(err)
	}
	return j.counter.Apply(c)
}

// owner is a machine that wants to be closed at once.
type owner struct{ *hooked }

func (owner) Traits() replicate.Traits { return replicate.Traits{OwnsResources: true} }

// replaceMachine returns a node that has made a machine, used it, and replaced it for a snapshot.
func replaceMachine[M replicate.Machine](t *testing.T, newMachine func() M) *replicate.Node[M] {
	t.Helper()
	c := started(t, 3, newCounter)
	c.submit(0, "")
	countAt(c, 2)
	require.NoError(t, c.nodes[2].Close())
	c.submit(0, "")
	for i := range 2 { // Each takes a snapshot, and releases its log.
		countAt(c, i)
		require.NoError(t, c.nodes[i].Close())
		c.open(i, newCounter)
		c.submit(i, "")
	}
	last := &cluster[M]{
		t: t, ctx: c.ctx, configs: []replicate.Config{c.listening(2)}, nodes: []*replicate.Node[M]{nil},
	}
	t.Cleanup(last.closeAll)
	last.open(0, newMachine)
	last.submit(0, "")
	last.read(0, func(M) {})
	return last.nodes[0]
}

func TestMachineKeepsTheFileThatItEmbeds(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		file, err := os.Create(filepath.Join(t.TempDir(), "audit.log"))
		require.NoError(t, err)
		var made atomic.Int32
		node := replaceMachine(t, func() journal { made.Add(1); return journal{&counter{}, file} })
		require.NoError(t, node.Close())
		require.Greater(t, made.Load(), int32(1))
		require.NoError(t, file.Close(), "the program closes it first")
	})
}

func TestReplacedMachineIsClosedAtOnceOnlyIfItAsks(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		for _, asks := range []bool{false, true} {
			var made, closed atomic.Int32
			node := replaceMachine(t, func() replicate.Machine {
				made.Add(1)
				m := &hooked{close: func() { closed.Add(1) }}
				if asks {
					return owner{m}
				}
				return m
			})
			require.Greater(t, made.Load(), int32(1))
			assert.Equal(t, asks, closed.Load() > 0)
			require.NoError(t, node.Close())
			assert.Equal(t, made.Load(), closed.Load())
		}
	})
}

func TestErrorOfTheConstructorIsReturned(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c, locked := formatted[*counter](t, 1), errors.New("the database is locked")
		_, err := replicate.OpenFunc(c.listening(0), func() (*counter, error) { return nil, locked })
		require.ErrorIs(t, err, locked)
		c.open(0, newCounter)
		_, err = replicate.OpenFunc(c.listening(0), func() (*counter, error) { return nil, locked })
		require.ErrorContains(t, err, "another process uses it", "the directory is locked first")
	})
}
