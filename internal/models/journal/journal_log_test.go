package journal

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"
)

func TestALogIsTheSequenceOfItsHeaders(t *testing.T) {
	t.Parallel()
	header := rapid.Uint8Range(0, journalHeaders-1)
	rapid.Check(t, func(t *rapid.T) {
		headers := rapid.SliceOfN(header, 0, OpMax).Draw(t, "headers")
		l := LogOf(headers...)
		require.Equal(t, headers, l.Views())
		n := rapid.Uint8Range(0, OpMax+1).Draw(t, "n")
		cut := min(int(n), len(headers))
		assert.Equal(t, headers[:cut], l.prefix(n).Views())
		assert.Equal(t, headers[cut:], l.suffix(n).Views())
		assert.Equal(t, l, l.prefix(n).then(l.suffix(n)))
		if len(headers) > 0 {
			op := rapid.IntRange(1, len(headers)).Draw(t, "op")
			other := header.Draw(t, "other")
			changed := append([]uint8{}, headers...)
			changed[op-1] = other
			assert.Equal(t, changed, l.with(uint8(op), other).Views())
			assert.Equal(t, headers[len(headers)-1], l.last())
		}
		assert.True(t, l.prefix(n).fits(l, journalHeaders))
		assert.Equal(t, l.head() == 0, l.fits(0, journalHeaders))
	})
}

func TestFitsTakesAnUnknownHeaderForAny(t *testing.T) {
	t.Parallel()
	const unknown = 2
	zero, one, open := LogOf(0), LogOf(1), LogOf(unknown)
	assert.False(t, zero.fits(one, unknown))
	assert.True(t, zero.fits(open, unknown))
	assert.True(t, open.fits(one, unknown))
	assert.False(t, open.fits(0, unknown))
	assert.True(t, open.holds(unknown))
	assert.False(t, zero.holds(unknown))
	assert.Equal(t, LogOf(0, unknown), zero.pad(2, unknown))
}

func TestEveryLogHasItsNumber(t *testing.T) {
	t.Parallel()
	count := 0
	eachJournalLog(OpMax, journalHeaders, func(l Log) {
		assert.Equal(t, Log(count), l)
		count++
	})
	assert.Equal(t, journalLogs, count)
	count = 0
	eachJournalLog(1, 2, func(Log) { count++ })
	assert.Equal(t, 3, count)
	assert.Panics(t, func() { LogOf(0, 0, 0) })
}
