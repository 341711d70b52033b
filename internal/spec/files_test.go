package spec

import (
	"io/fs"
	"path"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"
)

func TestEachCfgLiesInTheFolderOfItsModule(t *testing.T) {
	t.Parallel()
	manifest := mustRead(t)
	for _, cfg := range manifest.Cfgs {
		_, err := fs.Stat(embedded, path.Join("cfg", cfg.Module, cfg.Name+".cfg"))
		require.NoError(t, err)
	}
}

func TestFilesHoldsTheWholeManifestUnderItsOldKey(t *testing.T) {
	t.Parallel()
	manifest := mustRead(t)
	files := Files()
	require.NotContains(t, string(files[manifestFile]), `"include"`)
	merged, err := parseManifest(files)
	require.NoError(t, err)
	require.Equal(t, manifest, merged)
	require.Contains(t, merged.Unbroken, "VSR.CommitOrder")
	require.Contains(t, merged.Unbroken, "Merge.TypeOK")
}

func TestTwoCfgsOfOneNameAreRefused(t *testing.T) {
	t.Parallel()
	_, err := filesOf(fstest.MapFS{"cfg/A/x.cfg": {}, "cfg/B/x.cfg": {}})
	require.ErrorContains(t, err, "cfg/B/x.cfg: another module has a cfg of this name")
}

func TestAnErrorNamesTheIncludedFile(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"{\n\"colour\": 1}":              `manifest/M.json:2: unknown field "colour"`,
		`{"include": ["manifest.json"]}`: "manifest/M.json: nested include",
	} {
		_, err := parseManifest(map[string][]byte{
			manifestFile: []byte(`{"include": ["manifest/M.json"]}`), "manifest/M.json": []byte(text),
		})
		require.ErrorContains(t, err, want)
	}
}
