package replicate_test

import (
	"crypto/tls"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/harness/meshtest"
)

// Node 0's certificate has expired. The handshakes use an earlier time, so that the nodes are
// connected as if they had been since then.
func TestANodeIsNotReadyWithAnExpiredCertificateUntilThatIsRenewedOnSockets(t *testing.T) {
	t.Parallel()
	now := time.Now() //nolint:forbidigo // Real nodes judge certificates by the wall clock.
	root := meshtest.Sign(nil, now.Add(time.Hour))
	issued := now.Add(-30 * time.Minute)
	sign := func(life time.Duration) *tls.Certificate {
		return meshtest.Sign(root, now.Add(life), "127.0.0.1")
	}
	var own atomic.Pointer[tls.Certificate]
	own.Store(sign(-time.Minute))
	c := formattedOnSockets[*counter](t, 2)
	for i := range 2 {
		c.configs[i].TLS = &tls.Config{
			RootCAs: meshtest.Trusting(root), ClientCAs: meshtest.Trusting(root),
			ClientAuth: tls.RequireAndVerifyClientCert, Time: func() time.Time { return issued },
		}
	}
	c.configs[1].TLS.Certificates = []tls.Certificate{*sign(time.Hour)}
	renewing := c.configs[0].TLS
	renewing.GetCertificate = func(*tls.ClientHelloInfo) (*tls.Certificate, error) {
		return own.Load(), nil
	}
	renewing.GetClientCertificate = func(*tls.CertificateRequestInfo) (*tls.Certificate, error) {
		return own.Load(), nil
	}
	c.openAll(newCounter)
	c.submit(0, "")
	c.await(1, ready)
	c.eventually(func() bool { return c.nodes[0].Status().Applied > 0 })
	require.False(t, c.nodes[0].Status().Ready)
	if !testing.Short() { // The node asks the callbacks every 10 s.
		own.Store(sign(time.Hour))
		c.await(0, ready)
	}
}
