// Package verify implements "viewstamp verify": its flags, its progress and its summary.
// Package cmd/viewstamp/verify defines the checks.
package verify
