package mutants

import (
	"fmt"
	"io/fs"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// tree returns the root of this source tree and its patches.
func tree(t *testing.T) (string, []Patch) {
	t.Helper()
	root, err := FindTree(".")
	require.NoError(t, err)
	patches, err := Read(root)
	require.NoError(t, err)
	return root, patches
}

// filesIn reads the files of a tree, by their paths in a patch.
func filesIn(root string) func(string) ([]byte, error) {
	return os.DirFS(root).(fs.ReadFileFS).ReadFile
}

func runnerOf(t *testing.T, root string) *Runner {
	t.Helper()
	r, err := NewRunner(root)
	require.NoError(t, err)
	t.Cleanup(func() { assert.NoError(t, r.Close()) })
	return r
}

// A patch that no longer applies must be noticed by whoever changes the code, not later.
func TestEachPatchApplies(t *testing.T) {
	t.Parallel()
	root, patches := tree(t)
	for _, p := range patches {
		files, err := p.Apply(filesIn(root))
		if assert.NoError(t, err) { // All that are stale are named at once.
			require.NotEmpty(t, files)
		}
	}
}

func TestEachRuleThatHasCodeIsBroken(t *testing.T) {
	t.Parallel()
	_, patches := tree(t)
	broken, bugs := map[string]bool{}, map[string]bool{}
	for _, p := range patches {
		for _, rule := range p.Rules {
			broken[rule] = true
		}
		bugs[p.Like] = true
	}
	for number := 1; number <= 24; number++ {
		rule := fmt.Sprintf("R%d", number)
		require.True(t, broken[rule], "no mutant breaks %s", rule)
	}
	for _, seed := range []string{"iggy#4294", "iggy#4075", "iggy#4632", "iggy#3767"} {
		require.True(t, bugs[seed], "no mutant is like %s", seed)
	}
}

func TestTheTableKeepsItsSeconds(t *testing.T) {
	t.Parallel()
	p, err := Parse("x_triples", strings.Replace(example, "what is", "a | b is", 1))
	require.NoError(t, err)
	other := p
	other.Name = "y"
	table := Table([]Patch{p, other}, map[string]float64{"x_triples": 1.26})
	require.Contains(t, table, "2 mutants: unit 2. They break R1 R20.")
	require.Contains(t, table, `| a \| b is wrong, said in two lines |`)
	require.Contains(t, table, "1.3 |")
}

func TestOutsideOfASourceTreeThereIsNothingToTry(t *testing.T) {
	t.Parallel()
	var unavailable *Unavailable
	_, err := FindTree(t.TempDir())
	require.ErrorAs(t, err, &unavailable)
	_, err = Read(t.TempDir())
	require.Error(t, err)
}

// No t.Parallel: the environment is the process's.
func TestWithoutTheGoToolThereIsNothingToTry(t *testing.T) {
	t.Setenv("PATH", t.TempDir())
	_, err := NewRunner(t.TempDir())
	var unavailable *Unavailable
	require.ErrorAs(t, err, &unavailable)
	require.Contains(t, unavailable.Reason, "Go tool")
}
