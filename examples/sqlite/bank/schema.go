package bank

import (
	"database/sql"
	"errors"
	"fmt"
	"regexp"
	"strings"
)

// A statement that fails in ApplyBatch stops every node, again after each restart. An imported
// table could make one fail through a constraint, a trigger or a missing key. A trigger or a
// default could also read the clock. So Import takes only the table that the commands were written
// for. Other tables may stay, because no command touches them.

// accountsTable defines the table of the commands.
const accountsTable = `accounts (name TEXT PRIMARY KEY, balance INTEGER)`

// harmless matches what a definition may have besides: spaces, quotes, comments, and clauses that
// no command can violate.
var harmless = regexp.MustCompile(
	`\bnot\s+null\b|\bdefault\s+0\b|\bwithout\s+rowid\b|\bstrict\b|--.*|[\s,"\[\]\x60]`)

func essence(definition string) string {
	return harmless.ReplaceAllString(strings.ToLower(definition), "")
}

// obstacles lists what else could make a command fail, or miss its row.
const obstacles = `
	SELECT 'the trigger', name FROM sqlite_schema
		WHERE type = 'trigger' AND tbl_name = 'accounts' COLLATE NOCASE
	UNION ALL SELECT 'the unique, partial or computed index', i.name
		FROM pragma_index_list('accounts') i, pragma_index_info(i.name) c
		WHERE i.origin != 'pk' AND (i."unique" OR i.partial OR c.name IS NULL)
	UNION ALL SELECT 'a value of another type in the row', quote(name) FROM accounts
		WHERE typeof(name) != 'text' OR typeof(balance) != 'integer'
	LIMIT 1`

// checkAccounts returns an error unless every command can be applied to a database.
func checkAccounts(db *sql.DB) error {
	var definition, kind, name string
	err := db.QueryRow(`SELECT sql FROM sqlite_schema WHERE name = 'accounts' COLLATE NOCASE`).
		Scan(&definition)
	switch {
	case errors.Is(err, sql.ErrNoRows):
		return errors.New("it has no accounts")
	case err != nil:
		return err
	case essence(definition) != essence(`CREATE TABLE `+accountsTable):
		return fmt.Errorf("it has %.200q", definition)
	}
	switch err := db.QueryRow(obstacles).Scan(&kind, &name); {
	case errors.Is(err, sql.ErrNoRows):
		return nil
	case err != nil:
		return err
	}
	return fmt.Errorf("it has %s %.200q", kind, name)
}
