// Package benchcmd implements "viewstamp bench": benchmarks.
package benchcmd
