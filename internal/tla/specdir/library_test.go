package specdir

import (
	"archive/zip"
	"bytes"
	"os"
	"path/filepath"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestTheLibrariesOfTheEnvironmentComeLast(t *testing.T) {
	t.Chdir(t.TempDir())
	files := fstest.MapFS{}
	for _, path := range []string{"own/A", "flag/A", "flag/B", "env/B", "env/C"} {
		files[path+".tla"] = &fstest.MapFile{Data: []byte(path)}
	}
	require.NoError(t, os.CopyFS(".", files))
	t.Setenv(EnvLibrary, "env"+string(filepath.ListSeparator))
	f, err := Read("own", []string{"flag"})
	require.NoError(t, err)
	for module, source := range map[string]string{"A": "own/A", "B": "flag/B", "C": "env/C"} {
		assert.Equal(t, source, string(f.Modules[module+".tla"]))
		assert.Equal(t, module == "A", IsOwn(f.Modules, f.ClassPath, module), module)
	}
	t.Setenv(EnvLibrary, "gone")
	_, err = Read("own", nil)
	assert.ErrorContains(t, err, "VIEWSTAMP_LIBRARY names gone")
}

func TestASecondTLCStaysOffTheClassPath(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	jar := func(class string) *fstest.MapFile {
		var archive bytes.Buffer
		w := zip.NewWriter(&archive)
		require.NoError(t, w.AddFS(fstest.MapFS{class: {}}))
		require.NoError(t, w.Close())
		return &fstest.MapFile{Data: archive.Bytes()}
	}
	require.NoError(t, os.CopyFS(dir, fstest.MapFS{
		"A.tla": {}, "tla2tools.jar": jar("tlc2/TLC.class"), "lib.jar": jar("Lib.class"),
	}))
	f, err := Read(dir, []string{filepath.Join(dir, "tla2tools.jar")})
	require.NoError(t, err)
	assert.Equal(t, []string{dir, filepath.Join(dir, "lib.jar")}, f.ClassPath)
}

func TestAFetchedModuleComesOnlyWhereTheUserHasNone(t *testing.T) {
	t.Parallel()
	jar := filepath.Join(t.TempDir(), "lib.jar")
	var archive bytes.Buffer
	w := zip.NewWriter(&archive)
	require.NoError(t, w.AddFS(fstest.MapFS{"Graphs.tla": {}}))
	require.NoError(t, w.Close())
	require.NoError(t, os.WriteFile(jar, archive.Bytes(), 0o600))
	f := Folder{ClassPath: []string{jar}, Modules: map[string][]byte{
		"M.tla":         []byte("EXTENDS Naturals, Graphs \\* , Bitwise\nS == INSTANCE SequencesExt"),
		"Functions.tla": []byte("mine"),
	}}
	var supplied []string
	require.NoError(t, f.addFetched("cache", func(_, module string) ([]byte, error) {
		supplied = append(supplied, module)
		return []byte("EXTENDS Functions, Folds"), nil
	}))
	assert.Equal(t, []string{"SequencesExt", "Folds"}, supplied)
	assert.Contains(t, f.AboutOverrides("column 9 in SequencesExt"), "Java overrides are missing")
	assert.Equal(t, "mine", string(f.Modules["Functions.tla"]))
}
