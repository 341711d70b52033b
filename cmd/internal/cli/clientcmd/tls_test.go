package clientcmd_test

import (
	"fmt"
	"io"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/harness/meshtest"
)

func TestTheFlagsOfTLSHaveVariables(t *testing.T) {
	files, err := meshtest.NewAuthority(t.TempDir(), "127.0.0.1")
	require.NoError(t, err)
	a := newNodeIn(t, filepath.Join(t.TempDir(), "data"), io.Discard,
		fmt.Sprintf("[clients.tls]\ncertificate = %q\nkey = %q\nauthority = %q", files.Certificate,
			files.Key, files.Authority))
	t.Setenv("VIEWSTAMP_TLS", "yes please")
	assert.Contains(t, a.fails("ping"), "expected true or false")
	t.Setenv("VIEWSTAMP_TLS", "true")
	assert.Contains(t, a.fails("ping --timeout 1s"), "check --tls-authority")
	t.Setenv("VIEWSTAMP_TLS", "")
	t.Setenv("VIEWSTAMP_TLS_AUTHORITY", files.Authority)
	t.Setenv("VIEWSTAMP_TLS_CERTIFICATE", files.Certificate)
	t.Setenv("VIEWSTAMP_TLS_KEY", files.Key)
	a.ok("ping")
	assert.Contains(t, a.fails("ping --tls-authority "+files.Key), "has no certificate")
}
