//go:build unix

package pemfile_test

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/util/pemfile"
)

// save writes a block with a byte order mark, and with the line ends of Windows.
func save(t *testing.T, kind string, der []byte) string {
	t.Helper()
	text := pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: der})
	file := filepath.Join(t.TempDir(), "saved.pem")
	saved := "\ufeff" + strings.ReplaceAll(string(text), "\n", "\r\n")
	require.NoError(t, os.WriteFile(file, []byte(saved), 0o600))
	return file
}

func TestFilesAreReadAsEditorsSaveThemAndHaveAnEnd(t *testing.T) {
	t.Parallel()
	public, private, _ := ed25519.GenerateKey(nil) // It fails only with a given reader.
	template := &x509.Certificate{}
	der, err := x509.CreateCertificate(rand.Reader, template, template, public, private)
	require.NoError(t, err)
	certificate := save(t, "CERTIFICATE", der)
	der, err = x509.MarshalPKCS8PrivateKey(private)
	require.NoError(t, err)
	key := save(t, "PRIVATE KEY", der)

	_, err = pemfile.KeyPair(certificate, key)
	require.NoError(t, err)
	_, all, err := pemfile.Authorities(certificate)
	require.NoError(t, err)
	require.Len(t, all, 1)

	_, _, err = pemfile.Authorities(key)
	require.ErrorContains(t, err, "has no certificate")
	const endless = "/dev/zero has more than 4 MiB"
	_, _, err = pemfile.Authorities("/dev/zero")
	require.ErrorContains(t, err, endless)
	_, err = pemfile.KeyPair("/dev/zero", key)
	require.ErrorContains(t, err, endless)
	_, err = pemfile.KeyPair(certificate, "/dev/zero")
	require.ErrorContains(t, err, endless)
}
