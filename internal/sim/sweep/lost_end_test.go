package sweep

import (
	"bytes"
	"context"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/batch"
	"github.com/viewstamp/viewstamp/internal/runtime/groups"
	"github.com/viewstamp/viewstamp/internal/storage/witness"
)

// A cluster stops only if every voter can prove that its WAL has lost its end.

// damageLog lets damage change the WAL of a stopped node, from a text on.
func (w *world) damageLog(directory, text string, damage func(rest []byte)) {
	names, err := filepath.Glob(filepath.Join(directory, "wal", "*.wal"))
	require.NoError(w.t, err)
	require.Len(w.t, names, 1)
	content, err := os.ReadFile(names[0])
	require.NoError(w.t, err)
	at := bytes.Index(content, []byte(text))
	require.Positive(w.t, at)
	damage(content[at:])
	require.NoError(w.t, os.WriteFile(names[0], content, 0o600))
}

func erase(rest []byte) { clear(rest) }

// commitTexts commits each text, and waits until all nodes have it.
func (m *member) commitTexts(ctx context.Context, texts ...string) {
	for _, text := range texts {
		m.commit(ctx, []byte(text))
	}
	time.Sleep(time.Second)
}

// restartAll stops all nodes, calls between, starts them, and reports whether all become ready.
func restartAll(all []*member, between func()) (ready bool) {
	for _, m := range all {
		m.stop()
	}
	between()
	for _, m := range all {
		m.open()
	}
	time.Sleep(20 * time.Second)
	return !slices.ContainsFunc(all, func(m *member) bool { return !m.Status().Ready })
}

func TestALibraryWhoseVotersHaveAllLostTheirEndsStaysStopped(t *testing.T) {
	t.Parallel()
	withLogs(t, func(ctx context.Context, w *world) {
		all := w.newMembers(3)
		all[0].commitTexts(ctx, "first", "second", "third")
		assert.False(w.t, restartAll(all, func() {
			for _, m := range all {
				w.damageLog(m.config.Dir, "first", erase)
			}
		}))
		assert.Contains(w.t, w.logs.linesWith("every voter has lost synced writes"), "Recover")
		assert.False(w.t, restartAll(all, func() {}), "the nodes keep their proofs")
	})
}

func TestOneIntactVoterRepairsTheOthersWhichThenDropTheirProofs(t *testing.T) {
	t.Parallel()
	withLogs(t, func(ctx context.Context, w *world) {
		all := w.newMembers(3)
		for intact, text := range []string{"round 0", "round 1", "round 2"} {
			all[0].commitTexts(ctx, text, "second", "third")
			require.True(w.t, restartAll(all, func() {
				w.damageLog(all[(intact+1)%3].config.Dir, text, erase)
				w.damageLog(all[(intact+2)%3].config.Dir, text, erase)
			}))
			for _, m := range all {
				assert.NoFileExists(w.t, filepath.Join(m.config.Dir, witness.UnrepairedPath))
			}
		}
		assert.Empty(w.t, w.logs.linesWith("every voter"))
	})
}

func TestOtherDamageAtEveryVoterIsRepaired(t *testing.T) {
	t.Parallel()
	withLogs(t, func(ctx context.Context, w *world) {
		all, texts := w.newMembers(3), []string{"first", "second", "third", "last"}
		all[0].commitTexts(ctx, texts...)
		assert.True(w.t, restartAll(all, func() {
			for i, m := range all {
				w.damageLog(m.config.Dir, texts[i], func(rest []byte) { rest[0] ^= 1 })
			}
		}))
	})
}

func TestBrokersWhoseVotersHaveAllLostTheirEndsNameRebuild(t *testing.T) {
	t.Parallel()
	withLogs(t, func(ctx context.Context, w *world) {
		b := w.newBrokers()
		var message batch.Builder
		require.NoError(w.t, message.Append(batch.Message{Payload: []byte("the lost message")}))
		_, err := b.open(ctx).Send(ctx, jobs, message.Bytes(), false)
		require.NoError(w.t, err)
		time.Sleep(time.Second)
		for i, c := range b.configs {
			b.stops[i]()
			w.damageLog(c.DataDir, "the lost message", erase)
		}
		for i := range b.configs {
			b.start(i)
		}
		time.Sleep(20 * time.Second)
		for _, g := range b.status(ctx, 0).Groups {
			assert.EqualValues(w.t, groups.UnreadyLostWrites, g.NotReady)
		}
		assert.Contains(w.t, w.logs.linesWith("every voter has lost synced writes"), "rebuild")
	})
}
