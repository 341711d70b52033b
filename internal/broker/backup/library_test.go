package backup_test

import (
	"io"
	"log/slog"
	"os"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/broker/backup"
	"github.com/viewstamp/viewstamp/replicate"
)

type stateless struct{}

func (stateless) Apply(replicate.Command) []byte { return nil }
func (stateless) Snapshot(io.Writer) error       { return nil }
func (stateless) Restore(io.Reader) error        { return nil }

func TestADirectoryOfTheLibraryIsRefused(t *testing.T) {
	t.Parallel()
	config := replicate.Config{
		Dir: t.TempDir(), Cluster: "c", Peers: []string{"127.0.0.1:0"},
		Log: slog.New(slog.DiscardHandler),
	}
	require.NoError(t, replicate.Format(config, replicate.NewCluster))
	node, err := replicate.Open(config, func() stateless { return stateless{} })
	require.NoError(t, err)
	_, err = node.Submit(t.Context(), []byte("x"))
	require.NoError(t, err)
	killed := t.TempDir() // It has a log, and no snapshot.
	require.NoError(t, os.CopyFS(killed, os.DirFS(config.Dir)))
	require.NoError(t, node.Close())
	for _, directory := range []string{killed, config.Dir} {
		_, _, err = backup.Salvage([]string{directory}, nil)
		require.ErrorContains(t, err, "replicate.Recover")
	}
}
