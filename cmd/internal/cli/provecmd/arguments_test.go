package provecmd

import (
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestAnArgumentIsAPathOrElseABuiltInModule(t *testing.T) {
	t.Chdir(t.TempDir())
	require.NoError(t, os.Mkdir("own", 0o755))
	require.NoError(t, os.Mkdir("Core", 0o755))
	for _, name := range []string{"VSR.tla", "Ring.tla", "own/Lock.tla", "own/Lock.cfg"} {
		require.NoError(t, os.WriteFile(name, nil, 0o644))
	}
	for _, c := range []struct{ spec, args, folder, names string }{
		{"", "Ring.tla", ".", "Ring"},
		{"", "own/Lock.cfg", "own", "Lock"},
		{"", "own", "own", ""},
		{"", "./VSR.tla", ".", "VSR"},
		{"", "VSR.tla", ".", "VSR"},
		{"", "VSR", ".", "VSR"},
		{"", "vsr", ".", "VSR"},
		{"", "Core", "", "Core"}, // The folder of that name has no modules.
		{"", "Failover.tla", "", "Failover.tla"},
		{"own/Lock.tla", "", "own", "Lock"},
		{"own", "Ring.tla", "own", "Ring.tla"},
	} {
		q := request{folder: c.spec}
		names, err := q.takePaths(strings.Fields(c.args))
		require.NoError(t, err)
		assert.Equal(t, []string{c.folder, c.names}, []string{q.folder, strings.Join(names, " ")})
	}
	_, err := new(request).takePaths([]string{"Ring.tla", "own"})
	require.ErrorContains(t, err, "expected one folder")
	_, err = new(request).takePaths([]string{"./Failover.tla"})
	require.ErrorIs(t, err, os.ErrNotExist)
}
