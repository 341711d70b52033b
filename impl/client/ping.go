package client

import (
	"context"
	"time"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
)

// A ping uses a connection of its own, and needs no login. It therefore tests a node and the path
// to it even while the cluster has no primary.

type pingResult uint8

const (
	// pingRefused means that the node advises against itself, or has closed the connection.
	pingRefused pingResult = iota + 1
	pingHealthy
	pingTimedOut
)

// sharedPing lets callers share a ping that is in flight, because a connection for each slow
// request would add to the load of a busy node.
func (o *Options) sharedPing(address string) pingResult {
	shared, _, _ := o.pings.Do(address, func() (any, error) { return o.ping(address), nil })
	result, _ := shared.(pingResult)
	return result
}

func (o *Options) ping(address string) pingResult {
	deadline := time.Now().Add(o.pingLimit())
	ctx, cancel := context.WithDeadline(context.Background(), deadline)
	defer cancel()
	switch {
	case o.reportsHealth(ctx, address):
		return pingHealthy
	case time.Now().Before(deadline):
		return pingRefused
	}
	return pingTimedOut
}

func (o *Options) reportsHealth(ctx context.Context, address string) bool {
	conn, err := o.Dial(ctx, address)
	if err != nil {
		return false
	}
	defer func() { _ = conn.Close() }()
	deadline, _ := ctx.Deadline()
	_ = conn.SetDeadline(deadline) // If this fails, so does the read.
	request := wire.Request{
		Client: wire.ClientID(random128()), Operation: wire.OperationNonReplicated,
		Code: uint32(protocol.CodePing),
	}
	if !o.Unnumbered { // Apache Iggy's ping has no body.
		request.Body = []byte(members.HealthPing)
	}
	_, _ = conn.Write(wire.AppendClientRequest(nil, &request)) // If it fails, so does the read.
	frame, err := readFrame(conn)
	if err != nil {
		return false
	}
	from, err := wire.DecodeFromNode(frame)
	return err == nil && from.Reply != nil &&
		protocol.Status(from.Reply.Status) != protocol.StatusNotAccepted
}
