package nodes

import (
	"reflect"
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

func TestARefusalThatDiffersInAnyFieldHasItsOwnFrame(t *testing.T) {
	t.Parallel()
	for i := range reflect.TypeFor[wire.Reply]().NumField() {
		var last refusal
		m := wire.Reply{Status: 1}
		first := last.frameOf(&m)
		require.Same(t, first, last.frameOf(&m))
		switch field := reflect.ValueOf(&m).Elem().Field(i); {
		case field.CanUint():
			field.SetUint(2)
		case field.Kind() == reflect.Struct:
			field.Field(0).SetUint(2)
		default:
			field.SetBytes([]byte{2})
		}
		require.Equal(t, wire.Encode(&m), last.frameOf(&m).bytes, "field %d", i)
	}
}
