package vsr

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/viewstamp/viewstamp/impl/wire"
)

func TestAJournalNeedsNoMemoryForTheOpsThatItLacks(t *testing.T) {
	t.Parallel()
	early, late := wire.PrepareID{Op: 1}, wire.PrepareID{Op: 1 << 40}
	rival := wire.PrepareID{Op: late.Op, Checksum: wire.Checksum{Lo: 1}}
	var j journal
	for _, id := range []wire.PrepareID{late, early, rival, late} {
		j.add(id)
	}
	assert.Equal(t, []wire.PrepareID{early, late, rival}, j.stored)
	assert.Less(t, cap(j.stored), 100)
	j.remove(late)
	assert.True(t, j.hasOther(late))
	j.release(late.Op - 1)
	j.add(early)
	assert.Equal(t, []wire.PrepareID{rival}, j.stored)
}
