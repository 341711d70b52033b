package scenario

import (
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/model/core"
)

// Negative controls do not count, because their code has a defect.
func TestEachActionOfCoreOccursInAScenario(t *testing.T) {
	t.Parallel()
	taken := map[core.Kind]bool{}
	files := os.DirFS(filepath.Join("..", "..", "..", "traces", "testdata"))
	require.NoError(t, fs.WalkDir(files, ".", func(path string, e fs.DirEntry, err error) error {
		if err != nil || filepath.Ext(path) != ".txt" || strings.HasPrefix(e.Name(), "twin_") {
			return err
		}
		text, err := fs.ReadFile(files, path)
		require.NoError(t, err)
		blocks, err := parse(path, string(text))
		require.NoError(t, err)
		s := &stage{}
		for _, b := range blocks {
			_, err := s.run(path, b.commands)
			require.NoError(t, err)
		}
		if s.server != nil {
			for kind := range s.server.Taken {
				taken[kind] = true
			}
		}
		return nil
	}))
	for _, kind := range core.Kinds() {
		assert.True(t, taken[kind], "no scenario has the action %s", kind)
	}
}

func TestACommandOfTheServerSaysWhatItNeeds(t *testing.T) {
	t.Parallel()
	for commands, want := range map[string]string{
		"cluster server polcy=replicated":      `does not take "polcy=replicated"`,
		"cluster server seals=false":           `does not take "seals=false"`,
		"cluster\ndrop prepare too=r1":         `does not take "too=r1"`,
		"cluster polcy=replicated":             `does not take "polcy=replicated"`,
		"cluster server\nlose_tail r1 op=1":    "expected an op that it has stored",
		"cluster server\ndrop prepare too=r1":  "expected one of: from= to= op= quiet",
		"cluster server\ncrash r0 r1":          `does not take "r1"`,
		"cluster server\nvoters r0 r0":         "r0 stands twice",
		"cluster server learners=1\nelect r3":  "it is a learner",
		"cluster server level=3":               "expected 4 or 5",
		"cluster server seals level=4":         "level=4 has no seals",
		"cluster learners=1":                   "begin the scenario with 'cluster server'",
		"cluster\nvoters r0":                   "begin the scenario with 'cluster server'",
		"cluster server stepwise\nvoters r0":   "without stepwise",
		"cluster server learners=5":            "expected 1 to 7 in all",
		"cluster server replicas=99":           "expected 1 to 7 in all",
		"cluster server policy=fast":           "expected persisted or replicated",
		"cluster server\nvoters":               "expected the new voters",
		"cluster server\nvoters r0\nvoters r1": "no primary can take a change now",
		"cluster server\nno_space r1":          "use 'hold r1 disk'",
	} {
		_, err := Run("story", commands+"\n----\n")
		assert.ErrorContains(t, err, want, commands)
	}
}
