//go:build !unix

package cpu

// Seconds is 0: this system does not tell.
func Seconds() float64 { return 0 }
