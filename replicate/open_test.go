package replicate_test

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"io/fs"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/replicate"
)

func TestOpenRefusesABadConfigurationInOneLineOnSockets(t *testing.T) {
	t.Parallel()
	c := formattedOnSockets[*counter](t, 3)
	for want, change := range map[string]func(*replicate.Config){
		"Config.Dir is empty":        func(c *replicate.Config) { c.Dir = "" },
		"Config.Cluster is empty":    func(c *replicate.Config) { c.Cluster = "" },
		"Config.Peers has 0":         func(c *replicate.Config) { c.Peers = nil },
		"Config.Self is 3":           func(c *replicate.Config) { c.Self = 3 },
		`Config.Peers[0] is "a"`:     func(c *replicate.Config) { c.Peers = []string{"a"} },
		"are both":                   func(c *replicate.Config) { c.Peers = append(c.Peers, c.Peers[0]) },
		"Config.Key is empty":        func(c *replicate.Config) { c.Listen = ":7000" },
		"Config.TLS has no":          func(c *replicate.Config) { c.TLS = &tls.Config{} },
		`(Config.Cluster "other")`:   func(c *replicate.Config) { c.Cluster = "other" },
		"expected replica 1 of 3":    func(c *replicate.Config) { c.Self = 1 },
		"expected replica 0 of 2":    func(c *replicate.Config) { c.Peers = c.Peers[:2] },
		"check Config.Dir, or call ": func(c *replicate.Config) { c.Dir += "-missing" },
	} {
		config := c.configs[0]
		change(&config)
		_, err := replicate.Open(config, newCounter)
		require.ErrorContains(t, err, want)
		assert.NotContains(t, err.Error(), "\n")
	}
	c.open(0, newCounter)
	_, err := replicate.Open(c.listening(0), newCounter)
	require.ErrorContains(t, err, "another process uses it")
}

func TestFormatIsADeliberateStep(t *testing.T) {
	t.Parallel()
	config := replicate.Config{Dir: t.TempDir(), Cluster: "test", Peers: []string{"127.0.0.1:0"}}
	_, err := replicate.Open(config, newCounter)
	require.ErrorIs(t, err, replicate.ErrNotFormatted)
	require.ErrorContains(t, replicate.Format(config, "old"), `the origin is "old"`)
	require.ErrorContains(t, replicate.Format(config, replicate.LostDisk), "join them (Join)")
	require.NoError(t, replicate.Format(config, replicate.NewCluster))
	require.ErrorIs(t, replicate.Format(config, replicate.NewCluster), replicate.ErrFormatted)
}

func TestOpenCanBeRepeatedAfterThePortWasTakenOnSockets(t *testing.T) {
	t.Parallel()
	c := formattedOnSockets[*counter](t, 1)
	other, err := net.Listen("tcp", c.configs[0].Peers[0])
	require.NoError(t, err)
	_, err = replicate.Open(c.listening(0), newCounter)
	require.ErrorContains(t, err, "check Config.Peers[0]")
	require.NoError(t, other.Close())
	c.open(0, newCounter)
	assert.Equal(t, "1", c.submit(0, ""))
}

func TestNewDirectoryTakesAtMost32MiB(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := started(t, 1, newCounter)
		c.submit(0, "")
		require.NoError(t, c.nodes[0].Close())
		var total int64
		dir := c.configs[0].Dir
		require.NoError(t, filepath.Walk(dir, func(_ string, f fs.FileInfo, err error) error {
			if err == nil {
				total += f.Size()
			}
			return err
		}))
		t.Logf("%.1f MiB", float64(total)/(1<<20))
		assert.LessOrEqual(t, total, int64(32<<20))
	})
}

// mutualTLS returns a configuration whose certificate is its own authority.
func mutualTLS(t *testing.T) *tls.Config {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	require.NoError(t, err)
	template := &x509.Certificate{
		IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)}, IsCA: true, BasicConstraintsValid: true,
		NotAfter: time.Date(9999, 1, 1, 0, 0, 0, 0, time.UTC),
	}
	der, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	require.NoError(t, err)
	certificate, err := x509.ParseCertificate(der)
	require.NoError(t, err)
	pool := x509.NewCertPool()
	pool.AddCert(certificate)
	return &tls.Config{
		Certificates: []tls.Certificate{{Certificate: [][]byte{der}, PrivateKey: key}},
		RootCAs:      pool, ClientCAs: pool, ClientAuth: tls.RequireAndVerifyClientCert,
	}
}

func TestOnlyNodesWithTheClustersCredentialsJoinOnSockets(t *testing.T) {
	t.Parallel()
	ours, theirs := mutualTLS(t), mutualTLS(t)
	for name, test := range map[string]struct {
		member, outsider replicate.Config
		logged           string
	}{
		"TLS": {replicate.Config{TLS: ours}, replicate.Config{TLS: theirs}, "certificate"},
		"key": {
			replicate.Config{Key: []byte("0123456789abcdef0123456789abcdef")},
			replicate.Config{Key: []byte("another key, which is long enough")},
			"key",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := formattedOnSockets[*counter](t, 3)
			for i, with := range []replicate.Config{test.member, test.member, test.outsider} {
				c.configs[i].TLS, c.configs[i].Key = with.TLS, with.Key
				c.open(i, newCounter)
			}
			assert.Equal(t, "1", c.submit(1, ""))
			c.eventually(func() bool { return strings.Contains(c.log.String(), test.logged) })
			assert.InDelta(t, 1, c.nodes[2].Metrics()["nodes_reachable"], 0)
			assert.Zero(t, c.nodes[2].Status().Applied)
		})
	}
}

func TestImporterLinksNoBrokerCheckerOrSimulator(t *testing.T) {
	t.Parallel()
	const module = "github.com/viewstamp/viewstamp/"
	// A new dependency must be added here, so that it is a decision.
	allowed := strings.Fields(`
		impl/vsr impl/wire replicate traces internal/engine internal/members internal/storage
		internal/storage/advice internal/storage/checkpoint internal/storage/datadir
		internal/storage/marker internal/storage/memberlist internal/storage/overlay
		internal/storage/segment internal/storage/statefile internal/storage/superblock
		internal/storage/wal internal/storage/witness internal/util/buffers internal/util/combine
		internal/util/input internal/util/lazy internal/util/lists internal/util/socket
		internal/util/u128 internal/util/wake
		github.com/klauspost/compress golang.org/x/text
		github.com/zeebo/blake3 go.uber.org/multierr golang.org/x/sync golang.org/x/sys`)
	const format = `{{with .Module}}{{if .Main}}{{$.ImportPath}}{{else}}{{.Path}}{{end}}{{end}}`
	list := exec.CommandContext(t.Context(), "go", "list", "-deps", "-f", format, ".")
	list.Stderr = os.Stderr
	out, err := list.Output()
	require.NoError(t, err)
	require.Contains(t, string(out), module+"impl/vsr")
	for linked := range strings.FieldsSeq(string(out)) {
		if !strings.HasPrefix(linked, module+"internal/runtime/") {
			assert.Contains(t, allowed, strings.TrimPrefix(linked, module))
		}
	}
}
