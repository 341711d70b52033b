package u128

import "encoding/binary"

// Value is a checksum or an identifier.
type Value interface{ ~halves }

type halves = struct{ Lo, Hi uint64 }

// Get reads the first 16 bytes of b.
func Get[T Value](b []byte) T {
	return T{binary.LittleEndian.Uint64(b), binary.LittleEndian.Uint64(b[8:])}
}

// Append appends 16 bytes to b.
func Append[T Value](b []byte, v T) []byte {
	half := binary.LittleEndian.AppendUint64
	return half(half(b, halves(v).Lo), halves(v).Hi)
}

// Put overwrites the first 16 bytes of b.
func Put[T Value](b []byte, v T) { Append(b[:16][:0], v) }
