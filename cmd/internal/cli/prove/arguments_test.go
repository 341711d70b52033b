package prove

import (
	"io"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

//nolint:paralleltest // It changes the working directory.
func TestAnArgumentIsABuiltInModuleOrElseAPath(t *testing.T) {
	t.Chdir(t.TempDir())
	require.NoError(t, os.Mkdir("own", 0o755))
	for _, name := range []string{"VSR.tla", "Ring.tla", "own/Lock.tla", "own/Lock.cfg"} {
		require.NoError(t, os.WriteFile(name, nil, 0o644))
	}
	for _, c := range []struct{ spec, args, folder, names string }{
		{"", "Ring.tla", ".", "Ring"},
		{"", "own/Lock.cfg", "own", "Lock"},
		{"", "own", "own", ""},
		{"", "./VSR.tla", ".", "VSR"},
		{"", "VSR.tla", "", "VSR.tla"},
		{"own/Lock.tla", "", "own", "Lock"},
		{"own", "Ring.tla", "own", "Ring.tla"},
	} {
		var warnings strings.Builder
		q := request{folder: c.spec}
		names, err := q.takePaths(strings.Fields(c.args), &warnings)
		require.NoError(t, err)
		assert.Equal(t, []string{c.folder, c.names}, []string{q.folder, strings.Join(names, " ")})
		assert.Equal(t, c.folder == "", strings.Contains(warnings.String(), "./VSR.tla"))
	}
	_, err := new(request).takePaths([]string{"Ring.tla", "own"}, io.Discard)
	require.ErrorContains(t, err, "expected one folder")
}
