package journal_test

import (
	"context"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/models/journal"
	"github.com/viewstamp/viewstamp/model/explore"
)

// What an observer says of a boot is what the model's boot does.
func TestAnObserverSeesWhatBootDoes(t *testing.T) {
	t.Parallel()
	c := journalCfg(t, "journal-graph-misdirect")
	observer := journal.NewObserver(c)
	boots := 0
	err := explore.EachCover(context.Background(), journal.Journal(c), 0,
		func(path []explore.Step[journalState, journalAction]) error {
			for i := range path {
				if path[i].Action.Kind != journal.Boot {
					continue
				}
				boots++
				s, after := path[i-1].State, path[i].State
				require.Equal(t, after, observer.Boot(s))
				if after.Status != journal.Running {
					continue
				}
				scan := observer.Scan(s)
				require.Equal(t, after.Written+1, scan.End)
				require.False(t, scan.Uses(scan.End))
				if scan.Rot || observer.Misplaced(s) {
					require.True(t, after.InDoubt)
				}
			}
			return nil
		})
	require.NoError(t, err)
	assert.Positive(t, boots)
}

func TestALogIsMadeOfItsViews(t *testing.T) {
	t.Parallel()
	logs := 0
	journal.EachLog(func(l journal.Log) {
		logs++
		require.Equal(t, l, journal.LogOf(l.Views()...))
	})
	assert.Equal(t, 21, logs)
	assert.Equal(t, uint8(2), journal.NewObserver(journalCfg(t, "journal")).Unknown())
}
