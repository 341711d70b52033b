package node

import (
	"cmp"
	"fmt"
	"runtime"
	"time"

	"github.com/viewstamp/viewstamp/internal/util/units"
)

// Config holds all settings of a node, as example.toml documents them. A field's key is its path in
// that file, such as "cluster.replica".
type Config struct {
	// DataDir is the data directory. It must have been formatted.
	DataDir  string          `toml:"data_dir"`
	Cluster  ClusterConfig   `toml:"cluster"`
	Replicas []ReplicaConfig `toml:"replicas"`
	Listen   ListenConfig    `toml:"listen"`
	Mesh     MeshConfig      `toml:"mesh"`
	Clients  ClientsConfig   `toml:"clients"`
	Users    UsersConfig     `toml:"users"`
	Batches  BatchesConfig   `toml:"batches"`
	Storage  StorageConfig   `toml:"storage"`
	Run      RunConfig       `toml:"run"`
	Log      LogConfig       `toml:"log"`
	Monitor  MonitorConfig   `toml:"monitor"`
	Trace    TraceConfig     `toml:"trace"`

	// Release describes the program in the node's status.
	Release string `toml:"-"`
	// secretsFile is the name of the configuration file if that file holds a secret and all users of
	// the machine can access it. The node then logs a warning.
	secretsFile string `toml:"-"`
}

// ClusterConfig identifies the cluster, and this node within it.
type ClusterConfig struct {
	Name    string `toml:"name"`
	Replica int    `toml:"replica"`
	// Key is the shared secret with which nodes authenticate each other. KeyFile names a file that
	// holds it instead.
	Key     string `toml:"key"`
	KeyFile string `toml:"key_file"`
	// AcceptedKey is a second secret that this node accepts from its peers while the key is being
	// changed. AcceptedKeyFile names a file that holds it instead.
	AcceptedKey     string `toml:"accepted_key"`
	AcceptedKeyFile string `toml:"accepted_key_file"`
	// Join has the addresses of some members for traffic between nodes (the mesh), separated by
	// commas. Address is this node's own mesh address. If both are set and the data directory is
	// empty, the node joins a running cluster. It then needs no Name or Replica.
	Join    string `toml:"join"`
	Address string `toml:"address"`
}

// ReplicaConfig holds the addresses of one node, each as HOST:PORT. Other nodes connect to Mesh,
// and clients to Client.
type ReplicaConfig struct {
	Mesh   string `toml:"mesh"`
	Client string `toml:"client"`
}

// ListenConfig holds the addresses on which this node listens, as HOST:PORT. Mesh and Client
// default to its entry in Config.Replicas. An empty Admin disables the admin port.
type ListenConfig struct {
	Mesh   string `toml:"mesh"`
	Client string `toml:"client"`
	Admin  string `toml:"admin"`
}

// TLSConfig names PEM files. If Authority is set, the other end must present a certificate that
// this authority has signed.
type TLSConfig struct {
	Certificate string `toml:"certificate"`
	Key         string `toml:"key"`
	Authority   string `toml:"authority"`
}

// ClientsTLSConfig secures the connections of clients.
type ClientsTLSConfig struct {
	TLSConfig
	// Off lets clients on other machines connect without TLS. If a certificate is set too, the port
	// accepts connections with and without TLS.
	Off bool `toml:"off"`
}

// MeshConfig configures the connections between nodes.
type MeshConfig struct {
	TLS         TLSConfig `toml:"tls"`
	QueueFrames int       `toml:"queue_frames"`
	QueueBytes  Size      `toml:"queue_bytes"`
	Keepalive   Duration  `toml:"keepalive"`
}

// ClientsConfig configures clients' connections, and limits the resources that they use.
type ClientsConfig struct {
	TLS            ClientsTLSConfig `toml:"tls"`
	ConnectionsMax int              `toml:"connections_max"`
	RequestMax     Size             `toml:"request_max"`
	MemoryMax      Size             `toml:"memory_max"`
	Idle           Duration         `toml:"idle"`
	// LoginTimeout is how long a connection may be open without a login.
	LoginTimeout Duration `toml:"login_timeout"`
	// Deadline is how long a request may wait for its commit before its client is told that
	// the outcome is not known.
	Deadline Duration `toml:"deadline"`
	// MemberAbsence is how long a member of a consumer group may be silent before its partitions are
	// given to others. If a Go client has closed its connection, the limit is at most 5 s.
	MemberAbsence Duration `toml:"member_absence"`
	// SessionsMax is the capacity of each group's client table.
	SessionsMax int `toml:"sessions_max"`

	// requestMaxUnset is true if the operator has not set RequestMax. A cluster with the Iggy profile
	// (compatibility with Apache Iggy) then uses a higher default.
	requestMaxUnset bool `toml:"-"`
}

// UsersConfig sets up the first user, who must exist before any client can create others.
type UsersConfig struct {
	// RootPassword is the initial password of the root user. RootPasswordFile names a file that
	// holds it instead. Both are ignored once the root user has a password.
	RootPassword     string `toml:"root_password"`
	RootPasswordFile string `toml:"root_password_file"`
}

// StorageConfig configures the WAL and the checks of stored data.
type StorageConfig struct {
	WALFile Size `toml:"wal_file"`
	WALMax  Size `toml:"wal_max"`
	// SkipSync lets this node acknowledge a write before it has synced it, if the topic has the
	// durability policy "replicated".
	SkipSync bool `toml:"skip_sync"`
	// TrustPageCache says when a restarted node assumes that the log of such a topic still has its
	// unsynced writes. With "never", it does so only after a clean shutdown. With "auto" or "", it
	// also does so after a crash, if there is evidence that the page cache survived.
	TrustPageCache string `toml:"trust_page_cache"`
	// Scrub is the pause between two verifications of all segments and snapshots. Zero disables
	// them.
	Scrub Duration `toml:"scrub"`
}

// The values of storage.trust_page_cache.
const (
	trustAuto  = "auto"
	trustNever = "never"
)

// RunConfig configures the event loops, their timing and their memory.
type RunConfig struct {
	// Shards is the number of event loops that run the groups. Zero means one for each CPU.
	Shards int      `toml:"shards"`
	Tick   Duration `toml:"tick"`
	// Retention is how often a primary checks its partitions for segments to delete.
	Retention Duration `toml:"retention"`
	// Shutdown limits a graceful shutdown. If the disk does not respond, the shutdown can take twice
	// as long.
	Shutdown Duration `toml:"shutdown"`
	// Memory sizes the queues for messages, so that together they take less than this.
	Memory Size `toml:"memory"`
	// PartitionsMax is the most partitions that the node admits. Zero derives it from the memory that
	// the process may use.
	PartitionsMax int `toml:"partitions_max"`
}

// LogConfig configures the node's log messages.
type LogConfig struct {
	Level  string `toml:"level"`
	Format string `toml:"format"`
}

// MonitorConfig configures what the admin port serves.
type MonitorConfig struct {
	// PartitionsMax is how many partitions, and how many consumers in them, get Prometheus time series
	// of their own.
	PartitionsMax int `toml:"partitions_max"`
	// Pprof turns on /debug/pprof/.
	Pprof bool `toml:"pprof"`
}

// TraceConfig configures the recording of protocol events, for trace validation.
type TraceConfig struct {
	// File is the trace file, or empty for none. Max limits the total size of that file and the
	// previous one.
	File string `toml:"file"`
	Max  Size   `toml:"max"`
	// Spec is the sha256 of the specification's modules, if the program knows it.
	Spec string `toml:"-"`
}

// DefaultConfig returns the defaults. Fields without a default are empty.
func DefaultConfig() Config {
	return Config{
		Mesh: MeshConfig{
			QueueFrames: 4096, QueueBytes: 256 << 20, Keepalive: Duration(5 * time.Second),
		},
		Clients: ClientsConfig{
			ConnectionsMax: 10_000, RequestMax: 16 << 20, MemoryMax: 512 << 20,
			Idle: Duration(10 * time.Minute), Deadline: Duration(30 * time.Second),
			MemberAbsence: Duration(30 * time.Second), SessionsMax: 8192,
			LoginTimeout: Duration(10 * time.Second),
		},
		Monitor: MonitorConfig{PartitionsMax: 1000},
		Batches: defaultBatches(),
		Storage: StorageConfig{
			WALFile: 64 << 20, WALMax: 4 << 30, TrustPageCache: trustAuto, Scrub: Duration(6 * time.Hour),
		},
		Run: RunConfig{
			Tick: Duration(10 * time.Millisecond), Retention: Duration(10 * time.Second),
			Shutdown: Duration(10 * time.Second), Memory: 160 << 20,
		},
		Log: LogConfig{Level: "info", Format: "text"}, Trace: TraceConfig{Max: 1 << 30},
	}
}

// clientBytes returns the share of run.memory for clients' requests. The package comment lists all
// shares.
func (c *Config) clientBytes() int64 {
	// Leave space for five of the largest requests. With space for only two, many would be refused,
	// and a refused request is sent again in full.
	several := min(5*c.Clients.RequestMax, c.Run.Memory/2)
	return c.share(c.Clients.MemoryMax, DefaultConfig().Clients.MemoryMax,
		max(c.Run.Memory/5, several))
}

// meshBytes returns the share of run.memory for the queue to each peer.
func (c *Config) meshBytes() int64 {
	return c.share(c.Mesh.QueueBytes, DefaultConfig().Mesh.QueueBytes, c.Run.Memory/8)
}

// hashes is how many passwords may be hashed at once within a quarter of run.memory.
func (c *Config) hashes() int {
	const hashBytes = 19 << 20
	memory := cmp.Or(c.Run.Memory, DefaultConfig().Run.Memory)
	return min(max(1, int(memory/4/hashBytes)), runtime.GOMAXPROCS(0))
}

// share returns the effective value of a limit on memory. standard is the limit's default, and part
// is its share of run.memory. If limit differs from standard, the operator has set it, and it is
// returned unchanged. Otherwise it is capped at part. The cap always leaves space for two of the
// largest requests.
func (c *Config) share(limit, standard, part Size) int64 {
	if limit == standard && c.Run.Memory > 0 {
		limit = min(limit, max(part, 2*c.Clients.RequestMax))
	}
	return int64(limit)
}

// Duration is a time.Duration that is written as "10s".
type Duration time.Duration

// String returns the duration as time.Duration does.
func (d Duration) String() string { return time.Duration(d).String() }

// MarshalText returns the duration as it is written in a file.
func (d Duration) MarshalText() ([]byte, error) { return []byte(d.String()), nil }

// UnmarshalText reads "10s", "1m30s", "500ms".
func (d *Duration) UnmarshalText(text []byte) error {
	read, err := units.ParseDuration(string(text))
	if err != nil || read < 0 {
		return fmt.Errorf("%q, expected a duration such as \"500ms\" or \"1m30s\"", text)
	}
	*d = Duration(read)
	return nil
}

// Size is a number of bytes that is written as "64 MiB".
type Size int64

var sizeUnits = []struct {
	name  string
	bytes int64
}{{"GiB", 1 << 30}, {"MiB", 1 << 20}, {"KiB", 1 << 10}, {"B", 1}}

// String returns the size in the largest unit that divides it.
func (s Size) String() string {
	for _, u := range sizeUnits {
		if int64(s)%u.bytes == 0 && s != 0 {
			return fmt.Sprintf("%d %s", int64(s)/u.bytes, u.name)
		}
	}
	return "0 B"
}

// MarshalText returns the size as it is written in a file.
func (s Size) MarshalText() ([]byte, error) { return []byte(s.String()), nil }

// UnmarshalText reads "64 MiB", "1.5GB", "4096 B", "4096".
func (s *Size) UnmarshalText(text []byte) error {
	n, err := units.ParseSize(string(text))
	if err != nil {
		return fmt.Errorf("%q, %w", text, err)
	}
	*s = Size(n)
	return nil
}
