package recovery

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
)

// The manifest gets a right checksum, or else nearly no input would reach its decoder.
func FuzzManifest(f *testing.F) {
	f.Add([]byte(`{"id":"a","cluster":"c","time":"2020-01-02T03:04:05Z","groups":{"1":`+
		`{"at":12,"bytes":300,"checksum":"00","state_bytes":4}}}`), make([]byte, 300), true)
	f.Add([]byte(`{"groups":{"0":{"at":-1,"bytes":9223372036854775807}}}`), []byte{}, true)
	f.Add([]byte(`{}`), []byte("and no trailer, but enough bytes for one"), false)
	name := filepath.Join(f.TempDir(), "backup")
	f.Fuzz(func(t *testing.T, manifest, groups []byte, hasTrailer bool) {
		content := slices.Concat([]byte(header), groups, manifest)
		if hasTrailer {
			content = append(content, trailer(manifest)...)
		}
		require.NoError(t, os.WriteFile(name, content, 0o600))
		b, err := Open(name)
		if err != nil {
			require.ErrorContains(t, err, name)
			return
		}
		defer b.Close()
		for id := range b.Groups {
			_, err := b.Read(id)
			require.Error(t, err, "the file has no snapshot with a right checksum")
		}
	})
}
