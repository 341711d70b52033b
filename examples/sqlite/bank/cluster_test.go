package bank

import (
	"context"
	"database/sql"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/viewstamp/viewstamp/internal/util/ports"
	"github.com/viewstamp/viewstamp/replicate"
)

const (
	// patience bounds a test that hangs.
	patience = 5 * time.Minute
	// existingTotal is the sum of the balances in an existing database.
	existingTotal = 1000
)

// existingDatabase returns a file that an application without replication has written.
func existingDatabase(t *testing.T) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "bank.db")
	db := pool(file, "")
	_, err := db.Exec(`CREATE TABLE accounts (name TEXT PRIMARY KEY, balance INTEGER);
		WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < ?)
		INSERT INTO accounts SELECT 'old ' || i, 1 FROM n`, existingTotal)
	require.NoError(t, err)
	require.NoError(t, db.Close())
	return file
}

// start returns the nodes of a new cluster from a backup.
func start(t *testing.T, name, backup string, size int) (nodes []*replicate.Node[*Bank]) {
	t.Helper()
	peers, err := ports.Free(size)
	require.NoError(t, err)
	for i := range size {
		directory := t.TempDir()
		config := replicate.Config{
			Dir: filepath.Join(directory, "node"), Cluster: name, Peers: peers, Self: i,
			Log: slog.New(slog.DiscardHandler),
		}
		require.NoError(t, replicate.Restore(config, backup))
		node, err := replicate.OpenFunc(config, func() (*Bank, error) { return Open(directory) })
		require.NoError(t, err)
		t.Cleanup(func() { assert.NoError(t, node.Close()) })
		nodes = append(nodes, node)
	}
	return nodes
}

// query runs queries at a node. It tries again while a busy computer makes the node refuse.
func query(ctx context.Context, t *testing.T, node *replicate.Node[*Bank], queries func(*sql.Tx)) {
	t.Helper()
	read := func(b *Bank) {
		require.NoError(t, b.Query(ctx, func(tx *sql.Tx) error { queries(tx); return nil }))
	}
	require.Eventually(t, func() bool { return node.Read(ctx, read) == nil }, patience,
		10*time.Millisecond)
}

func TestAnImportedDatabaseTakesWritesDuringALongQueryAndABackup(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	first, second := filepath.Join(t.TempDir(), "first"), filepath.Join(t.TempDir(), "second")
	require.NoError(t, Import(existingDatabase(t), first))
	nodes := start(t, "bank", first, 3)
	for _, node := range nodes {
		query(ctx, t, node, func(tx *sql.Tx) { assert.EqualValues(t, existingTotal, total(t, tx)) })
	}

	var acknowledged, submitted atomic.Int64
	var writers sync.WaitGroup
	load, endLoad := context.WithCancel(ctx)
	defer writers.Wait()
	defer endLoad()
	for _, node := range nodes {
		writers.Go(func() {
			for ; load.Err() == nil; time.Sleep(10 * time.Millisecond) { //nolint:forbidigo // Real nodes.
				submitted.Add(1)
				if _, err := node.Submit(ctx, Add("new", 1)); err == nil {
					acknowledged.Add(1)
				}
			}
		})
	}

	require.NoError(t, nodes[0].HandOverTo(ctx, 0))
	applied := func() float64 { return nodes[0].Metrics()["commands_applied_total"] }
	query(ctx, t, nodes[0], func(tx *sql.Tx) {
		before, began := total(t, tx), applied()
		time.Sleep(3 * time.Second) //nolint:forbidigo // It stands for a long query.
		t.Logf("the primary has applied %v commands during the query", applied()-began)
		require.Eventually(t, func() bool { return applied() >= began+20 }, patience, time.Millisecond)
		assert.Equal(t, before, total(t, tx))
	})

	least := acknowledged.Load()
	require.Eventually(t, func() bool { return nodes[0].Backup(ctx, second) == nil }, patience,
		10*time.Millisecond)
	most := submitted.Load()
	query(ctx, t, start(t, "restored", second, 1)[0], func(tx *sql.Tx) {
		assert.GreaterOrEqual(t, total(t, tx), existingTotal+least)
		assert.LessOrEqual(t, total(t, tx), existingTotal+most)
	})
}

func TestADatabaseThatWasNotImportedIsRefusedAndKept(t *testing.T) {
	t.Parallel()
	file := existingDatabase(t)
	before, err := os.ReadFile(file)
	require.NoError(t, err)
	_, err = Open(filepath.Dir(file))
	require.ErrorContains(t, err, "import it")
	after, err := os.ReadFile(file)
	require.NoError(t, err)
	assert.Equal(t, before, after)
	require.ErrorContains(t, Import(file+"-missing", file+".backup"), "expected a table accounts")
}
