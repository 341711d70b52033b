package process_test

import (
	"crypto/tls"
	"crypto/x509"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/harness/meshtest"
	"github.com/viewstamp/viewstamp/internal/runtime/process"
)

const day, host = 24 * time.Hour, "127.0.0.1"

func in(d time.Duration) time.Time { return time.Now().Add(d).Truncate(time.Second) }

// mutual returns the settings of a node in the mesh.
func mutual(own *tls.Certificate, roots ...*tls.Certificate) process.Certificate {
	return process.Certificate{Host: host, Config: &tls.Config{
		Certificates: []tls.Certificate{*own}, ClientAuth: tls.RequireAndVerifyClientCert,
		RootCAs: meshtest.Trusting(roots...), ClientCAs: meshtest.Trusting(roots...),
	}}
}

func forClients(own *tls.Certificate) process.Certificate {
	return process.Certificate{Config: &tls.Config{Certificates: []tls.Certificate{*own}}}
}

// with appends further certificates to a chain.
func with(own *tls.Certificate, more ...*tls.Certificate) *tls.Certificate {
	longer := *own
	for _, c := range more {
		longer.Certificate = append(slices.Clip(longer.Certificate), c.Certificate[0])
	}
	return &longer
}

func TestAChainIsJudgedAsTheOtherEndWouldJudgeIt(t *testing.T) {
	t.Parallel()
	sign, past, future := meshtest.Sign, in(-time.Hour), in(90*day)
	root := sign(nil, in(900*day))
	good, expired := sign(root, future), sign(root, past)
	for name, c := range map[string]struct {
		own  *tls.Certificate
		want process.Fault
	}{
		"valid":            {sign(root, future, host), process.FaultNone},
		"a longer chain":   {with(sign(sign(good, future), future, host), root), process.FaultNone},
		"expired":          {sign(good, past, host), process.FaultOwnDates},
		"all have expired": {sign(expired, past, host), process.FaultOwnDates},
		"its issuer":       {sign(expired, future, host), process.FaultAuthorityDates},
		"an issuer's":      {sign(sign(expired, future), future, host), process.FaultAuthorityDates},
		"an unrelated one": {with(sign(good, future, host), expired), process.FaultNone},
		"a renewed issuer": {
			with(sign(expired, future, host), meshtest.Renew(expired, root, future)), process.FaultNone,
		},
		"a cross-signature beside its root": {
			with(sign(good, future, host), meshtest.Renew(root, sign(nil, future), past), root),
			process.FaultNone,
		},
	} {
		_, err := c.own.Leaf.Verify(x509.VerifyOptions{
			Roots: meshtest.Trusting(root), Intermediates: poolOf(t, c.own.Certificate[1:]),
		})
		require.Equal(t, c.want == process.FaultNone, err == nil, "%s: %v", name, err)
		for _, port := range []process.Certificate{mutual(c.own, root), forClients(c.own)} {
			j := port.Judge(time.Now())
			assert.Equal(t, c.want, j.Fault, "%s: %v", name, j.Err)
			assert.Equal(t, c.want == process.FaultNone, j.Ends.Equal(future), name)
		}
	}
}

func poolOf(t *testing.T, chain [][]byte) *x509.CertPool {
	t.Helper()
	pool := x509.NewCertPool()
	for _, der := range chain {
		c, err := x509.ParseCertificate(der)
		require.NoError(t, err)
		pool.AddCert(c)
	}
	return pool
}

func TestOnlyTheAuthoritiesInUseCount(t *testing.T) {
	t.Parallel()
	root, unused := meshtest.Sign(nil, in(90*day)), meshtest.Sign(nil, in(time.Hour))
	own := meshtest.Sign(root, in(200*day), host)
	c := mutual(with(own, meshtest.Renew(root, unused, in(-day))), unused, root)
	c.Authorities = []*x509.Certificate{unused.Leaf, root.Leaf}
	assert.Equal(t, process.Judgement{Ends: root.Leaf.NotAfter}, c.Judge(time.Now()))
	assert.Equal(t, process.FaultAuthorityDates, mutual(own, root).Judge(in(91*day)).Fault)

	c = forClients(own)
	c.Authorities = []*x509.Certificate{unused.Leaf}
	assert.Equal(t, process.FaultAuthorityDates, c.Judge(in(day)).Fault, "no client can connect")
}

func TestACertificateIsJudgedByItsDatesAndUsage(t *testing.T) {
	t.Parallel()
	root := meshtest.Sign(nil, in(900*day))
	for life, notice := range map[time.Duration]time.Duration{90 * day: 14 * day, 8 * day: 2 * day} {
		c := mutual(meshtest.Sign(root, in(life), host), root)
		assert.Empty(t, c.Judge(in(life-notice-time.Hour)).Warning)
		assert.Contains(t, c.Judge(in(life-notice+time.Hour)).Warning, "expires at")
		assert.Equal(t, process.FaultOwnDates, c.Judge(in(life+time.Hour)).Fault)
		assert.Equal(t, process.FaultOwnDates, c.Judge(in(-time.Hour)).Fault)
	}
	own := meshtest.Sign(root, in(day), host)
	own.Leaf.ExtKeyUsage = []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth}
	c := mutual(meshtest.Renew(own, root, in(day)), root)
	require.ErrorContains(t, c.Judge(time.Now()).Err, "key usage")
	c.Config.ClientAuth = tls.NoClientCert
	require.NoError(t, c.Judge(time.Now()).Err)
	c.Host = "127.0.0.9"
	assert.Equal(t, process.FaultUntrusted, c.Judge(time.Now()).Fault)
}

func TestTheCertificatesOfCallbacksAreJudged(t *testing.T) {
	t.Parallel()
	root := meshtest.Sign(nil, in(900*day))
	valid, expired := meshtest.Sign(root, in(day), host), meshtest.Sign(root, in(-day), host)
	for _, version := range []uint16{tls.VersionTLS12, tls.VersionTLS13} {
		for _, pair := range [][2]*tls.Certificate{{valid, valid}, {valid, expired}, {expired, valid}} {
			c := mutual(valid, root)
			c.Config.Certificates, c.Config.MaxVersion = nil, version
			c.Config.GetCertificate = func(*tls.ClientHelloInfo) (*tls.Certificate, error) {
				return pair[0], nil
			}
			c.Config.GetClientCertificate = func(*tls.CertificateRequestInfo) (*tls.Certificate, error) {
				return pair[1], nil
			}
			assert.Equal(t, pair[0] != pair[1], c.Judge(time.Now()).Expired())
		}
	}
	c := mutual(expired, root)
	c.Config.ClientAuth = tls.NoClientCert
	c.Config.GetConfigForClient = func(*tls.ClientHelloInfo) (*tls.Config, error) {
		return mutual(valid, root).Config, nil
	}
	assert.Equal(t, valid.Leaf.NotAfter, c.Judge(time.Now()).Ends, "the callback has renewed it")
}
