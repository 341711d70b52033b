package client

import (
	"context"
	"time"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/selector"
)

// A ping uses a connection of its own, and needs no login. It therefore tests a node and the path
// to it even while the cluster has no primary.

func (o *Options) ping(address string, limit time.Duration) selector.PingResult {
	deadline := time.Now().Add(limit)
	ctx, cancel := context.WithDeadline(context.Background(), deadline)
	defer cancel()
	switch {
	case o.reportsHealth(ctx, address):
		return selector.Healthy
	case time.Now().Before(deadline):
		return selector.Refused
	}
	return selector.TimedOut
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
		Code: uint32(protocol.CodePing), Body: o.healthPing().Body,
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
