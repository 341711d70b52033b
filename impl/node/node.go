package node

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/binary"
	"fmt"
	"io"
	"log/slog"
	"net"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"go.uber.org/multierr"
	"golang.org/x/sync/errgroup"

	"github.com/viewstamp/viewstamp/impl/broker"
	"github.com/viewstamp/viewstamp/impl/datadir"
	"github.com/viewstamp/viewstamp/impl/replica"
	"github.com/viewstamp/viewstamp/impl/statemachine/metadata"
	"github.com/viewstamp/viewstamp/impl/storage"
	"github.com/viewstamp/viewstamp/impl/transport"
	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wal"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// Node is a running process of a cluster.
type Node struct {
	config  Config
	log     *slog.Logger
	replica wire.ReplicaID
	cluster wire.ClusterID

	lock     *DirectoryLock
	lockFile *lockFile
	disk     disk
	storage  *replica.Storage
	shards   []*shard
	logLane  sync.Mutex // of the worker that writes the log; see serveLog
	broker   *broker.Broker

	descriptors        descriptors
	meshTLS, clientTLS certificates
	latencies          latencies
	logged             windows
	reserved           atomic.Int64 // Bytes of disk space; see watchSpace.
	// confirmed is, for each peer, the uptime until which its answer to a probe counts.
	confirmed [vsr.ReplicaCountMax]atomic.Int64

	trace   *recorder
	mesh    *transport.Mesh
	server  *transport.Server
	admin   *admin
	started time.Time
	seed    uint64
	level   uint8 // The feature level that the directory had at the boot.
	// work runs lanes and shards; its context ends with the first failure, or with stop.
	work *errgroup.Group
	ctx  context.Context
	stop context.CancelFunc
}

// Start boots a process from its data directory: it listens, and takes part in its groups, when
// Start returns. Run it until its end with [Node.Run].
//
// Errors, each in one line: the directory is not formatted, of another cluster or replica, used
// by another process, or cannot be read (R16); an address that is taken; a file that TLS needs.
func Start(config Config, log *slog.Logger) (*Node, error) {
	return start(config, log, func(directory string) (disk, error) {
		return storage.OpenDirectory(directory)
	})
}

// disk is where a process has its data.
type disk interface {
	storage.Disk
	io.Closer
}

// start is Start, with what opens the data directory.
func start(
	config Config, log *slog.Logger, open func(directory string) (disk, error),
) (_ *Node, err error) {
	ctx, stop := context.WithCancel(context.Background())
	n := &Node{
		config: config, log: log, stop: stop, replica: wire.ReplicaID(config.Cluster.Replica),
		cluster: wire.ClusterIDOf(config.Cluster.Name), started: time.Now(),
	}
	n.logged.root, n.logged.open, n.latencies = log.Handler(), map[string]*window{}, newLatencies()
	n.log = slog.New(limiter{log.Handler(), &n.logged})
	n.warnOfSecrets()
	n.work, n.ctx = errgroup.WithContext(ctx)
	defer func() {
		if err != nil {
			err = multierr.Append(err, n.close())
		}
	}()
	if err := checkPlatform(); err != nil {
		return nil, err
	}
	n.planDescriptors()
	password, err := config.rootPassword()
	if err != nil {
		return nil, err
	}
	if err := n.openStorage(open); err != nil {
		return nil, err
	}
	n.warnOfOpenDirectory()
	if c := &n.config.Clients; c.requestMaxUnset && broker.FormattedForIggy(n.storage.Groups()) {
		c.RequestMax = min(wire.MaxBodyBytes, c.MemoryMax-wire.HeaderBytes)
	}
	direct := logIsDirect(n.disk)
	if n.trace, err = openRecorder(config, n.storage.Served(), log); err != nil {
		return nil, err
	}
	n.makeShards()
	n.broker = n.newBroker(password)
	listeners, err := n.listen()
	if err != nil {
		return nil, err
	}
	if err := n.openSockets(listeners); err != nil {
		return nil, err
	}
	if err := n.broker.Start(); err != nil {
		return nil, multierr.Append(err, multierr.Append(listeners.client.Close(),
			closeIf(listeners.admin)))
	}
	if err := n.openClients(listeners); err != nil {
		return nil, err
	}
	n.storage.TimeSyncs(n.latencies.timeSync)
	n.startShards()
	n.work.Go(func() error { return n.watchSpace(n.ctx) })
	n.work.Go(func() error { n.tickStorage(n.ctx); return nil })
	for _, task := range n.broker.Tasks() {
		n.work.Go(func() error { return task(n.ctx) })
	}
	log.Info("serving", "cluster", config.Cluster.Name, "replica", n.replica,
		"replicas", len(config.Replicas), "data_dir", config.DataDir, "mesh",
		listeners.mesh.Addr().String(), "client", listeners.client.Addr().String(),
		"admin", n.admin.address(), "shards", len(n.shards), "wal_direct", direct)
	return n, nil
}

// makeShards creates the shards, and starts the readers that they share.
func (n *Node) makeShards() {
	run := &n.config.Run
	prepares := transport.NewBudget(int64(cmp.Or(run.Memory, DefaultConfig().Run.Memory) / 8))
	reads := make(chan fileRead, readsWaitingMax)
	for range cmp.Or(run.Shards, runtime.GOMAXPROCS(0)) {
		s := newShard(time.Duration(run.Tick))
		s.prepares, s.reads = prepares, reads
		n.shards = append(n.shards, s)
	}
	for range readers {
		n.work.Go(func() error { serveReads(n.ctx, reads); return nil })
	}
}

// openStorage takes the data directory and recovers what is in it.
func (n *Node) openStorage(open func(directory string) (disk, error)) error {
	err := datadir.Exists(n.config.DataDir)
	if err != nil {
		return fmt.Errorf("data_dir: %w that 'viewstamp format' made", err)
	}
	if n.lock, err = LockDirectory(n.config.DataDir); err != nil {
		return err
	}
	if n.disk, err = open(n.config.DataDir); err != nil {
		return err
	}
	if n.level, err = datadir.Level(n.disk); err == nil {
		err = datadir.CheckLevel(n.config.DataDir, n.level, metadata.LevelMax())
	}
	if err != nil {
		return fmt.Errorf("data_dir: %w", err)
	}
	if err := checkDirectory(n.disk, n.config.DataDir, n.identity()); err != nil {
		return fmt.Errorf("data_dir: %w", err)
	}
	if n.lockFile, err = takeLockFile(n.config.DataDir); err != nil {
		return err
	}
	kernel, mount, err := n.pageCache()
	if err != nil {
		return err
	}
	options := replica.Options{
		Cluster: n.cluster, Incarnation: drawIncarnation(),
		Kernel: kernel, Mount: mount,
		Log: wal.Config{
			FileBytes: int64(n.config.Storage.WALFile),
			FilesMax:  int(n.config.Storage.WALMax / n.config.Storage.WALFile),
		},
		DataLane: true, LiveFiles: 2, TailBytes: int64(n.config.Run.Memory / 16),
		PrepareBytes: int64(n.config.Run.Memory / 8), SegmentFiles: n.descriptors.segments,
		ScrubTicks: int((n.config.Storage.Scrub + n.config.Run.Tick - 1) / n.config.Run.Tick),
	}
	n.seed = options.Incarnation.Lo
	n.storage, err = replica.Open(n.disk, options)
	if err != nil { // It may have consumed the report of a failed write.
		return multierr.Append(fmt.Errorf("data directory %s: %w", n.config.DataDir, err),
			n.lockFile.touch())
	}
	n.lockFile.inherited = false // This process answers for the page cache from here on.
	n.logRecovery(n.storage.Served())
	return nil
}

// identity is what the configuration says of this process.
func (n *Node) identity() broker.Identity {
	return broker.Identity{
		Cluster: n.config.Cluster.Name, Replica: n.config.Cluster.Replica,
		Replicas: len(n.config.Replicas),
	}
}

// drawIncarnation draws this boot's number (R4).
func drawIncarnation() wire.Incarnation {
	var b [16]byte
	_, _ = rand.Read(b[:]) // It never fails; the program ends if it does.
	return wire.Incarnation{
		Lo: binary.LittleEndian.Uint64(b[:]) | 1, Hi: binary.LittleEndian.Uint64(b[8:]),
	}
}

// listeners are the sockets that a process is reached at.
type listeners struct{ mesh, client, admin net.Listener }

// listen opens them all, so that a process that cannot serve ends before it takes part.
func (n *Node) listen() (listeners, error) {
	own := n.config.Replicas[n.config.Cluster.Replica]
	var l listeners
	for _, socket := range []struct {
		key, address, otherwise string
		listener                *net.Listener
	}{
		{"listen.mesh", n.config.Listen.Mesh, own.Mesh, &l.mesh},
		{"listen.client", n.config.Listen.Client, own.Client, &l.client},
		{"listen.admin", n.config.Listen.Admin, "", &l.admin},
	} {
		address := cmp.Or(socket.address, socket.otherwise)
		if address == "" {
			continue
		}
		listener, err := net.Listen("tcp", address)
		if err != nil {
			return listeners{}, multierr.Append(fmt.Errorf("%s: %w", socket.key, err), l.close())
		}
		*socket.listener = listener
		n.warnOfLoopback(socket.key, address, listener.Addr())
	}
	return l, nil
}

func (l listeners) close() error {
	return multierr.Combine(closeIf(l.mesh), closeIf(l.client), closeIf(l.admin))
}

// openSockets gives each listener its owner, who closes it.
func (n *Node) openSockets(l listeners) error {
	key, err := n.config.secret()
	if err != nil {
		return multierr.Append(err, l.close())
	}
	meshTLS, err := n.meshTLS.open("mesh", n.config.Mesh.TLS)
	if err != nil {
		return multierr.Append(err, l.close())
	}
	addresses := make([]string, len(n.config.Replicas))
	for i, r := range n.config.Replicas {
		addresses[i] = r.Mesh
	}
	directories, err := n.openRoster()
	if err != nil {
		return multierr.Append(err, l.close())
	}
	n.mesh, err = transport.OpenMesh(transport.MeshConfig{
		Cluster: n.cluster, Replica: n.replica, Addresses: addresses, Listener: l.mesh, Key: key,
		LevelMin: n.level, LevelMax: metadata.LevelMax(), Roster: directories,
		ServerTLS: meshTLS, ClientTLS: meshTLS, RenewedTLS: n.meshTLS.current.Load,
		Receive: n.receive, Arriving: n.broker.Arriving, Log: warnOfDials(n.log),
		Limits: transport.MeshLimits{
			QueueFrames: n.config.Mesh.QueueFrames, QueueBytes: n.config.meshBytes(),
			Keepalive: time.Duration(n.config.Mesh.Keepalive),
		},
	})
	if err != nil {
		return multierr.Append(err, l.close())
	}
	return nil
}

// openClients lets clients in.
func (n *Node) openClients(l listeners) error {
	clientsTLS, err := n.clientTLS.open("clients", n.config.Clients.TLS)
	if err != nil {
		return multierr.Combine(err, l.client.Close(), closeIf(l.admin))
	}
	n.server, err = transport.OpenServer(transport.ServerConfig{
		Listener: l.client, TLS: clientsTLS, Log: n.log,
		Open: func(remote net.Addr) transport.Session {
			return session{n.broker.Open(remote.String()), &n.latencies}
		},
		Limits: transport.ServerLimits{
			Connections: n.descriptors.clients,
			FrameBytes:  int(n.config.Clients.RequestMax) + wire.HeaderBytes,
			MemoryBytes: n.config.clientBytes(),
			Login:       time.Duration(n.config.Clients.LoginTimeout),
			Pace:        transport.Pace{Idle: time.Duration(n.config.Clients.Idle)},
		},
	})
	if err != nil {
		return multierr.Append(err, multierr.Append(l.client.Close(), closeIf(l.admin)))
	}
	n.admin = openAdmin(n, l.admin)
	return nil
}

func closeIf(l net.Listener) error {
	if l == nil {
		return nil
	}
	return l.Close()
}
