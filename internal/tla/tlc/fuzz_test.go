package tlc

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/tla/tlccfg"
)

// FuzzOutput demands that no output of TLC panics, and that only its own word makes a run clean.
func FuzzOutput(f *testing.F) {
	paths, err := filepath.Glob("testdata/output/*.txt")
	require.NoError(f, err)
	for _, path := range paths {
		text, err := os.ReadFile(path)
		require.NoError(f, err)
		f.Add(text)
	}
	config := tlccfg.Parse("SPECIFICATION Spec PROPERTY P")
	f.Fuzz(func(t *testing.T, text []byte) {
		v := &verdict{config: config, log: func(string) {}}
		readMessages(bytes.NewReader(text), v)
		v.nameTemporal()
		if v.status(exitClean) == Clean {
			require.Contains(t, string(text), "2193")
		}
		v.aboutVersion(v.failure(exit{status: 1}))
		v.detail()
		v.badInput(1)
		v.unfinished()
	})
}
