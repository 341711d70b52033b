package spectest_test

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// Go does not document the behaviour on which cache.go rests.
func TestAnEditOfASpecOutsideTheModuleEndsACachedPass(t *testing.T) {
	t.Parallel()
	needTLC(t)
	cfg := module(t, `VARIABLE level
Init == level = 0
Press == level' = (level + 1) % 3
Next == Press`)
	test := func() (string, error) {
		command := exec.CommandContext(t.Context(), "go", "test", "-vet=off", "./outside")
		command.Dir = specs
		command.Env = append(command.Environ(), "LAMP_CFG="+cfg)
		output, err := command.CombinedOutput()
		return string(output), err
	}
	output, err := test()
	require.NoError(t, err, output)
	output, err = test()
	require.NoError(t, err, output)
	assert.NoDirExists(t, filepath.Join(specs, "outside", "testdata"), "the journal's folder")
	if !strings.Contains(output, "(cached)") {
		t.Skip("SKIPPED: go test has not cached the pass")
	}

	// This edit fails before the first step, so no failure is saved in the source tree.
	path := filepath.Join(filepath.Dir(cfg), "M.tla")
	text, err := os.ReadFile(path)
	require.NoError(t, err)
	text = bytes.ReplaceAll(text, []byte("Press"), []byte("Push"))
	require.NoError(t, os.WriteFile(path, text, 0o644))
	output, err = test()
	require.Error(t, err, output)
	assert.Contains(t, output, "Driver.Actions lacks Push")
}
