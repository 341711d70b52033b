package bank

import (
	"context"
	"database/sql"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/viewstamp/viewstamp/replicate"
	"github.com/viewstamp/viewstamp/replicate/replicatetest"
)

// openSimulated omits the syncs, because the simulator copies the files to crash a machine.
func openSimulated(directory string) (*Bank, error) {
	return open(directory, options{unsynced: true, committed: replicatetest.CrashPoint})
}

// audited is a bank whose digest also lists its accounts. The stored digest alone would stay right
// if accounts were lost.
type audited struct{ *Bank }

func openAudited(directory string) (audited, error) {
	b, err := openSimulated(directory)
	return audited{b}, err
}

func (a audited) StateDigest() []byte {
	const query = `SELECT json_group_object(name, balance ORDER BY name) FROM accounts`
	var accounts string
	if err := a.writer.QueryRow(query).Scan(&accounts); err != nil {
		panic(err) // The simulator reports it.
	}
	return append(a.Bank.StateDigest(), accounts...)
}

func total(t *testing.T, tx *sql.Tx) (sum int64) {
	t.Helper()
	require.NoError(t, tx.QueryRow(`SELECT coalesce(sum(balance), 0) FROM accounts`).Scan(&sum))
	return sum
}

func operate(c *replicatetest.Client[audited]) {
	if c.ID > 0 {
		_, _ = c.Node().Submit(c.Context(), Add(fmt.Sprint(c.Rand.IntN(8)), c.Rand.Int64N(100)-40))
		c.Sleep(100 * time.Millisecond) // Each command costs several copies of the database.
		return
	}
	_ = c.Node().Read(c.Context(), func(b audited) {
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
	test := replicatetest.Test[audited]{
		Open: openAudited, Client: operate, Seeds: 20,
	}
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

func TestImportRefusesASchemaOnWhichACommandCouldFail(t *testing.T) {
	t.Parallel()
	const plain = accountsTable + "; "
	for _, each := range []struct{ schema, refusal string }{
		{plain + `CREATE INDEX rich ON accounts (balance); CREATE TABLE other (x)`, ""},
		{`"Accounts"(name text not null primary key, balance integer default 0) STRICT`, ""},
		{`other (x)`, "no accounts"},
		{`accounts (id INTEGER PRIMARY KEY, name TEXT, balance INTEGER)`, "id INTEGER"},
		{`accounts (name TEXT PRIMARY KEY, balance INTEGER CHECK (balance < 9))`, "CHECK"},
		{`accounts (name TEXT PRIMARY KEY COLLATE NOCASE, balance INTEGER)`, "NOCASE"},
		{plain + `CREATE UNIQUE INDEX one ON accounts (balance)`, `index "one"`},
		{plain + `CREATE INDEX parsed ON accounts (json(name))`, `index "parsed"`},
		{plain + `CREATE TRIGGER audit AFTER INSERT ON accounts BEGIN SELECT 1; END`, "trigger"},
		{plain + `INSERT INTO accounts VALUES ('a', 1.5)`, "another type"},
		{plain + `CREATE TABLE Replication (x)`, "drop it"},
	} {
		file := filepath.Join(t.TempDir(), "old.db")
		db := pool(file, "_pragma=synchronous(OFF)")
		_, err := db.Exec(`CREATE TABLE ` + each.schema)
		require.NoError(t, err)
		require.NoError(t, db.Close())
		if err := Import(file, file+".backup"); each.refusal == "" {
			require.NoError(t, err)
		} else {
			require.ErrorContains(t, err, each.refusal)
		}
	}
}

// Each query ends only after the next one has begun, unless that one is made to wait.
func TestOverlappingQueriesLetTheWALRestart(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		b, err := openSimulated(t.TempDir())
		require.NoError(t, err)
		defer func() { require.NoError(t, b.Close()) }()
		previous := make(chan struct{})
		defer func() { close(previous); synctest.Wait() }()
		for index := range uint64(100) {
			end := make(chan struct{})
			go func() {
				assert.NoError(t, b.Query(t.Context(), func(tx *sql.Tx) error {
					defer func() { <-end }()
					return tx.QueryRow(`SELECT applied FROM replication`).Scan(new(int))
				}))
			}()
			synctest.Wait()
			close(previous)
			previous = end
			synctest.Wait()
			b.Apply(replicate.Command{Data: Add(fmt.Sprintf("%-200000d", index), 1), Index: index + 1})
			wal, err := os.Stat(b.file + "-wal")
			require.NoError(t, err)
			require.Less(t, wal.Size(), int64(drainBytes+walBytes))
		}
	})
}
