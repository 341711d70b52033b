package broker

import (
	"context"
	"fmt"
	"time"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/replica"
	"github.com/viewstamp/viewstamp/impl/statemachine"
	"github.com/viewstamp/viewstamp/impl/statemachine/metadata"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// Version is what nodes say that they are.
const Version = "viewstamp"

// protocolMin is the oldest version of the client protocol that is served, and the newest is
// protocol.ProtocolVersion's minor version.
const protocolMin = protocol.ProtocolVersion

// login authenticates the client and registers its session in the metadata group.
func (s *Session) login(ctx context.Context, m *wire.Request) ([]byte, error) {
	b := s.broker
	given, err := protocol.DecodeLogin(m.Body)
	if err != nil {
		return s.evict(m.Client, wire.EvictedMalformedLogin)
	}
	if v := given.Protocol; v < protocolMin || v>>10 > protocol.ProtocolVersion>>10 {
		return wire.AppendEviction(nil, &wire.Eviction{
			Client: m.Client, Reason: wire.EvictedIncompatibleProtocol,
			ProtocolMin: protocolMin, ProtocolMax: protocol.ProtocolVersion,
		}), fmt.Errorf("%w: version %d", errEnded, v)
	}
	if s.number != 0 && m.Client != s.client {
		return s.refuse(m, protocol.StatusAlreadyLoggedIn), nil
	}
	user, why, err := s.authenticate(ctx, given)
	switch {
	case err != nil:
		return s.refuse(m, protocol.StatusNotAccepted), nil
	case why != 0:
		b.config.Log.Info("login refused", "address", s.remote, "reason", why.String())
		return s.evict(m.Client, why)
	}
	register := *m
	// The body is replaced, so that no password enters the log.
	register.UserID, register.Body = user, []byte(statemachine.SparingRegister)
	reply := b.askRegister(ctx, b.catalogue.group, &register)
	if reply.Status != 0 {
		return wire.AppendClientReply(nil, reply), nil
	}
	number, born, watermark, ok := replica.ParseSessionBody(reply.Body)
	if !ok {
		return s.evict(m.Client, wire.EvictedSessionError)
	}
	if s.number == 0 {
		b.connected.add(m.Client, 1)
	}
	s.client, s.user, s.number, s.seen = m.Client, user, number, wire.Op(number)
	s.numbered = m.Number > 0
	s.writers = make(map[wire.GroupID]*writer)
	answer := protocol.LoginReply{
		UserID: user, Session: number, ServerProtocol: protocol.ProtocolVersion,
		ServerVersion: Version,
	}
	if m.Number > 0 {
		answer.Standing = &protocol.Standing{Born: born, Watermark: watermark}
	}
	body, err := protocol.Success(nil, &answer)
	if err != nil {
		return nil, err
	}
	told := *reply
	told.Body = body
	return wire.AppendClientReply(nil, &told), nil
}

// rootPause is how often the root's first password is looked after.
const rootPause = 200 * time.Millisecond

// giveRootPassword gives the root the configured password where it has none, once this replica
// is the primary of the metadata. It ends when the root has one.
func (b *Broker) giveRootPassword(ctx context.Context) error {
	password := b.config.RootPassword
	var body []byte
	for password != "" && ctx.Err() == nil {
		var has, leads bool
		err := b.catalogue.do(ctx, func() {
			has = b.catalogue.machine.Login(metadata.RootName).Hash != ""
			leads = b.catalogue.group.host.Standing().Leads
		})
		if err != nil || has {
			return nil
		}
		if leads && body == nil {
			if body, err = metadata.RootPassword(b.around.Random, password); err != nil {
				return err
			}
		}
		if leads {
			_ = b.catalogue.do(ctx, func() { // Asked again where it did not work.
				b.catalogue.group.host.Request(&wire.Request{
					Operation: protocol.OperationChangePassword, UserID: metadata.RootID, Body: body,
				})
			})
		}
		b.around.Clock.Wait(ctx, nil, rootPause)
	}
	return nil
}
