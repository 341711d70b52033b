package vsr

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/wire"
)

func TestAJournalNeedsNoMemoryForTheOpsThatItLacks(t *testing.T) {
	t.Parallel()
	early, late := wire.PrepareID{Op: 1}, wire.PrepareID{Op: 1 << 40}
	rival := wire.PrepareID{Op: late.Op, Checksum: wire.Checksum{Lo: 1}}
	var j storedBodies
	for _, id := range []wire.PrepareID{late, early, rival, late} {
		j.add(id)
	}
	assert.Equal(t, []wire.PrepareID{early, late, rival}, j.all())
	assert.Less(t, cap(j.pages), 100)
	j.remove(late)
	assert.True(t, j.hasOther(late))
	j.release(late.Op - 1)
	j.add(early)
	assert.Equal(t, []wire.PrepareID{rival}, j.all())
}

func TestAJournalIsASortedSetAcrossItsPages(t *testing.T) {
	t.Parallel()
	random := rand.New(rand.NewPCG(1, 1)) //nolint:forbidigo // The seed is fixed.
	for range 200 {
		var j storedBodies
		var want []wire.PrepareID
		for range 60 {
			nearEdge := wire.Op((1+random.IntN(4))*pageOps - 2 + random.IntN(4))
			id := wire.PrepareID{Op: nearEdge, Checksum: wire.Checksum{Lo: random.Uint64N(2)}}
			require.Equal(t, slices.Contains(want, id), j.has(id))
			clone, before := j.clone(), j.all()
			switch step := random.IntN(30); {
			case step == 0:
				j.release(id.Op)
				want = slices.DeleteFunc(want, func(o wire.PrepareID) bool { return o.Op <= id.Op })
			case step < 12:
				j.remove(id)
				want = slices.DeleteFunc(want, func(o wire.PrepareID) bool { return o == id })
			default:
				j.add(id)
				if id.Op > j.base && !slices.Contains(want, id) {
					want = append(want, id)
				}
			}
			slices.SortStableFunc(want, func(a, b wire.PrepareID) int { return cmp.Compare(a.Op, b.Op) })
			require.True(t, slices.Equal(want, j.all()))
			require.True(t, slices.Equal(before, clone.all()))
		}
	}
}
