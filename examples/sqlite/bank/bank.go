package bank

import (
	"context"
	"crypto/sha256"
	"database/sql"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"strconv"

	"github.com/viewstamp/viewstamp/replicate"
)

// Bank is a [replicate.Durable], a [replicate.Freezer] and a [replicate.Digester].
type Bank struct {
	file string
	options
	// writer has one connection. readers has one for each open query and frozen snapshot.
	writer, readers *sql.DB
	// gate keeps those readers from letting the WAL grow without bound.
	gate readGate
	// index and digest are those in the file. The digest is the XOR of the hashes of all accounts.
	index  uint64
	digest int64
}

var (
	_ replicate.Durable  = (*Bank)(nil)
	_ replicate.Freezer  = (*Bank)(nil)
	_ replicate.Digester = (*Bank)(nil)
)

// Traits lets commands go on during queries.
func (*Bank) Traits() replicate.Traits { return replicate.Traits{IsolatedReads: true} }

// change is a command.
type change struct {
	Account string
	Amount  int64
}

// Add returns the command that adds an amount to an account, which it opens if necessary. The
// result is the new balance in decimal. It is empty, and nothing changes, if the balance would be
// negative or too large.
func Add(account string, amount int64) []byte {
	command, _ := json.Marshal(change{account, amount}) // Its types have an encoding.
	return command
}

// querier is a pool or a transaction.
type querier interface {
	QueryRowContext(ctx context.Context, query string, args ...any) *sql.Row
}

// balanceOf returns 0 for an account that does not exist.
func balanceOf(ctx context.Context, db querier, account string) (balance int64, err error) {
	const query = `SELECT coalesce((SELECT balance FROM accounts WHERE name = ?), 0)`
	err = db.QueryRowContext(ctx, query, account).Scan(&balance)
	return balance, err
}

// Balance returns the balance of an account. Call it in the function of a read.
func (b *Bank) Balance(ctx context.Context, account string) (int64, error) {
	if err := b.awaitRead(ctx); err != nil {
		return 0, err
	}
	defer b.endRead()
	return balanceOf(ctx, b.readers, account)
}

// Query runs any queries on one consistent state. They cannot write. Call it in the function of a
// read.
func (b *Bank) Query(ctx context.Context, queries func(*sql.Tx) error) error {
	if err := b.awaitRead(ctx); err != nil {
		return err
	}
	defer b.endRead()
	tx, err := b.readers.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer func() { _ = tx.Rollback() }() // It has only read.
	return queries(tx)
}

// ApplyBatch implements [replicate.Durable].
func (b *Bank) ApplyBatch(commands []replicate.Command) ([][]byte, error) {
	tx, err := b.writer.Begin()
	if err != nil {
		return nil, err
	}
	defer func() { _ = tx.Rollback() }() // It does nothing after Commit.
	results := make([][]byte, len(commands))
	for i, c := range commands {
		if results[i], err = b.apply(tx, c.Data); err != nil {
			return nil, err
		}
		b.index = c.Index
	}
	_, err = tx.Exec(`UPDATE replication SET applied = ?, digest = ?`, int64(b.index), b.digest)
	if err != nil {
		return nil, err
	}
	err = tx.Commit()
	b.committed()
	b.limitWAL()
	return results, err
}

// apply refuses a command by its result. An error would stop every node, again after each restart.
func (b *Bank) apply(tx *sql.Tx, command []byte) (result []byte, err error) {
	var c change
	if json.Unmarshal(command, &c) != nil || c.Account == "" {
		return nil, nil
	}
	old, err := balanceOf(context.Background(), tx, c.Account)
	if err != nil || old < 0 || c.Amount > math.MaxInt64-old || old+c.Amount < 0 {
		return nil, err
	}
	balance := old + c.Amount
	b.digest ^= hashOf(c.Account, old) ^ hashOf(c.Account, balance)
	_, err = tx.Exec(`INSERT INTO accounts (name, balance) VALUES (?, ?)
		ON CONFLICT (name) DO UPDATE SET balance = excluded.balance`, c.Account, balance)
	return strconv.AppendInt(nil, balance, 10), err
}

// hashOf returns an account's share of the digest. An empty account counts as none.
func hashOf(account string, balance int64) int64 {
	if balance == 0 {
		return 0
	}
	sum := sha256.Sum256(fmt.Append(nil, balance, " ", account))
	return int64(binary.BigEndian.Uint64(sum[:]))
}

// Apply implements [replicate.Machine]. The node calls [Bank.ApplyBatch] instead.
func (b *Bank) Apply(c replicate.Command) []byte {
	results, err := b.ApplyBatch([]replicate.Command{c})
	if err != nil {
		panic(err)
	}
	return results[0]
}

// AppliedIndex implements [replicate.Durable].
func (b *Bank) AppliedIndex() (uint64, error) { return b.index, nil }

// StateDigest implements [replicate.Digester].
func (b *Bank) StateDigest() []byte { return binary.BigEndian.AppendUint64(nil, uint64(b.digest)) }

// Sync implements [replicate.Durable]. A commit in mode FULL syncs the WAL with all earlier ones.
// Unlike wal_checkpoint, it does not wait for readers.
func (b *Bank) Sync() error {
	if b.unsynced {
		return nil
	}
	_, err := b.writer.Exec(`PRAGMA synchronous = FULL;
		UPDATE replication SET syncs = syncs + 1;
		PRAGMA synchronous = NORMAL`)
	return err
}

// Close implements [replicate.Durable]. The last connection moves the WAL into the file.
func (b *Bank) Close() error { return errors.Join(b.readers.Close(), b.writer.Close()) }
