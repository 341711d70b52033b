package client_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/client"
	"github.com/viewstamp/viewstamp/impl/protocol"
)

func TestAnUnknownOutcomeThatANodeReportsHasAReason(t *testing.T) {
	t.Parallel()
	outcome := client.Outcome{
		Verdict: client.Unknown, Code: protocol.CodeSend, Status: protocol.StatusNotCommitted,
	}
	require.EqualError(t, outcome.Err(),
		"send: outcome unknown: the node could not learn whether the request was committed")
}
