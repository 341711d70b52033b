package node

import (
	"bytes"
	"log/slog"
	"net"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

func TestEachCauseOfFailedDialsIsAWarningOnceInAnOutage(t *testing.T) {
	t.Parallel()
	d := &dialWarnings{outages: map[string]*dialOutage{}}
	now := time.Unix(1000, 0)
	misspelt := &net.OpError{Op: "dial", Err: &net.DNSError{Name: "nod2", IsNotFound: true}}
	assert.Contains(t, d.note(now, "a", false, misspelt), "its name does not resolve")
	assert.Empty(t, d.note(now, "a", false, misspelt))
	assert.Empty(t, d.note(now, "b", false, syscall.ECONNREFUSED), "the peer may be restarting")
	now = now.Add(dialPatience)
	assert.Contains(t, d.note(now, "b", false, syscall.ECONNREFUSED), "check that it runs")
	assert.Empty(t, d.note(now, "a", true, net.ErrClosed))
	assert.NotEmpty(t, d.note(now, "a", false, misspelt), "another outage")
}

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
