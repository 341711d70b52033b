package specdir

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestAFileMayHaveSeveralModules(t *testing.T) {
	t.Parallel()
	const (
		first  = "---- MODULE A ----\nEXTENDS B\n---- MODULE Inner ----\n====\n====\nA remark.\n"
		second = "---- MODULE B ----\nX == 1\n====\n"
		third  = "---- MODULE C ----\n====\n"
		ownC   = "---- MODULE C ----\nY == 2\n====\n"
	)
	dir := t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(dir, "A.tla"), []byte(first+second+third), 0o644))
	require.NoError(t, os.WriteFile(filepath.Join(dir, "C.tla"), []byte(ownC), 0o644))
	folder, err := Read(dir, nil)
	require.NoError(t, err)
	assert.Equal(t, []string{"A", "C"}, folder.Own)
	assert.Equal(t, map[string][]byte{
		"A.tla": []byte(first + second + third), "B.tla": []byte("\n\n\n\n\n\n" + second),
		"C.tla": []byte(ownC),
	}, folder.Modules)
}
