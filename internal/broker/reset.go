package broker

import (
	"context"
	"errors"
	"fmt"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/metadata"
)

// This file lets an operator replace a lost root password. The client protocol offers no way to do
// so.

// ResetRootPassword gives the root user a new password without the current one, and returns that
// user's name. No client request can call it. Only a program that runs a node can.
//
// In the log, a change of password carries the hash of the current password as its proof. The reset
// reads that hash from the metadata, and submits an ordinary change with it. It needs no operation
// of its own, so it works at every feature level.
//
// Errors: the cluster imitates Apache Iggy (the Iggy profile), which limits a password's length;
// the context ends, and the change may still take effect.
func (b *Broker) ResetRootPassword(ctx context.Context, password string) (name string, err error) {
	first, err := metadata.RootPassword(b.env.Random, password)
	if err != nil {
		return "", err
	}
	var change protocol.ChangePassword
	if err := protocol.Decode(first, &change); err != nil {
		return "", err
	}
	s := b.Open("reset")
	defer s.Close()
	for ; ctx.Err() == nil; b.env.Clock.Wait(ctx, nil, rootPause) {
		name, change.Current, err = s.readRoot(ctx)
		if err != nil {
			continue
		}
		if change.Current == change.New {
			return name, nil
		}
		if b.refusesPassword(ctx, password) {
			return "", fmt.Errorf("the password has %d bytes, expected 3 to 100 in the Iggy profile",
				len(password))
		}
		w := &writer{client: b.runtime.DrawClient()}
		if s.register(ctx, b.meta.group, w) == protocol.StatusOK {
			b.meta.group.runtime.Ask(ctx, &wire.Request{ // The next read shows the outcome.
				Client: w.client, Session: w.session, Number: 1, UserID: metadata.RootID,
				Operation: protocol.OperationChangePassword, Body: protocol.MustAppend(nil, &change),
			})
		}
	}
	return "", errors.New("the cluster has not confirmed the new password, which may or may not " +
		"be in effect: start a quorum of the nodes, and try again")
}

// refusesPassword reports whether the cluster's profile would refuse a client's change to this
// password.
func (b *Broker) refusesPassword(ctx context.Context, password string) bool {
	body := protocol.MustAppend(nil, &protocol.ChangePassword{
		User: protocol.ID(metadata.RootID), Current: password, New: password,
	})
	var status protocol.Status
	err := b.meta.do(ctx, func() {
		status = b.meta.machine.Admit(protocol.OperationChangePassword, body).Refusal()
	})
	return err == nil && status != protocol.StatusOK
}

// readRoot returns the root user's name and password hash, as the metadata's primary has them.
func (s *Session) readRoot(ctx context.Context) (name, hash string, err error) {
	var root protocol.UserDetails
	answer, status := s.queryMetadata(ctx, protocol.CodeGetUser,
		protocol.MustAppend(nil, &protocol.UserRef{User: protocol.ID(metadata.RootID)}), true)
	if status != protocol.StatusOK || protocol.Decode(answer, &root) != nil {
		return "", "", errBehind
	}
	reply := s.readLinearizably(ctx, s.broker.meta.group, codeUser, []byte(root.Name))
	if reply.Status != 0 || len(reply.Body) < credentialsFixedBytes {
		return "", "", errBehind
	}
	return root.Name, string(reply.Body[credentialsFixedBytes:]), s.broker.meta.waitFor(ctx, s.seen)
}
