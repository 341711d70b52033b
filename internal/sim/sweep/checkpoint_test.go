package sweep

import (
	"context"
	"io"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/storage"
	"github.com/viewstamp/viewstamp/replicate"
)

// inMemory hides the methods that make a machine a [replicate.Durable].
type inMemory struct{ of *store }

func (m inMemory) Snapshot(w io.Writer) error { return m.of.Snapshot(w) }
func (m inMemory) Restore(r io.Reader) error  { return m.of.Restore(r) }

func (m inMemory) Apply(c replicate.Command) []byte {
	m.of.padding.Add(uint64(len(c.Data)))
	return nil
}

func TestACheckpointReportsAFullDiskAndWorksOnceThereIsRoom(t *testing.T) {
	t.Parallel()
	for name, wrap := range map[string]func(*store) replicate.Machine{
		"on disk":   func(s *store) replicate.Machine { return s },
		"in memory": func(s *store) replicate.Machine { return inMemory{s} },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			simulateFor(t, time.Minute, func(ctx context.Context, w *world) {
				config := w.format([]string{w.newAddress()}, 0)
				node, err := replicate.Open(config, func() replicate.Machine {
					return wrap(&store{new(database), &member{world: w}})
				})
				require.NoError(w.t, err)
				defer func() { require.NoError(w.t, node.Close()) }()
				_, err = node.Submit(ctx, make([]byte, 64<<10))
				require.NoError(w.t, err)

				w.leaveFree(config.Dir, -1<<30)
				require.ErrorIs(w.t, node.Checkpoint(ctx), storage.ErrFull)

				w.leaveFree(config.Dir, 1<<30)
				require.NoError(w.t, node.Checkpoint(ctx))
			})
		})
	}
}
