package node

import (
	"cmp"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/credentials"
	"github.com/viewstamp/viewstamp/internal/broker/topicconfig"
	"github.com/viewstamp/viewstamp/internal/runtime/process"
	"github.com/viewstamp/viewstamp/internal/util/input"
)

// A wrong setting should stop a node at startup, with an error that names the key, and not cause
// trouble later.

// Check validates a configuration. Its error names the first invalid key.
func (c *Config) Check() error {
	if c.DataDir == "" {
		return invalidKey("data_dir", "", "a directory")
	}
	if err := c.checkIdentity(); err != nil {
		return err
	}
	if err := c.checkAddresses(); err != nil {
		return err
	}
	if err := c.checkSecrets(); err != nil {
		return err
	}
	return c.checkRanges()
}

// checkIdentity checks the keys that say which cluster the node belongs to, and which member it is.
func (c *Config) checkIdentity() error {
	joins, n := c.Cluster.Join != "" || c.Cluster.Address != "", len(c.Replicas)
	switch r := c.Cluster.Replica; {
	case n > vsr.ReplicaCountMax, n < 1 && !joins && c.Cluster.Name != "":
		return fmt.Errorf("key \"replicas\": %d replicas, expected 1 to %d", n, vsr.ReplicaCountMax)
	case joins:
		return c.checkJoin()
	case c.Cluster.Name == "":
		return invalidKey("cluster.name", "", "the name of the cluster")
	case r < 0 || r >= n:
		return invalidKey("cluster.replica", r, fmt.Sprintf("0 to %d, an index into replicas", n-1))
	}
	return nil
}

func invalidKey(key string, got any, expected string) error {
	if got == "" {
		return fmt.Errorf("key %q: not set, expected %s", key, expected)
	}
	return fmt.Errorf("key %q: %v, expected %s", key, got, expected)
}

// checkAddresses checks the form of all addresses. An advertised address, which others connect to,
// needs a host and a port other than 0, and must be unique. A listening address may omit the host
// and have port 0.
func (c *Config) checkAddresses() error {
	seen := map[string]string{}
	check := func(key, address string, advertised bool) error {
		host, port, err := net.SplitHostPort(address)
		if err != nil || host == "" && advertised {
			return invalidKey(key, address, "HOST:PORT")
		}
		if n, err := strconv.ParseUint(port, 10, 16); err != nil || n == 0 && advertised {
			return invalidKey(key, address, "a port of 1 to 65535")
		}
		if other, taken := seen[address]; taken && advertised {
			return invalidKey(key, address, "an address other than "+other)
		}
		seen[address] = key
		return nil
	}
	for i, r := range c.Replicas {
		if err := check(fmt.Sprintf("replicas[%d].mesh", i), r.Mesh, true); err != nil {
			return err
		}
		if err := check(fmt.Sprintf("replicas[%d].client", i), r.Client, true); err != nil {
			return err
		}
	}
	for key, address := range map[string]string{ //nolint:maporder // Any of the errors serves.
		"listen.mesh": c.Listen.Mesh, "listen.client": c.Listen.Client,
		"listen.admin": c.Listen.Admin,
	} {
		if address == "" {
			continue
		}
		if err := check(key, address, false); err != nil {
			return err
		}
	}
	return nil
}

// checkSecrets refuses conflicting settings for secrets. It also requires the nodes to authenticate
// each other, by a shared key or by certificates. There are two exceptions: a cluster with a single
// node, and a cluster whose addresses for traffic between nodes (the mesh) are all loopback
// addresses.
func (c *Config) checkSecrets() error {
	if c.Cluster.Key != "" && c.Cluster.KeyFile != "" {
		return invalidKey("cluster.key_file", c.Cluster.KeyFile, "no value when cluster.key is set")
	}
	if c.Cluster.AcceptedKey != "" && c.Cluster.AcceptedKeyFile != "" {
		return invalidKey("cluster.accepted_key_file", c.Cluster.AcceptedKeyFile,
			"no value when cluster.accepted_key is set")
	}
	hasKey := c.Cluster.Key != "" || c.Cluster.KeyFile != ""
	if !hasKey && (c.Cluster.AcceptedKey != "" || c.Cluster.AcceptedKeyFile != "") {
		return invalidKey("cluster.key", "", "a secret, since cluster.accepted_key is a second one")
	}
	if c.Users.RootPassword != "" && c.Users.RootPasswordFile != "" {
		return invalidKey("users.root_password_file", c.Users.RootPasswordFile,
			"no value when users.root_password is set")
	}
	configs := map[string]TLSConfig{"mesh": c.Mesh.TLS, "clients": c.Clients.TLS.TLSConfig}
	for name, t := range configs { //nolint:maporder // Any of the errors serves.
		incomplete := (t.Certificate == "") != (t.Key == "")
		if incomplete || t.Authority != "" && t.Certificate == "" {
			return fmt.Errorf("key %q: expected certificate and key, or neither", name+".tls")
		}
	}
	authenticated := hasKey || c.Mesh.TLS.Authority != ""
	if authenticated || len(c.Replicas) == 1 && c.Cluster.Join == "" {
		return nil
	}
	if own := c.Cluster.Address; own != "" && !process.IsLoopback(own) {
		return fmt.Errorf("key \"cluster.key\": not set, expected a secret, since other machines "+
			"can reach cluster.address %s", own)
	}
	for i, r := range c.Replicas {
		if !process.IsLoopback(r.Mesh) {
			return fmt.Errorf("key \"cluster.key\": not set, expected a secret, since replica "+
				"%d is reached at %s", i, r.Mesh)
		}
	}
	if c.Listen.Mesh != "" && !process.IsLoopback(c.Listen.Mesh) {
		return fmt.Errorf("key \"cluster.key\": not set, expected a secret, since other machines "+
			"can reach listen.mesh %s", c.Listen.Mesh)
	}
	return nil
}

// The bounds of run.tick.
const (
	tickMin = Duration(time.Millisecond)
	tickMax = Duration(time.Second)
)

func inRange[T cmp.Ordered](key string, value, from, to T) error {
	if value < from || value > to {
		return invalidKey(key, value, fmt.Sprintf("%v to %v", from, to))
	}
	return nil
}

func (c *Config) checkRanges() error {
	const second, hour = Duration(time.Second), Duration(time.Hour)
	if err := cmp.Or(
		inRange("mesh.queue_frames", c.Mesh.QueueFrames, 16, 1<<20),
		inRange("clients.connections_max", c.Clients.ConnectionsMax, 1, 1<<20),
		inRange("clients.sessions_max", c.Clients.SessionsMax, 2, 65_536),
		inRange("batches.pipeline", c.Batches.Pipeline, 1, vsr.PipelineCeiling),
		inRange("batches.queue", c.Batches.Queue, 1, 1<<20),
		inRange("batches.requests", c.Batches.Requests, 1, 1<<16),
		inRange("monitor.partitions_max", c.Monitor.PartitionsMax, 0, 1<<20),
		inRange("run.partitions_max", c.Run.PartitionsMax, 0, topicconfig.PartitionsMax),
		inRange("run.shards", c.Run.Shards, 0, 1024),
		inRange("mesh.queue_bytes", c.Mesh.QueueBytes, 1<<20, 64<<30),
		inRange("clients.request_max", c.Clients.RequestMax, 4096, wire.MaxBodyBytes),
		inRange("clients.memory_max", c.Clients.MemoryMax, 1<<20, 1<<40),
		inRange("batches.bytes", c.Batches.Bytes, 4096, wire.MaxBodyBytes),
		inRange("storage.wal_file", c.Storage.WALFile, 1<<20, 1<<30),
		inRange("run.memory", cmp.Or(c.Run.Memory, 64<<20), 64<<20, 1<<40),
		inRange("trace.max", c.Trace.Max, 2<<20, 1<<50),
		inRange("storage.wal_max", c.Storage.WALMax, 4*c.Storage.WALFile, 1<<50),
		inRange("mesh.keepalive", c.Mesh.Keepalive, second/10, hour),
		inRange("clients.idle", c.Clients.Idle, second, 24*hour),
		inRange("clients.deadline", c.Clients.Deadline, second/10, hour),
		inRange("clients.member_absence", c.Clients.MemberAbsence, second/10, 24*hour),
		inRange("clients.login_timeout", cmp.Or(c.Clients.LoginTimeout, second), second/10, hour),
		inRange("run.tick", c.Run.Tick, tickMin, tickMax),
		inRange("run.retention", c.Run.Retention, tickMin, 24*hour),
		inRange("run.shutdown", c.Run.Shutdown, second/10, hour),
	); err != nil {
		return err
	}
	if trust := c.Storage.TrustPageCache; trust != "" && trust != trustAuto && trust != trustNever {
		return invalidKey("storage.trust_page_cache", trust, trustAuto+" or "+trustNever)
	}
	if levels := []string{"debug", "info", "warn", "error"}; !slices.Contains(levels, c.Log.Level) {
		return invalidKey("log.level", c.Log.Level, strings.Join(levels, ", "))
	}
	if formats := []string{"text", "json"}; !slices.Contains(formats, c.Log.Format) {
		return invalidKey("log.format", c.Log.Format, strings.Join(formats, " or "))
	}
	return nil
}

// keys returns the shared secret with which this node authenticates itself, and a second secret
// that it also accepts from peers while the key is being changed.
func (c *Config) keys() (key, accepted []byte, err error) {
	first, err := orFile("cluster.key_file", c.Cluster.Key, c.Cluster.KeyFile)
	if err != nil {
		return nil, nil, err
	}
	second, err := orFile("cluster.accepted_key_file", c.Cluster.AcceptedKey,
		c.Cluster.AcceptedKeyFile)
	return []byte(first), []byte(second), err
}

func (c *Config) rootPassword() (string, error) {
	key, file := "users.root_password", c.Users.RootPasswordFile
	if file != "" {
		key += "_file"
	}
	password, err := orFile(key, c.Users.RootPassword, file)
	if len(password) > credentials.PasswordMaxBytes {
		return "", invalidKey(key, fmt.Sprintf("a password of %d bytes", len(password)),
			fmt.Sprint("at most ", credentials.PasswordMaxBytes))
	}
	return password, err
}

func orFile(key, secret, file string) (string, error) {
	if file == "" {
		return secret, nil
	}
	content, err := input.ReadSecret(file)
	if err != nil {
		return "", fmt.Errorf("read %s: %w", key, err)
	}
	secret = strings.TrimSpace(content)
	if secret == "" {
		return "", fmt.Errorf("read %s: %s is empty, expected a secret", key, file)
	}
	return secret, nil
}
