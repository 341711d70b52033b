// Package bank keeps the balances of accounts in SQLite, as a state machine of package replicate.
//
// The table accounts is the application's own. The table replication has one row, with the index of
// the last command and a digest of the accounts. Each batch of commands changes both tables in one
// transaction. The file is in WAL mode, so queries and snapshots do not delay that transaction.
package bank
