//go:build !clockahead

package labclock

// Offset is zero in this build.
const Offset = 0
