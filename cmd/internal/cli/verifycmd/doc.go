// Package verifycmd implements "viewstamp verify": its flags, its progress and its summary.
// Package internal/verify defines the checks.
package verifycmd
