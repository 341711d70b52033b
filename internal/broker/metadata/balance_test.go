package metadata_test

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/metadata"
)

// balancedGroup is one consumer group, whose members are the clients 1 to 6.
type balancedGroup struct {
	machine *metadata.Machine
	ref     protocol.GroupRef
}

func (g *balancedGroup) execute(client uint64, operation wire.Operation, body []byte) {
	g.machine.Execute(&wire.Prepare{
		Header: wire.PrepareHeader{Operation: operation, Client: wire.ClientID{Lo: client}}, Body: body,
	})
}

// owners returns the client of each assigned partition, and the size of each member's share.
func (g *balancedGroup) owners(t *rapid.T) (owners map[uint32]uint64, shares map[uint64]int) {
	owners, shares = map[uint32]uint64{}, map[uint64]int{}
	for client := uint64(1); client <= 6; client++ {
		share, status := g.machine.Sync(metadata.RootID, wire.ClientID{Lo: client}, g.ref)
		if status == protocol.StatusOK {
			shares[client] = len(share.Partitions)
		}
		for _, p := range share.Partitions {
			require.Zero(t, owners[p], "partition %d has two owners", p)
			owners[p] = client
		}
	}
	return owners, shares
}

func (g *balancedGroup) change(t *rapid.T) {
	client := rapid.Uint64Range(1, 6).Draw(t, "client")
	switch operation := rapid.SampledFrom([]wire.Operation{
		metadata.OperationJoinWithHandover, metadata.OperationJoinWithHandover,
		protocol.OperationLeaveGroup, protocol.OperationCreatePartitions,
		protocol.OperationDeletePartitions,
	}).Draw(t, "operation"); operation {
	case protocol.OperationCreatePartitions, protocol.OperationDeletePartitions:
		g.execute(client, operation, protocol.MustAppend(nil, &protocol.ChangePartitions{
			Stream: g.ref.Stream, Topic: g.ref.Topic, Count: rapid.Uint32Range(1, 7).Draw(t, "count"),
		}))
	default:
		g.execute(client, operation, protocol.MustAppend(nil, &g.ref))
	}
}

// fewestMoves tries each choice of the members that get the larger share.
func fewestMoves(kept []int, partitions int) int {
	fewest := partitions
	for choice := range 1 << len(kept) {
		moves, total := 0, 0
		for i, count := range kept {
			share := partitions/len(kept) + choice>>i&1
			moves, total = moves+max(count-share, 0), total+share
		}
		if total == partitions {
			fewest = min(fewest, moves)
		}
	}
	return fewest
}

// The group begins below level 6, and each step continues from a snapshot.
func TestFromLevel6AGroupStaysBalancedWithTheFewestMoves(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		g := groupAtLevel(5)
		for range rapid.IntRange(0, 5).Draw(t, "changes below the level") {
			g.change(t)
		}
		require.NotContains(t, string(g.machine.AppendSnapshot(nil)), "VMD4")
		g.execute(0, metadata.OperationLevel, []byte{6, 0, 1})
		for range 20 {
			g.execute(0, metadata.OperationEndHandovers, metadata.HandoversBody(g.machine.Handovers()))
			before, _ := g.owners(t)
			g.change(t)
			require.NoError(t, g.machine.Restore(g.machine.AppendSnapshot(nil)))
			g.requireFewestMoves(t, before)
		}
	})
}

func (g *balancedGroup) requireFewestMoves(t *rapid.T, before map[uint32]uint64) {
	after, shares := g.owners(t)
	if len(shares) == 0 {
		return
	}
	require.Len(t, after, len(g.machine.Groups()))
	var kept, sizes []int
	moves := 0
	for client, size := range shares {
		count := 0
		for p, owner := range after {
			if before[p] == client {
				count++
				if owner != client {
					moves++
				}
			}
		}
		kept, sizes = append(kept, count), append(sizes, size)
	}
	require.LessOrEqual(t, slices.Max(sizes)-slices.Min(sizes), 1)
	require.Equal(t, fewestMoves(kept, len(after)), moves)
	require.Len(t, g.machine.Handovers(), moves)
}
