// Package store is a key-value store in a bbolt file, as a state machine for package replicate.
//
// The file has two buckets. "values" has the user's keys. "meta" has the index of the last command
// and a digest of all values, which each transaction updates together with the values.
package store
