package corpus

import (
	"flag"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/sim/seeds"
	"github.com/viewstamp/viewstamp/internal/util/units"
	"github.com/viewstamp/viewstamp/model/core"
)

var (
	search = flag.String("search", "", "rewrite corpus.txt from these seeds, such as '1..5000 9001'")
	whole  = flag.Bool("whole", false, "with -search: go on after the old corpus is matched")
)

// TestFindACorpus is the program behind "make corpus". It tries the old seeds first, and stops as
// soon as it has found all that those took.
func TestFindACorpus(t *testing.T) {
	if *search == "" {
		t.Skip("run " + Command)
	}
	defer seeds.CollectSeldom()()
	old, err := Embedded()
	require.NoError(t, err)
	candidates, wanted := old.Seeds(), old.Cases()
	for text := range strings.FieldsSeq(*search) {
		from, to, err := units.ParseSeeds(text)
		require.NoError(t, err)
		for seed := from; seed <= to; seed++ {
			candidates = append(candidates, seed)
		}
	}
	if *whole {
		wanted = core.Cases()
	}
	enough := func(c Corpus) bool { return len(c.Lacks(wanted)) == 0 }
	found, err := Run(t.Context(), candidates, enough)
	require.NoError(t, err)
	require.NoError(t, os.WriteFile("corpus.txt", []byte(found.Reduce().String()), 0o600))
	assert.Empty(t, found.Lacks(old.Cases()),
		"corpus.txt has lost these disjuncts: restore it and search more seeds, or repair the simulator")
}

func TestTheFileNamesEachDisjunctOfCoreOnce(t *testing.T) {
	t.Parallel()
	c, err := Embedded()
	require.NoError(t, err)
	assert.Equal(t, embedded, c.Reduce().String(), "run "+Command)
}

func TestReduceDropsTheSeedsThatAddNothing(t *testing.T) {
	t.Parallel()
	c := Corpus{1: {"Merge"}, 2: {"Merge", "Merge/open"}, 3: {"Merge", "Merge/loss"}, 4: nil}
	assert.Equal(t, Corpus{2: {"Merge", "Merge/open"}, 3: {"Merge/loss"}}, c.Reduce())
	assert.Equal(t, []string{"Wipe"}, c.Lacks([]string{"Merge/open", "Wipe"}))
}
