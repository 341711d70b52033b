// Package bench implements "viewstamp bench": benchmarks.
package bench
