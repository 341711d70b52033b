package metadata_test

import (
	"encoding/binary"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/metadata"
)

func (g *balancedGroup) record(client uint64, milliseconds uint32) {
	list, _ := binary.Append(nil, binary.LittleEndian,
		metadata.Absence{Client: wire.ClientID{Lo: client}, Milliseconds: milliseconds})
	g.execute(0, metadata.OperationAbsences, list)
}

func groupAtLevel(level byte) *balancedGroup {
	one := protocol.ID(1)
	g := &balancedGroup{
		metadata.New(metadata.DefaultLimits()), protocol.GroupRef{Stream: one, Topic: one, Group: one},
	}
	g.execute(0, metadata.OperationLevel, []byte{level, 0, 1})
	g.execute(1, opCreateStream, body("s"))
	g.execute(1, opCreateTopic, body(id(1), uint32(12), "t"))
	g.execute(1, opCreateGroup, body(id(1), id(1), "g"))
	return g
}

// Each step continues from a snapshot.
func TestAnAbsentMemberKeepsItsPartitionsAndThePresentOnesShareTheRest(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		g := groupAtLevel(7)
		for range 20 {
			before, _ := g.owners(t)
			if rapid.Bool().Draw(t, "records") {
				g.record(rapid.Uint64Range(1, 6).Draw(t, "client"), rapid.Uint32Range(0, 2).Draw(t, "ms"))
			} else {
				g.change(t)
			}
			absences := g.machine.Absences()
			require.NoError(t, g.machine.Restore(g.machine.AppendSnapshot(nil)))
			require.Equal(t, absences, g.machine.Absences())
			isAbsent := func(client uint64) bool { return absences[wire.ClientID{Lo: client}] > 0 }
			after, shares := g.owners(t)
			for p := range uint32(len(g.machine.Groups())) {
				if isAbsent(before[p]) || isAbsent(after[p]) {
					require.Equal(t, before[p], after[p], "partition %d", p)
				}
			}
			var sizes []int
			for client, size := range shares {
				if !isAbsent(client) {
					sizes = append(sizes, size)
				}
			}
			if len(sizes) > 0 {
				require.Len(t, after, len(g.machine.Groups()))
				require.LessOrEqual(t, slices.Max(sizes)-slices.Min(sizes), 1)
			}
		}
	})
}

// The members lose their node, and come back in any order.
func TestAnAbsenceByItselfChangesNothing(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		g, clients := groupAtLevel(7), []uint64{1, 2, 3, 4, 5, 6}
		for range 10 {
			g.change(t)
		}
		before := g.machine.Checksum()
		for _, milliseconds := range []uint32{1500, 0} {
			for _, client := range rapid.Permutation(clients).Draw(t, "order") {
				g.record(client, milliseconds)
			}
		}
		require.Equal(t, before, g.machine.Checksum())
	})
}

func TestBelowLevel7NoAbsenceIsRecorded(t *testing.T) {
	t.Parallel()
	g := groupAtLevel(6)
	g.execute(1, metadata.OperationJoinWithHandover, protocol.MustAppend(nil, &g.ref))
	before := g.machine.Checksum()
	g.record(1, 1500)
	require.Equal(t, before, g.machine.Checksum())
	require.Nil(t, g.machine.Absences())
}
