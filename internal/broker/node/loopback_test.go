package node

import (
	"bytes"
	"log/slog"
	"net"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestANameThatResolvesToLoopbackIsAWarning(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct {
		address, bound string
		warns          bool
	}{
		{"node1:7100", "127.0.1.1", true},
		{"node1:7100", "192.0.2.1", false},
		{"localhost:7100", "127.0.0.1", false},
		{"127.0.1.1:7100", "127.0.1.1", false},
		{":7100", "::", false},
	} {
		var out bytes.Buffer
		n := &Node{log: slog.New(slog.NewTextHandler(&out, nil))}
		n.warnOfLoopback("listen.mesh", tc.address, &net.TCPAddr{IP: net.ParseIP(tc.bound)})
		assert.Equal(t, tc.warns, out.Len() > 0, "%+v", tc)
	}
}
