package benchnode

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"slices"
	"strings"

	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/impl/batch"
	"github.com/viewstamp/viewstamp/impl/client"
	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/internal/broker/dev"
	"github.com/viewstamp/viewstamp/internal/storage"
)

// target is something that can be loaded.
type target interface {
	name() string
	// clients connects so many.
	clients(ctx context.Context, count int) ([]Client, error)
	pids() []int
	close() error
}

// streamName and topicName are where payloads go.
const streamName, topicName = "bench", "payloads"

var persisted = protocol.TextOption(protocol.OptionDurability, "persisted")

// ours is three nodes with one persisted topic.
type ours struct {
	// settings override the configuration files of the nodes, as key=value.
	settings []string
	title    string
	cluster  *dev.Cluster
	stop     context.CancelFunc
	ended    chan error
	token    string
	options  Options
	// restarted are the nodes that a workload has started again, added counts the partitions that it
	// has created, and filled is set once it has written its initial data.
	restarted [3]*exec.Cmd
	added     int
	filled    bool
}

func startOurs(ctx context.Context, title, dir string, options Options, settings ...string) (
	*ours, error,
) {
	// The systems that the benchmark compares with do not encrypt, and nodes with a key do.
	settings = append([]string{"cluster.key="}, settings...)
	cluster, err := dev.Start(ctx, dev.Options{
		Dir: dir, Replicas: 3, Log: options.Log,
		Program: func(config string) []string { return options.Program(config, settings...) },
	})
	if err != nil {
		return nil, err
	}
	running, stop := context.WithCancel(context.WithoutCancel(ctx))
	o := &ours{
		title: title, cluster: cluster, stop: stop, ended: make(chan error, 1), options: options,
		settings: settings,
	}
	go func() { o.ended <- cluster.Wait(running) }()
	if err := o.prepare(ctx); err != nil {
		return nil, fmt.Errorf("prepare topic: %w; %w", err, o.close())
	}
	return o, nil
}

func (o *ours) prepare(ctx context.Context) error {
	c, err := client.Open(ctx, client.Options{
		Addresses: o.cluster.ClientAddresses, User: "root", Password: o.cluster.Password,
	})
	if err != nil {
		return err
	}
	defer c.Close()
	if _, err := c.CreateStream(ctx, streamName); err != nil {
		return err
	}
	_, err = c.CreateTopic(ctx, protocol.Named(streamName), topicName,
		uint32(max(o.options.partitions, 1)), persisted)
	if err != nil {
		return err
	}
	// A login with a token costs no hashing of a password.
	o.token, err = c.CreateToken(ctx, protocol.CreateToken{Name: "bench"})
	return err
}

func (o *ours) name() string { return o.title }

func (o *ours) pids() []int { return o.cluster.PIDs }

func (o *ours) close() error {
	for i, command := range o.restarted {
		if command != nil && command.Process != nil {
			_ = o.kill(i) // It may have been killed already.
		}
	}
	o.stop()
	return <-o.ended
}

func (o *ours) open(ctx context.Context) (*ourClient, error) {
	c, err := client.Open(ctx, client.Options{Addresses: o.cluster.ClientAddresses, Token: o.token})
	to := client.Partition{Stream: protocol.Named(streamName), Topic: protocol.Named(topicName)}
	return &ourClient{Client: c, to: to, bytes: o.options.Bytes}, err
}

func (o *ours) clients(ctx context.Context, count int) ([]Client, error) {
	var all []Client
	for i := range count {
		c, err := o.open(ctx)
		if err != nil {
			return all, err
		}
		c.to.ID = uint32(i % max(o.options.partitions, 1))
		all = append(all, c)
	}
	return all, nil
}

// ourClient sends a payload as one batch of messages of the given size.
type ourClient struct {
	*client.Client
	to      client.Partition
	bytes   int
	builder batch.Builder
}

func (c *ourClient) Submit(ctx context.Context, payload []byte) error {
	c.builder.Reset()
	for message := range slices.Chunk(payload, max(c.bytes, 16)) {
		if err := c.builder.Append(batch.Message{Payload: message}); err != nil {
			return err
		}
	}
	_, err := c.Send(ctx, c.to, c.builder.Bytes(), false)
	return err
}

// get reads a page of a node's admin address.
func (o *ours) get(ctx context.Context, replica int, path string) ([]byte, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet,
		"http://"+o.cluster.MetricsAddresses[replica]+path, http.NoBody)
	if err != nil {
		return nil, err
	}
	response, err := (&http.Client{Timeout: peerReady}).Do(request)
	if err != nil {
		return nil, err
	}
	text, err := io.ReadAll(response.Body)
	return text, multierr.Combine(err, response.Body.Close())
}

// sum adds up a counter of some nodes.
func (o *ours) sum(ctx context.Context, metric string, replicas ...int) (sum float64, err error) {
	for _, replica := range replicas {
		text, err := o.get(ctx, replica, "/metrics")
		_, rest, _ := strings.Cut(string(text), "\nviewstamp_"+metric+" ")
		var n float64
		if _, missing := fmt.Sscan(rest, &n); missing != nil {
			return 0, fmt.Errorf("read %s of node %d: %w", metric, replica, cmp.Or(err, missing))
		}
		sum += n
	}
	return sum, nil
}

// bare is the disk alone: one writer that overwrites a pre-zeroed file and flushes.
type bare struct {
	directory *storage.Directory
	file      storage.File
	at        int64
}

// bareBytes is the size of the file, bareSector that of a write.
const bareBytes, bareSector = 16 << 20, 4096

func startBare(dir string) (*bare, error) {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, err
	}
	directory, err := storage.OpenDirectory(dir)
	if err != nil {
		return nil, err
	}
	b := &bare{directory: directory}
	b.file, err = directory.Create("bare")
	if err != nil {
		return nil, err
	}
	if err := b.file.Allocate(bareBytes); err != nil {
		return nil, err
	}
	return b, b.file.Sync()
}

func (b *bare) name() string { return "bare flush" }

func (b *bare) pids() []int { return nil }

func (b *bare) close() error {
	if err := b.file.Close(); err != nil {
		return err
	}
	return b.directory.Close()
}

// clients returns one, whatever the count: more would take turns.
func (b *bare) clients(context.Context, int) ([]Client, error) { return []Client{b}, nil }

// Submit implements Client.
func (b *bare) Submit(_ context.Context, payload []byte) error {
	block := make([]byte, bareSector)
	copy(block, payload)
	if _, err := b.file.WriteAt(block, b.at); err != nil {
		return err
	}
	b.at = (b.at + bareSector) % bareBytes
	return b.file.Sync()
}

// Close implements Client; the file stays open for the next round.
func (b *bare) Close() {}
