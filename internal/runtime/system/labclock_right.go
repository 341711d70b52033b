//go:build !clockahead

package system

// ClockOffset is zero in this build.
const ClockOffset = 0
