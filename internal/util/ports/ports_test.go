package ports

import (
	"fmt"
	"net"
	"net/netip"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestEachAddressIsNewAndLiesInAReservedBlock(t *testing.T) {
	t.Parallel()
	seen := map[string]bool{}
	for range 10 {
		addresses, err := Free(9)
		require.NoError(t, err)
		require.Len(t, addresses, 9)
		for _, address := range addresses {
			assert.False(t, seen[address], "%s was returned twice", address)
			seen[address] = true
			listener, err := net.Listen("tcp", address)
			require.NoError(t, err)
			require.NoError(t, listener.Close())

			port := netip.MustParseAddrPort(address).Port()
			assert.Less(t, port, uint16(32768), "the system assigns higher ports on its own")
			_, err = net.Listen("tcp", fmt.Sprint("127.0.0.1:", port-port%blockPorts))
			assert.Error(t, err, "another process could reserve the block of %s", address)
		}
	}
}
