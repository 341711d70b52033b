// Package buffers reuses large byte slices. Allocating one costs more than filling it, because the
// runtime zeroes it and the garbage collector runs more often.
package buffers
