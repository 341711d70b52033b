package linearizability

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestWitnessesOfShippedViolationsAreSmall(t *testing.T) {
	t.Parallel()
	module, err := exec.CommandContext(t.Context(), "go", "list", "-m", "-f", "{{.Dir}}",
		"github.com/anishathalye/porcupine").Output()
	require.NoError(t, err)
	dir := filepath.Join(strings.TrimSpace(string(module)), "test_data")
	for file, left := range map[string]int{
		"jepsen/etcd_000.log": 3, // A read of an overwritten value.
		"jepsen/etcd_081.log": 5,
		"kv/c01-bad.txt":      3, // A get without an append that had returned.
		"kv/c10-bad.txt":      5,
		"kv/c50-bad.txt":      6,
	} {
		t.Run(file, func(t *testing.T) {
			t.Parallel()
			text, err := os.ReadFile(filepath.Join(dir, file))
			require.NoError(t, err)
			format := FormatJepsenEtcd
			if strings.HasPrefix(file, "kv/") {
				format = FormatPorcupineKV
			}
			h := mustLoad(t, string(text), LoadOptions{Format: format})
			report := mustCheck(t, h, CheckOptions{})
			require.Equal(t, Violation, report.Verdict)
			w := report.Witness
			assert.True(t, w.Minimal)
			assert.Len(t, w.Operations, left)
			spec := specifications[h.Model]
			assert.Equal(t, Violation, plainVerdict(spec, w.pointers()))
			require.NotNil(t, w.Conflict)
			assert.Equal(t, w.First, w.Conflict.Widened)
		})
	}
}
