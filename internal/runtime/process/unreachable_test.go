package process

import (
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
