package bank

import (
	"context"
	"database/sql"
	"fmt"
	"math"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/viewstamp/viewstamp/replicate"
	"github.com/viewstamp/viewstamp/replicate/replicatetest"
)

// openSimulated omits the syncs, because the simulator copies the files to crash a machine.
func openSimulated(directory string) (*Bank, error) {
	return open(directory, options{unsynced: true, committed: replicatetest.CrashPoint})
}

func total(t *testing.T, tx *sql.Tx) (sum int64) {
	t.Helper()
	require.NoError(t, tx.QueryRow(`SELECT coalesce(sum(balance), 0) FROM accounts`).Scan(&sum))
	return sum
}

func operate(c *replicatetest.Client[*Bank]) {
	if c.ID > 0 {
		_, _ = c.Node().Submit(c.Context(), Add(fmt.Sprint(c.Rand.IntN(8)), c.Rand.Int64N(100)-40))
		c.Sleep(100 * time.Millisecond) // Each command costs several copies of the database.
		return
	}
	_ = c.Node().Read(c.Context(), func(b *Bank) {
		require.NoError(c.T, b.Query(context.Background(), func(tx *sql.Tx) error {
			before := total(c.T, tx)
			c.Sleep(300 * time.Millisecond)
			require.Equal(c.T, before, total(c.T, tx), "commands are invisible to an open query")
			return nil
		}))
	})
}

func TestTheBankSurvivesSimulatedFaults(t *testing.T) {
	t.Parallel()
	test := replicatetest.Test[*Bank]{Open: openSimulated, Client: operate, Seeds: 20}
	if testing.Short() {
		test.Seeds = 1
	}
	replicatetest.Run(t, test)
}

func TestARefusedCommandChangesOnlyTheIndex(t *testing.T) {
	t.Parallel()
	b, err := openSimulated(t.TempDir())
	require.NoError(t, err)
	defer func() { require.NoError(t, b.Close()) }()
	require.Equal(t, "5", string(b.Apply(replicate.Command{Data: Add("a", 5), Index: 1})))
	digest := b.StateDigest()
	for i, data := range [][]byte{nil, Add("", 1), Add("a", -6), Add("a", math.MaxInt64)} {
		require.Empty(t, b.Apply(replicate.Command{Data: data, Index: uint64(i + 2)}))
		require.Equal(t, uint64(i+2), b.index)
		require.Equal(t, digest, b.StateDigest())
	}
}
