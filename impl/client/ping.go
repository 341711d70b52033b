package client

import (
	"context"
	"net"
	"time"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/selector"
)

// A ping needs no login, so it tests a node and the path to it even while the cluster has no
// primary. A new connection costs a busy node as much as many sends, so the ping uses an open
// connection if it can.

// ping sends a health ping to a node, and calls done with the result on another goroutine. It does
// not wait for the answer. On an open connection, it usually writes the ping itself before it
// returns. In a busy process, a new goroutine might write the ping so late that package selector,
// which chooses the first healthy node to answer, would already have turned to other nodes.
func (c *Client) ping(address string, deadline time.Time, done func(selector.PingResult)) {
	for _, conn := range c.connectionsTo(address) {
		if answer := conn.sendPing(); answer != nil {
			go func() {
				result, hasResult := conn.awaitPing(answer, deadline)
				if !hasResult {
					result = c.cluster.pingOnNewConnection(address, deadline)
				}
				done(result)
			}()
			return
		}
	}
	go func() { done(c.cluster.pingOnNewConnection(address, deadline)) }()
}

func (c *Client) connectionsTo(address string) (open []*connection) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for conn := range c.connections {
		if conn.address == address {
			open = append(open, conn)
		}
	}
	return open
}

func (k *cluster) pingOnNewConnection(address string, deadline time.Time) selector.PingResult {
	ctx, cancel := context.WithDeadline(context.Background(), deadline)
	defer cancel()
	switch {
	case k.reportsHealth(ctx, address):
		return selector.Healthy
	case time.Now().Before(deadline):
		return selector.Refused
	}
	return selector.TimedOut
}

func (k *cluster) reportsHealth(ctx context.Context, address string) bool {
	conn, err := k.dial(ctx, address)
	if err != nil {
		return false
	}
	defer reset(conn)
	deadline, _ := ctx.Deadline()
	_ = conn.SetDeadline(deadline)                             // If this fails, so does the read.
	_, _ = conn.Write(k.pingFrame(wire.ClientID(random128()))) // If it fails, so does the read.
	frame, err := readFrame(conn)
	if err != nil {
		return false
	}
	from, err := wire.DecodeFromNode(frame)
	return err == nil && from.Reply != nil && resultOfPing(from.Reply) == selector.Healthy
}

// reset closes a connection without the state TIME_WAIT, which would keep its port for a minute.
// Linux takes milliseconds to connect once a machine has used half of its ports.
func reset(conn net.Conn) {
	if tcp := tcpOf(conn); tcp != nil {
		_ = tcp.SetLinger(0) // If this fails, the connection closes as usual.
	}
	_ = conn.Close() // The ping has its result.
}

func (k *cluster) pingFrame(client wire.ClientID) []byte {
	return wire.AppendClientRequest(nil, &wire.Request{
		Client: client, Operation: wire.OperationNonReplicated,
		Code: uint32(protocol.CodePing), Body: k.healthPing().Body,
	})
}

func resultOfPing(reply *wire.Reply) selector.PingResult {
	if protocol.Status(reply.Status) == protocol.StatusNotAccepted {
		return selector.Refused
	}
	return selector.Healthy
}
