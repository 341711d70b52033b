package specdir_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/tla/specdir"
)

func folderWith(t *testing.T, files string) string {
	t.Helper()
	dir := t.TempDir()
	for name := range strings.FieldsSeq(files) {
		require.NoError(t, os.MkdirAll(filepath.Dir(filepath.Join(dir, name)), 0o755))
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), nil, 0o644))
	}
	return dir
}

func TestAPathNamesAFolderAModuleOrACfg(t *testing.T) {
	t.Parallel()
	dir := folderWith(t, "Raft.tla cfg/Raft/Small.cfg tlc.out")
	for name, want := range map[string]specdir.Location{
		".":                  {Dir: dir},
		"Raft.tla":           {Dir: dir, Module: "Raft"},
		"Raft":               {Dir: dir, Module: "Raft"},
		"cfg/Raft/Small.cfg": {Dir: dir, Cfg: filepath.Join(dir, "cfg/Raft/Small.cfg")},
		"tlc.out":            {},
		"Paxos.tla":          {},
	} {
		at, err := specdir.Locate(filepath.Join(dir, name))
		assert.Equal(t, want, at, name)
		assert.Equal(t, want.Dir == "", err != nil, name)
	}
}

func TestAModuleGetsItsCfgOrAListOfChoices(t *testing.T) {
	t.Parallel()
	for cfgs, want := range map[string]string{
		"Raft.cfg Small.cfg":            `Raft.cfg<nil>`,
		"MC.cfg cfg/MC/A.cfg Small.cfg": `Small.cfg<nil>`,
		"Large.cfg MC.cfg Small.cfg":    `2 cfgs could be meant.*Large.cfg, \S*Small.cfg$`,
		"MC.cfg":                        `have their own modules.*MC.cfg$`,
	} {
		folder, err := specdir.Read(folderWith(t, "Raft.tla MC.tla "+cfgs), nil)
		require.NoError(t, err)
		assert.Regexp(t, want, fmt.Sprint(folder.CfgOf("Raft")))
	}
}
