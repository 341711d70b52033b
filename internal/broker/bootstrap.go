package broker

import (
	"context"
	"time"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/metadata"
	"github.com/viewstamp/viewstamp/internal/runtime/groups"
)

// This file initializes a new cluster. The metadata's primary proposes three things in order: the
// highest feature level, with the cluster's identity; the Iggy profile (compatibility with Apache
// Iggy), if its data directory was formatted for that; and root's first password. No client can log
// in before the password is set, so all clients see the same profile. The password may be
// configured on any node, which then sends its hash to the primary.

// codeFirstPassword asks the metadata's primary to prepare the cluster. Its body is the result of
// [metadata.RootPassword], which has the hash of root's password, and not the password itself.
const codeFirstPassword protocol.Code = 0x4000_0112

// rootPause is the time between two attempts to set the root user's password. It gives the previous
// attempt time to commit.
const rootPause = 200 * time.Millisecond

// bootstrap is the task that keeps proposing this node's profile and root password until the
// cluster has been initialized.
func (b *Broker) bootstrap(ctx context.Context) error {
	c, password := b.meta, b.config.RootPassword
	defer close(c.bootstrapped)
	var body []byte
	for (password != "" || b.iggy) && ctx.Err() == nil {
		var unused, iggy, leads, isCurrent bool
		err := c.do(ctx, func() {
			unused, iggy, leads = c.machine.Unused(), c.machine.Iggy(), c.group.Host().Standing().Leads
			isCurrent = c.group.runtime.Unready() == "" // Otherwise the log may have a password.
		})
		switch {
		case err == nil && !unused && b.iggy && !iggy:
			b.config.Log.Warn("the directory was formatted with --iggy, but the cluster was " +
				"created with the default profile, which stays in effect")
			return nil
		case err != nil || !unused || iggy && password == "":
			return nil
		case body == nil && password != "" && (leads || isCurrent):
			if body, err = metadata.RootPassword(b.env.Random, password); err != nil {
				return err
			}
		}
		if leads {
			_ = c.do(ctx, func() { b.prepareCluster(body) }) // The next iteration repeats it.
		} else if body != nil {
			b.notifyPrimary(codeFirstPassword, body)
		}
		b.env.Clock.Wait(ctx, nil, rootPause)
	}
	return nil
}

// notifyPrimary sends a request to the metadata's primary, and does not wait for the reply.
func (b *Broker) notifyPrimary(code protocol.Code, body []byte) {
	b.meta.group.Ask(&wire.Request{
		Cluster: b.cluster, Client: b.runtime.DrawClient(), Number: 1, Body: body,
		Operation: wire.OperationNonReplicated, Code: uint32(code),
	}, groups.NewWaiter())
}

// prepareCluster proposes the next op that a new cluster needs. password is the body of
// [codeFirstPassword], or nil. Call it in the metadata's event loop.
func (b *Broker) prepareCluster(password []byte) {
	c := b.meta
	if !c.machine.Unused() {
		return
	}
	b.proposeInitialLevel()
	request := &wire.Request{Operation: metadata.OperationAdoptIggy, UserID: metadata.RootID}
	if c.machine.Iggy() || !b.iggy {
		if password == nil {
			return
		}
		request.Operation, request.Body = protocol.OperationChangePassword, password
	}
	c.group.Host().Request(request)
}

// awaitsPassword reports whether this node has a first password for root that is not in effect yet.
// Call it in the metadata's event loop.
func (b *Broker) awaitsPassword() bool {
	return b.config.RootPassword != "" && b.meta.machine.Unused()
}
