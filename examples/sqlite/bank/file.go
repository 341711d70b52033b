package bank

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io"
	"net/url"
	"os"
	"path/filepath"

	"github.com/viewstamp/viewstamp/replicate"
	"modernc.org/sqlite"
)

// options are for tests.
type options struct {
	// unsynced omits all syncs.
	unsynced bool
	// committed is called after each transaction of commands.
	committed func()
}

// Open opens or creates the bank in a directory.
func Open(directory string) (*Bank, error) { return open(directory, options{committed: func() {}}) }

func open(directory string, o options) (*Bank, error) {
	b := &Bank{file: filepath.Join(directory, "bank.db"), options: o}
	if _, err := os.Stat(b.file); errors.Is(err, os.ErrNotExist) {
		if err = b.prepare(func(io.Writer) error { return nil }); err == nil {
			err = b.install()
		}
		if err != nil {
			return nil, fmt.Errorf("create %s: %w", b.file, err)
		}
	}
	return b, b.connect()
}

// address returns the name under which the driver opens a file with some parameters.
func address(file, parameters string) string {
	return "file:" + (&url.URL{Path: file}).EscapedPath() + "?_pragma=busy_timeout(5000)&" + parameters
}

// pool returns the connections to a file. They are opened at their first use.
func pool(file, parameters string) *sql.DB {
	db, _ := sql.Open("sqlite", address(file, parameters)) // It fails only for an unknown driver.
	return db
}

// synchronous returns the parameter for a file that is written. In mode NORMAL a power cut can lose
// the last transactions, but no part of one.
func (b *Bank) synchronous() string {
	if b.unsynced {
		return "_pragma=synchronous(OFF)"
	}
	return "_pragma=synchronous(NORMAL)"
}

// connect refuses a database that was copied into the directory, because other nodes lack its rows.
func (b *Bank) connect() error {
	shrinks := fmt.Sprintf("&_pragma=journal_size_limit(%d)", walBytes)
	b.writer = pool(b.file, b.synchronous()+shrinks)
	b.readers = pool(b.file, "_pragma=query_only(1)")
	b.writer.SetMaxOpenConns(1)
	err := b.writer.QueryRow(`SELECT applied, digest FROM replication`).Scan(&b.index, &b.digest)
	if err == nil {
		_, err = b.writer.Exec(`PRAGMA journal_mode = WAL`)
	}
	if err != nil {
		return errors.Join(fmt.Errorf("open %s: %w; if no cluster has written this database, import it",
			b.file, err), b.Close())
	}
	return nil
}

// prepare writes the file that [Bank.install] puts in place of the bank's own.
func (b *Bank) prepare(fill func(io.Writer) error) error {
	name := b.file + ".new"
	file, err := os.Create(name)
	if err != nil {
		return err
	}
	if err := errors.Join(fill(file), file.Close()); err != nil {
		return err
	}
	db := pool(name, "_pragma=journal_mode(OFF)&_pragma=synchronous(OFF)") // A crash discards it.
	db.SetMaxOpenConns(1)
	return errors.Join(addTables(db), db.Close(), b.syncFile(name))
}

// install replaces the bank's file, which must be closed. A crash leaves the old or the new one.
func (b *Bank) install() error {
	if err := os.Rename(b.file+".new", b.file); err != nil {
		return err
	}
	return b.syncFile(filepath.Dir(b.file))
}

func (b *Bank) syncFile(name string) error {
	if b.unsynced {
		return nil
	}
	file, err := os.Open(name)
	if err != nil {
		return err
	}
	return errors.Join(file.Sync(), file.Close())
}

func isReplicated(db *sql.DB) (found bool, err error) {
	const query = `SELECT count(*) > 0 FROM sqlite_schema WHERE name = 'replication' COLLATE NOCASE`
	err = db.QueryRow(query).Scan(&found)
	return found, err
}

// addTables completes a database that is new or imported. It then has index 0.
func addTables(db *sql.DB) error {
	complete, err := isReplicated(db)
	if err != nil || complete {
		return err
	}
	_, err = db.Exec(`CREATE TABLE IF NOT EXISTS ` + accountsTable + `;
		CREATE TABLE replication (applied INTEGER, digest INTEGER, syncs INTEGER)`)
	if err != nil {
		return err
	}
	digest, err := digestOf(db)
	if err == nil {
		_, err = db.Exec(`INSERT INTO replication VALUES (0, ?, 0)`, digest)
	}
	return err
}

func digestOf(db *sql.DB) (digest int64, err error) {
	rows, err := db.Query(`SELECT name, balance FROM accounts`)
	if err != nil {
		return 0, err
	}
	for rows.Next() && err == nil {
		var c change
		err = rows.Scan(&c.Account, &c.Amount)
		digest ^= hashOf(c.Account, c.Amount)
	}
	return digest, errors.Join(err, rows.Err(), rows.Close())
}

// Restore implements [replicate.Machine].
func (b *Bank) Restore(r io.Reader) error {
	if err := b.prepare(func(w io.Writer) error { _, err := io.Copy(w, r); return err }); err != nil {
		return err
	}
	if err := b.Close(); err != nil {
		return err
	}
	if _, err := os.Stat(b.file + "-wal"); err == nil { // SQLite would apply it to the new file.
		return fmt.Errorf("another process has opened %s: stop it", b.file)
	}
	if err := b.install(); err != nil {
		return err
	}
	return b.connect()
}

// Snapshot implements [replicate.Machine]. It writes a database file.
func (b *Bank) Snapshot(w io.Writer) error { return b.Freeze()(w) }

// Freeze implements [replicate.Freezer]. A read transaction keeps the present state.
func (b *Bank) Freeze() func(io.Writer) error {
	b.beginRead()
	write := freeze(b.readers, b.file+".copy")
	return func(w io.Writer) error {
		defer b.endRead()
		return write(w)
	}
}

// freeze begins a read transaction. The function that it returns copies that state by way of a
// scratch file.
func freeze(db *sql.DB, scratch string) func(io.Writer) error {
	ctx := context.Background()
	conn, err := db.Conn(ctx)
	if err != nil {
		return func(io.Writer) error { return err }
	}
	// A transaction gets its state at its first read.
	_, err = conn.ExecContext(ctx, `BEGIN; SELECT count(*) FROM sqlite_schema`)
	return func(w io.Writer) error {
		defer func() { _ = os.Remove(scratch) }()
		if err == nil {
			err = conn.Raw(func(driver any) error { return copyPages(driver, scratch) })
		}
		_, ended := conn.ExecContext(ctx, `ROLLBACK`)
		if err := errors.Join(err, ended, conn.Close()); err != nil {
			return err
		}
		file, err := os.Open(scratch)
		if err != nil {
			return err
		}
		_, err = io.Copy(w, file)
		return errors.Join(err, file.Close())
	}
}

// copyPages uses SQLite's backup interface, because VACUUM INTO cannot run in a transaction.
func copyPages(driver any, to string) error {
	_ = os.Remove(to) // A crash may have left one.
	backup, err := driver.(interface {
		NewBackup(string) (*sqlite.Backup, error)
	}).NewBackup(address(to, "_pragma=journal_mode(OFF)&_pragma=synchronous(OFF)"))
	if err != nil {
		return err
	}
	_, err = backup.Step(-1)
	return errors.Join(err, backup.Finish())
}

// Import writes a backup from a database that has the table accounts, for [replicate.Restore]. It
// only reads the database.
func Import(database, backup string) error {
	db := pool(database, "mode=ro")
	defer func() { _ = db.Close() }() // It was only read.
	if err := checkAccounts(db); err != nil {
		return fmt.Errorf("%s: %w, expected a table %s: move the rows into such a table in a copy",
			database, err, accountsTable)
	}
	// replicate.Import continues after the index of a Durable, but source is none, so the new log
	// begins at op 1. A table of an earlier cluster would bring a higher index into the restored file.
	if replicated, err := isReplicated(db); err != nil || replicated {
		return errors.Join(err, fmt.Errorf("%s has a table replication: drop it in a copy", database))
	}
	return replicate.Import(source{db: db, scratch: backup + ".copy"}, backup)
}

// source is an existing database. [replicate.Import] calls only its Snapshot.
type source struct {
	replicate.Machine
	db      *sql.DB
	scratch string
}

// Snapshot implements [replicate.Machine].
func (s source) Snapshot(w io.Writer) error { return freeze(s.db, s.scratch)(w) }
