package replicate_test

import (
	"context"
	"fmt"
	"io"
	"log"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"sync"
	"time"

	"github.com/viewstamp/viewstamp/replicate"
)

// forNodes is the first byte of a connection between nodes. Any other byte begins a connection of
// the program's own protocol.
const forNodes = 1

// dialNode connects to the port of another node.
func dialNode(ctx context.Context, address string) (net.Conn, error) {
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", address)
	if err != nil {
		return nil, err
	}
	_, _ = conn.Write([]byte{forNodes}) // After an error, the node's handshake fails too.
	return conn, nil
}

// inbox is a listener for connections that the program has accepted or made itself.
type inbox struct {
	conns  chan net.Conn
	closed chan struct{}
}

func newInbox() *inbox { return &inbox{make(chan net.Conn), make(chan struct{})} }

// deliver passes a connection to Accept, or closes it if the listener is closed.
func (in *inbox) deliver(conn net.Conn) {
	select {
	case in.conns <- conn:
	case <-in.closed:
		_ = conn.Close()
	}
}

func (in *inbox) Accept() (net.Conn, error) {
	select {
	case conn := <-in.conns:
		return conn, nil
	case <-in.closed:
		return nil, net.ErrClosed
	}
}

func (in *inbox) Close() error { close(in.closed); return nil }
func (*inbox) Addr() net.Addr  { return &net.UnixAddr{Name: "inbox"} }

// share serves a port until it is closed. It passes the connections of nodes to the inbox, and
// greets all others.
func share(port net.Listener, nodes *inbox) {
	for {
		conn, err := port.Accept()
		if err != nil {
			return
		}
		go func() {
			var first [1]byte
			if _, err := io.ReadFull(conn, first[:]); err == nil && first[0] == forNodes {
				nodes.deliver(conn)
				return
			}
			_, _ = io.WriteString(conn, "hello")
			_ = conn.Close()
		}()
	}
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Panic(err)
	}
	return value
}

// Each of three nodes has one port, for both its peers and the program's own protocol.
func ExampleConfig_sharedPort() {
	dir := must(os.MkdirTemp("", "votes"))
	defer func() { _ = os.RemoveAll(dir) }()
	var ports []net.Listener
	var peers []string
	for range 3 {
		port := must(net.Listen("tcp", "127.0.0.1:0"))
		ports, peers = append(ports, port), append(peers, port.Addr().String())
	}

	var nodes []*replicate.Node[*Votes]
	for i, port := range ports {
		config := replicate.Config{
			Dir: filepath.Join(dir, strconv.Itoa(i)), Cluster: "votes", Peers: peers, Self: i,
			Key: []byte("use a random secret"), Log: slog.New(slog.DiscardHandler),
		}
		if err := replicate.Format(config, replicate.NewCluster); err != nil {
			log.Panic(err)
		}
		fromNodes := newInbox()
		go share(port, fromNodes)
		config.Listener, config.Dial = fromNodes, dialNode
		nodes = append(nodes, must(replicate.Open(config, NewVotes)))
	}

	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	fmt.Printf("tea: %s\n", must(nodes[1].Submit(ctx, []byte("tea"))))

	client := must(net.Dial("tcp", peers[1]))
	defer func() { _ = client.Close() }()
	must(client.Write([]byte{2}))
	fmt.Printf("%s\n", must(io.ReadAll(client)))

	var closing sync.WaitGroup
	for i, node := range nodes {
		closing.Go(func() { _, _ = node.Close(), ports[i].Close() })
	}
	closing.Wait()
	// Output:
	// tea: 1
	// hello
}
