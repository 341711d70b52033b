package segment

import (
	"bytes"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/wire"
)

func withOrigin(bodyBytes int) Batch {
	return Batch{
		Op: 3, Offset: 4, Timestamp: 5, Messages: 2, Origin: []byte("how the request began"),
		Body: bytes.Repeat([]byte("0123456789"), bodyBytes/10),
	}
}

// The sizes lie on both sides of BLAKE3's chunk and of the hasher's buffer.
func TestAKnownRequestChecksumGivesTheSameBytes(t *testing.T) {
	t.Parallel()
	for _, size := range []int{50, 1000, 1100, 8200, 100_000} {
		b := withOrigin(size)
		computed, _ := b.encode(nil, 1, wire.Checksum{})
		got, _, reason := decode(computed)
		require.Zero(t, reason)
		require.Equal(t, b, got)
		require.Equal(t, "VSB2", string(computed[offsetMagic:offsetSize]))

		b.Request = wire.ChecksumOf(slices.Concat(b.Origin, b.Body[StampBytes:]))
		reused, _ := b.encode(nil, 1, wire.Checksum{})
		require.Equal(t, computed, reused)

		b.Request.Lo++ // The log uses the checksum that it is given, and a read hashes the bytes.
		wrong, _ := b.encode(nil, 1, wire.Checksum{})
		_, _, reason = decode(wrong)
		require.Equal(t, Damaged, reason)
	}
}

func TestNoFlippedBitOfABatchWithAnOriginIsRead(t *testing.T) {
	t.Parallel()
	for _, size := range []int{0, 10, 200} {
		p, _ := withOrigin(size).encode(nil, 1, wire.Checksum{Lo: 9})
		for bit := range 8 * len(p) {
			p[bit/8] ^= 1 << (bit % 8)
			_, _, reason := decode(p)
			require.Equal(t, Damaged, reason, "byte %d of %d", bit/8, len(p))
			p[bit/8] ^= 1 << (bit % 8)
		}
	}
}
