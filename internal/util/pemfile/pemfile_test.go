//go:build unix

package pemfile_test

import (
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/harness/meshtest"
	"github.com/viewstamp/viewstamp/internal/util/pemfile"
)

func TestFilesAreReadAsEditorsSaveThemAndHaveAnEnd(t *testing.T) {
	t.Parallel()
	files, err := meshtest.NewAuthority(t.TempDir(), "node")
	require.NoError(t, err)
	for _, file := range []string{files.Certificate, files.Key, files.Authority} {
		text, err := os.ReadFile(file)
		require.NoError(t, err)
		saved := "\ufeff" + strings.ReplaceAll(string(text), "\n", "\r\n")
		require.NoError(t, os.WriteFile(file, []byte(saved), 0o600))
	}
	_, err = pemfile.KeyPair(files.Certificate, files.Key)
	require.NoError(t, err)
	_, all, err := pemfile.Authorities(files.Authority)
	require.NoError(t, err)
	require.Len(t, all, 1)

	_, _, err = pemfile.Authorities(files.Key)
	require.ErrorContains(t, err, "has no certificate")
	const endless = "/dev/zero has more than 4 MiB"
	_, _, err = pemfile.Authorities("/dev/zero")
	require.ErrorContains(t, err, endless)
	_, err = pemfile.KeyPair("/dev/zero", files.Key)
	require.ErrorContains(t, err, endless)
	_, err = pemfile.KeyPair(files.Certificate, "/dev/zero")
	require.ErrorContains(t, err, endless)
}
