package meshtest

import (
	"context"
	"net"
	"sync"
	"sync/atomic"
)

// Proxy passes TCP connections on to a node, as the sidecar of a service mesh does.
type Proxy struct {
	upstream string
	// generation counts the calls of Vanish. A connection works only in the generation of its accept.
	generation atomic.Int64
	stop       context.CancelFunc
	running    sync.WaitGroup
}

// NewProxy listens at an address until [Proxy.Close].
func NewProxy(address, upstream string) (*Proxy, error) {
	listener, err := net.Listen("tcp", address)
	if err != nil {
		return nil, err
	}
	ctx, stop := context.WithCancel(context.Background())
	context.AfterFunc(ctx, func() { _ = listener.Close() })
	p := &Proxy{upstream: upstream, stop: stop}
	p.running.Go(func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			p.running.Go(func() { p.carry(ctx, conn) })
		}
	})
	return p, nil
}

// Close ends all connections.
func (p *Proxy) Close() {
	p.stop()
	p.running.Wait()
}

// Vanish makes the node's machine vanish for the present connections. The proxy keeps them open and
// takes their bytes, but passes nothing on. New connections work.
func (p *Proxy) Vanish() { p.generation.Add(1) }

func (p *Proxy) carry(ctx context.Context, down net.Conn) {
	born := p.generation.Load()
	up, err := new(net.Dialer).DialContext(ctx, "tcp", p.upstream)
	if err != nil {
		_ = down.Close() // The dialer sees the end.
		return
	}
	closeBoth := func() { _, _ = down.Close(), up.Close() }
	context.AfterFunc(ctx, closeBoth)
	pump := func(from, to net.Conn) {
		buffer := make([]byte, 32<<10)
		for err := error(nil); err == nil; {
			var n int
			if n, err = from.Read(buffer); n > 0 && p.generation.Load() == born {
				_, err = to.Write(buffer[:n])
			}
		}
		if p.generation.Load() == born {
			closeBoth()
		}
	}
	p.running.Go(func() { pump(up, down) })
	pump(down, up)
}
