package states

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestRecordingsOfTigerBeetleGetTheirVerdicts(t *testing.T) {
	t.Parallel()
	const archive = "../../../../shared/inputs/recordings/tigerbeetle.tar.xz"
	if _, err := os.Stat(archive); err != nil {
		t.Skip("the recordings are not in ../shared")
	}
	if _, err := exec.LookPath("xz"); err != nil {
		t.Skip("xz is not installed")
	}
	dir := t.TempDir()
	require.NoError(t, exec.CommandContext(t.Context(), "tar", "-xf", archive, "-C", dir).Run())
	paths, err := filepath.Glob(dir + "/*/*.jsonl")
	require.NoError(t, err)
	require.NotEmpty(t, paths)
	for _, path := range paths {
		text, err := os.ReadFile(path)
		require.NoError(t, err)
		switch v := check(t, string(text)); filepath.Base(filepath.Dir(path)) {
		case "faulty":
			require.NotNil(t, v.Violation, path)
		case "executes-hollow":
			require.Nil(t, v.Violation, path)
			require.Contains(t, rule(v.Deviation), ExecutesBodies.Name, path)
		default:
			require.Equal(t, Verdict{Counts: v.Counts}, v, path)
		}
	}
}
