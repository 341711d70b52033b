package compat

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/ports"
	"github.com/viewstamp/viewstamp/replicate"
)

// The stored cluster of the library was formatted with nodes 0 to 2, and node 3 has replaced node
// 0. It has applied "command 0" to "command 599". The last 100 are in the WAL alone.
const storedCommands = 600

// commandList is the state machine that wrote the stored directories.
type commandList struct{ Items []string }

func (l *commandList) Apply(c replicate.Command) []byte {
	l.Items = append(l.Items, string(c.Data))
	return nil
}

func (l *commandList) Snapshot(w io.Writer) error { return json.NewEncoder(w).Encode(l) }
func (l *commandList) Restore(r io.Reader) error  { return json.NewDecoder(r).Decode(l) }

func TestTheStoredLibraryOfEachReleaseOpensWhole(t *testing.T) {
	t.Parallel()
	forEachStored(t, "library/d1.tar.zst", func(t *testing.T, _, file string) {
		ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
		defer cancel()
		dir := t.TempDir()
		addresses, err := ports.Free(4)
		require.NoError(t, err)
		var nodes []*replicate.Node[*commandList]
		for i := 1; i <= 3; i++ {
			archive := filepath.Join(filepath.Dir(file), fmt.Sprintf("d%d.tar.zst", i))
			untar(t, bytes.NewReader(decompress(t, archive)), dir)
			config := replicate.Config{
				Dir: filepath.Join(dir, fmt.Sprint("d", i)), Cluster: "list", Listen: addresses[i],
				Log: slog.New(slog.DiscardHandler),
			}
			if i < 3 {
				config.Peers, config.Self = addresses[:3], i
			}
			node, err := replicate.Open(config, func() *commandList { return &commandList{} })
			require.NoError(t, err)
			t.Cleanup(func() { assert.NoError(t, node.Close()) })
			nodes = append(nodes, node)
		}
		for i := 1; i <= 3; i++ { // The directories have the ports on which the release ran.
			require.NoError(t, nodes[0].MoveMember(ctx, i, addresses[i]))
		}
		_, err = nodes[0].Submit(ctx, []byte("new"))
		require.NoError(t, err)

		var want []string
		for i := range storedCommands {
			want = append(want, fmt.Sprint("command ", i))
		}
		for _, node := range nodes {
			var got []string
			require.NoError(t, node.Read(ctx, func(l *commandList) { got = slices.Clone(l.Items) }))
			assert.Equal(t, append(want, "new"), got)
		}
	})
}
