package testbed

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
	f := Encode(sent)
	first, err := f.Decode()
	require.NoError(t, err)
	got, ok := first.(*wire.Prepare)
	require.True(t, ok)

	got.Header.Op++
	second, err := f.Decode()
	require.NoError(t, err)
	require.Equal(t, sent, second)

	got.Body[0]++
	_, err = f.Decode()
	require.ErrorContains(t, err, "checksum_body")
}

func TestAPayloadIsTheSameEncodedOrNot(t *testing.T) {
	t.Parallel()
	sent := &wire.Request{Client: wire.ClientID{Lo: 1}, Operation: wire.OperationRegister}
	for _, p := range []Payload{{Frame: Encode(sent)}, {Plain: sent}} {
		p.encode()[0]++
		got, err := p.Open()
		require.NoError(t, err)
		require.Equal(t, sent, got)
		require.Equal(t, wire.Encode(sent), p.encode())
	}
}
