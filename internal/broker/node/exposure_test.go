package node_test

import (
	"log/slog"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/broker/node"
)

// The directory does not exist, so a node that accepts the address fails at its next step.
func TestANodeTakesNoClearPasswordsFromTheNetwork(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		settings []string
		refuses  bool
	}{
		{[]string{"listen.client=192.0.2.1:7101"}, true},
		{[]string{"listen.client=:7101"}, true},
		{[]string{"listen.client=[::]:7101"}, true},
		{[]string{"listen.client=localhost:7101"}, false},
		{[]string{"listen.client=[::1]:7101"}, false},
		{[]string{"listen.client=:7101", "clients.tls.off=true"}, false},
		{[]string{"listen.client=:7101", "clients.tls.certificate=a", "clients.tls.key=b"}, false},
	} {
		directory := filepath.Join(t.TempDir(), "data")
		config, err := load(t, small, nil, append(c.settings, "data_dir="+directory))
		require.NoError(t, err)
		_, err = node.Start(config, slog.New(slog.DiscardHandler))
		if c.refuses {
			require.ErrorContains(t, err, "clients.tls.certificate and clients.tls.key, or")
			require.ErrorContains(t, err, "VIEWSTAMP_CLIENTS_TLS_OFF=true")
		} else {
			require.ErrorContains(t, err, "viewstamp format", c.settings)
		}
		assert.NoDirExists(t, directory)
	}
}

func TestANodeRefusesClearPasswordsBeforeItJoins(t *testing.T) {
	t.Parallel()
	config, err := load(t, "", nil, []string{
		"data_dir=" + t.TempDir(), "listen.client=:7101", "cluster.address=127.0.0.1:1",
		"cluster.join=127.0.0.1:2",
	})
	require.NoError(t, err)
	require.ErrorContains(t, node.Join(t.Context(), config, slog.New(slog.DiscardHandler)),
		"clients.tls.off")
}
