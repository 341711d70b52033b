package wal

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/util/u128"
)

// Whatever a file begins with: no panic, and our version is never taken for another.
func FuzzOtherVersion(f *testing.F) {
	for _, start := range []string{magic, "VSJ1\x01", "VSJ4\xff\xff\xff\xff"} {
		b := append([]byte(start), make([]byte, headerBytes+indexBytes)...)
		f.Add(b, false)
		f.Add(b, true)
	}
	f.Fuzz(func(t *testing.T, p []byte, seal bool) {
		b := append([]byte(nil), p...)
		if seal && len(b) >= headerBytes { // noise alone never passes the checksum
			u128.Put(b[offsetChecksum:], wire.Uint128(wire.ChecksumOf(b[:offsetChecksum])))
		}
		if version, found := otherVersion(b); found {
			require.NotEqual(t, magic, string(b[:len(magic)]))
			require.Equal(t, b[len(magic)-1], version)
		}
	})
}
