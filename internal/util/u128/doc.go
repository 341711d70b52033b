// Package u128 reads and writes the 128-bit values of package wire, little-endian.
package u128
