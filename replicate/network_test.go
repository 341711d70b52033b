package replicate_test

import (
	"bytes"
	"context"
	"fmt"
	"net"
	"slices"
	"sync"
	"time"
)

// network connects the machines of a test with pipes, whose links the test can cut or delay. A
// machine is known by its index in the cluster. The zero value has no machine.
type network struct {
	mu sync.Mutex
	// ports has the last listener at each address.
	ports map[string]*port
	// isBlocked says whether the connections that from dials to the machine to hold back their bytes.
	// It is nil if none does.
	isBlocked func(from, to int) bool
	// delays has the time that bytes take to or from a machine.
	delays map[int]time.Duration
}

// port is a machine's listener.
type port struct {
	*inbox
	owner int
	once  sync.Once
}

func (p *port) Close() error {
	p.once.Do(func() { _ = p.inbox.Close() }) // It cannot fail.
	return nil
}

// pass lets time go by on the fake clock.
func pass(d time.Duration) { time.Sleep(d) } //nolint:forbidigo // The clock is fake.

// listen returns a listener for a machine at an address.
func (n *network) listen(machine int, address string) net.Listener {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.ports == nil {
		n.ports = map[string]*port{}
	}
	n.ports[address] = &port{inbox: newInbox(), owner: machine}
	return n.ports[address]
}

// block cuts the connections by their dialer and their listener. Nil repairs all links.
func (n *network) block(isBlocked func(from, to int) bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.isBlocked = isBlocked
}

// cut cuts links in both directions. isCut gets the lower index first. Nil repairs all links.
func (n *network) cut(isCut func(a, b int) bool) {
	n.block(func(from, to int) bool { return isCut != nil && isCut(min(from, to), max(from, to)) })
}

// split cuts the given machines off from the others.
func (n *network) split(side ...int) {
	n.cut(func(a, b int) bool { return slices.Contains(side, a) != slices.Contains(side, b) })
}

// keepLinks cuts all links but the given ones, each of which has the lower index first.
func (n *network) keepLinks(links ...[2]int) {
	n.cut(func(a, b int) bool { return !slices.Contains(links, [2]int{a, b}) })
}

// delay sets the time that bytes take to or from a machine.
func (n *network) delay(machine int, d time.Duration) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.delays == nil {
		n.delays = map[int]time.Duration{}
	}
	n.delays[machine] = d
}

func (n *network) holds(from, to int) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.isBlocked != nil && n.isBlocked(from, to)
}

func (n *network) delayOf(from, to int) time.Duration {
	n.mu.Lock()
	defer n.mu.Unlock()
	return max(n.delays[from], n.delays[to])
}

// dialerOf returns a machine's Config.Dial.
func (n *network) dialerOf(from int) func(context.Context, string) (net.Conn, error) {
	return func(ctx context.Context, address string) (net.Conn, error) {
		n.mu.Lock()
		to := n.ports[address]
		n.mu.Unlock()
		if to == nil || n.holds(from, to.owner) {
			return nil, fmt.Errorf("no route to %s", address)
		}
		near, left := net.Pipe()
		right, far := net.Pipe()
		select {
		case to.conns <- far:
			go n.carry(left, right, from, to.owner)
			go n.carry(right, left, from, to.owner)
			return near, nil
		case <-to.closed:
			return nil, fmt.Errorf("nothing listens at %s", address)
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}

// carry copies one direction of a connection that from has dialed, with a buffer as a socket has.
func (n *network) carry(source, sink net.Conn, from, to int) {
	type packet struct {
		data []byte
		due  <-chan time.Time
	}
	queue := make(chan packet, 256)
	go func() {
		defer close(queue)
		for buffer := make([]byte, 16<<10); ; {
			size, err := source.Read(buffer)
			if err != nil {
				return
			}
			due := time.After(n.delayOf(from, to)) //nolint:forbidigo // The clock is fake.
			queue <- packet{bytes.Clone(buffer[:size]), due}
		}
	}()
	for p := range queue {
		for <-p.due; n.holds(from, to); {
			pass(100 * time.Millisecond)
		}
		// If the reader has closed, the other direction ends the connection. It first delivers what that
		// end has written, such as a refusal, as a socket does.
		_, _ = sink.Write(p.data)
	}
	_, _ = source.Close(), sink.Close()
}
