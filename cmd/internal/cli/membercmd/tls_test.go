//go:build linux

package membercmd_test

import (
	"os"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/harness/meshtest"
	"github.com/viewstamp/viewstamp/internal/harness/spawn"
)

func newAuthority(t *testing.T, host string) meshtest.Files {
	t.Helper()
	files, err := meshtest.NewAuthority(t.TempDir(), host)
	require.NoError(t, err)
	return files
}

// install replaces a file by the contents of some others.
func install(t *testing.T, to string, from ...string) {
	t.Helper()
	var all []byte
	for _, file := range from {
		text, err := os.ReadFile(file)
		require.NoError(t, err)
		all = append(all, text...)
	}
	require.NoError(t, os.WriteFile(to, all, 0o600))
}

// reload sends SIGHUP, and waits until the node has logged a text once more.
func (c *cluster) reload(p *process, text string) {
	before := strings.Count(p.Log(), text)
	p.Signal(syscall.SIGHUP)
	spawn.Eventually(c.t, "a node logs "+text, func() bool {
		return strings.Count(p.Log(), text) > before
	})
}

func TestTLSIsTurnedOnNodeByNodeAndThenRequired(t *testing.T) {
	t.Parallel()
	c := newCluster(t).formatAll(2) // Neither node can serve without the other.
	c.ready()
	plain := slices.Clone(c.nodes[1].settings)
	settings := newAuthority(t, "127.0.0.1").Settings()
	for _, p := range c.nodes {
		p.settings = append(p.settings, settings...)
		c.restart(p)
		c.ready()
	}
	c.nodes[0].AwaitLog("now requires it")

	c.nodes[1].settings = plain
	c.restart(c.nodes[1])
	c.nodes[0].AwaitLog("does not look like a TLS handshake")
}

// Node 0 can dial node 1 with TLS, but not the other way round. It must not require TLS yet.
func TestTheLastStepToTLSCanBeTakenBackIfItsCertificateIsBad(t *testing.T) {
	t.Parallel()
	c := newCluster(t).formatAll(2)
	c.ready()
	good := newAuthority(t, "127.0.0.1")
	bad, err := meshtest.NewServerAuthority(t.TempDir(), "127.0.0.1")
	require.NoError(t, err)
	install(t, good.Authority, good.Authority, bad.Authority)
	bad.Authority = good.Authority
	plain := slices.Clone(c.nodes[1].settings)
	for i, files := range []meshtest.Files{good, bad} {
		c.nodes[i].settings = append(c.nodes[i].settings, files.Settings()...)
		c.restart(c.nodes[i])
	}
	c.nodes[0].AwaitLog("incompatible key usage")
	<-time.After(2 * time.Second) // Node 0 dials meanwhile.
	require.NotContains(t, c.nodes[0].Log(), "now requires it")
	c.nodes[1].settings = plain
	c.restart(c.nodes[1])
	c.ready()
}

func TestAReloadTakesOnlyCertificatesThatPeersAccept(t *testing.T) {
	t.Parallel()
	old, next := newAuthority(t, "127.0.0.1"), newAuthority(t, "127.0.0.1")
	used := newAuthority(t, "127.0.0.1")
	put := func(certificate meshtest.Files, authorities ...string) {
		install(t, used.Certificate, certificate.Certificate)
		install(t, used.Key, certificate.Key)
		install(t, used.Authority, authorities...)
	}
	put(old, old.Authority)
	c := newCluster(t)
	c.settings = append(c.settings, used.Settings()...)
	c.formatAll(2).ready()
	_, admins := c.addresses()

	misnamed := newAuthority(t, "127.0.0.9")
	for reason, mistake := range map[string]func(){
		"would be refused: x509: certificate signed by unknown": func() { put(next, old.Authority) },
		"valid for 127.0.0.9":     func() { put(misnamed, old.Authority, misnamed.Authority) },
		"could not connect again": func() { put(next, old.Authority, next.Authority) },
	} {
		mistake()
		c.reload(c.nodes[0], "were not reloaded")
		spawn.Eventually(c.t, "status reports: "+reason, func() bool {
			exit, out, _ := c.execute(append([]string{"status"}, admins...)...)
			return exit == 1 && strings.Contains(out, reason)
		})
	}
	assert.NotContains(t, c.nodes[0].Log(), "certificates reloaded")

	for _, round := range []func(){
		func() { put(old, old.Authority, next.Authority) },
		func() { put(next, old.Authority, next.Authority) },
		func() { put(next, next.Authority) },
	} {
		round()
		for _, p := range c.nodes {
			c.reload(p, "certificates reloaded")
		}
	}
	c.restart(c.nodes[1])
	c.ready()
}
