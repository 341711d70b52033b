package clienttable_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/runtime/clienttable"
)

func TestTheNewestLargeRepliesAreKeptWithinTheirBudget(t *testing.T) {
	t.Parallel()
	config := clienttable.Config{
		Shape: clienttable.Numbered, Capacity: 8, Ring: 1, ReplyBytes: 4, LargeReplyBytes: 25,
	}
	table := clienttable.New(config)
	var requests []clienttable.Message
	execute := func(replyBytes int) {
		op := table.Op() + 1
		m := clienttable.Message{
			Kind: clienttable.Register, Client: wire.ClientID{Lo: uint64(op)}, Number: 1,
		}
		table.Execute(op, m)
		m.Kind, m.Session = clienttable.Request, wire.SessionNumber(op)
		table.Execute(op+1, m)
		require.Len(t, table.Complete(op+1, make([]byte, replyBytes)).Body, replyBytes)
		requests = append(requests, m)
	}
	keptBytes := func() (sizes []int) {
		for _, m := range requests {
			sizes = append(sizes, len(table.Answer(m).Body))
		}
		return sizes
	}

	execute(4)
	require.Equal(t, "VCT1", string(table.AppendSnapshot(nil)[:4]), "earlier releases read it")
	execute(10)
	execute(11)
	snapshot := table.AppendSnapshot(nil)
	require.Equal(t, "VCT2", string(snapshot[:4]))
	table, err := clienttable.Restore(config, snapshot)
	require.NoError(t, err)
	require.Equal(t, []int{4, 10, 11}, keptBytes())

	execute(12)
	execute(26)
	require.Equal(t, []int{4, 0, 11, 12, 0}, keptBytes())
	require.Equal(t, clienttable.Gone, table.Answer(requests[1]).Kind)

	config.LargeReplyBytes = 20
	_, err = clienttable.Restore(config, snapshot)
	require.ErrorIs(t, err, clienttable.ErrDamaged)
}
