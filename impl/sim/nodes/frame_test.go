package nodes

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/wire"
)

func TestWhatAReceiverChangesReachesNoOther(t *testing.T) {
	t.Parallel()
	sent := &wire.Prepare{
		Header: wire.PrepareHeader{Op: 1, Operation: wire.OperationRegister}, Body: []byte("body"),
	}
	sent.Seal()
	f := frameOf(sent)
	first, err := f.decode()
	require.NoError(t, err)
	got, ok := first.(*wire.Prepare)
	require.True(t, ok)

	got.Header.Op++
	second, err := f.decode()
	require.NoError(t, err)
	require.Equal(t, sent, second)

	got.Body[0]++
	_, err = f.decode()
	require.ErrorContains(t, err, "checksum_body")
}

func TestAParcelSaysTheSameSealedOrNot(t *testing.T) {
	t.Parallel()
	sent := &wire.Request{Client: wire.ClientID{Lo: 1}, Operation: wire.OperationRegister}
	for place, sealed := range []bool{true, false} {
		p := parcelOf(wire.ClientID{Lo: uint64(place) + 1}, sent)
		require.Equal(t, sealed, p.frame != nil)
		p.encode()[0]++
		got, err := p.open()
		require.NoError(t, err)
		require.Equal(t, sent, got)
		require.Equal(t, wire.Encode(sent), p.encode())
	}
}
