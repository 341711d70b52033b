package metadata_test

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/metadata"
)

// Member 1 still works on partitions 6 to 11, which member 2 is waiting for. Member 3 then joins,
// and is given 4, 5, 10 and 11. Member 2 has never read the last two.
func TestASecondRebalanceLeavesAHandoverWithTheMemberThatHasRead(t *testing.T) {
	t.Parallel()
	g := groupAtLevel(6)
	change := func(client uint64, operation wire.Operation) {
		g.execute(client, operation, protocol.MustAppend(nil, &g.ref))
	}
	// pending has the old owner and the generation of each partition's handover.
	pending := func() (all [12][2]uint64) {
		for at, h := range g.machine.Handovers() {
			all[at.Partition-1] = [2]uint64{h.From.Lo, h.Generation}
		}
		return all
	}
	change(1, metadata.OperationJoinWithHandover)
	change(2, metadata.OperationJoinWithHandover)
	first := metadata.HandoversBody(g.machine.Handovers())
	want := pending()
	assert.Equal(t, [2]uint64{1, 2}, want[11])

	change(3, metadata.OperationJoinWithHandover)
	want[4], want[5] = [2]uint64{1, 3}, [2]uint64{1, 3}
	assert.Equal(t, want, pending())

	// Member 1 gets 6 and 7 back, and member 3 must still wait for it in 8 and 9.
	change(2, protocol.OperationLeaveGroup)
	want[6], want[7] = [2]uint64{}, [2]uint64{}
	assert.Equal(t, want, pending())

	g.execute(0, metadata.OperationEndHandovers, first)
	assert.Equal(t, [12][2]uint64{4: {1, 3}, 5: {1, 3}}, pending())
}
