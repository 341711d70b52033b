package clientcmd

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/client"
)

func TestSendKeepsNothingForAnAcknowledgedLine(t *testing.T) {
	t.Parallel()
	var sum tally
	for offset := range uint64(100) {
		result := make(chan client.Sent, 1)
		sum.add(result)
		require.Len(t, sum.pending, 1)
		result <- client.Sent{Offset: 5 + offset}
	}
	line, err := sum.wait()
	require.NoError(t, err)
	require.Equal(t, sentLine{Messages: 100, First: 5, Last: 104}, line)
}
