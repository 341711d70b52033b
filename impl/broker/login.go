package broker

import (
	"context"
	"fmt"
	"time"

	"github.com/viewstamp/viewstamp/impl/credentials"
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

// login checks who the client is, by what this replica has executed, and binds a session at
// the primary of the metadata, wherever that is.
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
	user, why, err := b.catalogue.authenticate(ctx, given)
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

// authenticate returns who has these credentials, or why nobody has.
//
// Errors: this replica cannot say: it does not answer, or it has not caught up, so that what
// it does not know may exist.
func (c *catalogue) authenticate(ctx context.Context, given protocol.Credentials) (
	user uint32, why wire.EvictionReason, err error,
) {
	if given.Token != "" {
		return c.authenticateToken(ctx, given.Token)
	}
	var hash string
	var active, current bool
	err = c.do(ctx, func() {
		found := c.machine.Login(given.User)
		user, hash, active, current = found.ID, found.Hash, found.Active, c.current()
	})
	if err != nil {
		return 0, 0, err
	}
	right, err := c.verify(ctx, hash, given.Password)
	switch {
	case err != nil:
		return 0, 0, err
	case !right && !current:
		return 0, 0, errBehind
	case !right:
		return 0, wire.EvictedInvalidCredentials, nil
	case !active:
		return 0, wire.EvictedUserInactive, nil
	}
	return user, 0, nil
}

// verify compares a password with a hash. Hashing takes memory: a few at a time.
//
// Errors: the context ends.
func (c *catalogue) verify(ctx context.Context, hash, password string) (bool, error) {
	now := time.UnixMicro(int64(c.clock.Now()))
	if c.passwords.Knows(hash, password, now) {
		return true, nil
	}
	select {
	case c.hashing <- struct{}{}:
		defer func() { <-c.hashing }()
	case <-ctx.Done():
		return false, ctx.Err()
	}
	return c.passwords.Verify(hash, password, now), nil
}

func (c *catalogue) authenticateToken(ctx context.Context, token string) (
	user uint32, why wire.EvictionReason, err error,
) {
	digest := credentials.DigestOf(token)
	var status protocol.Status
	var current bool
	err = c.do(ctx, func() {
		user, status = c.machine.TokenLogin(digest, c.clock.Now())
		current = c.current()
	})
	switch {
	case err != nil:
		return 0, 0, err
	case status == protocol.StatusOK:
		return user, 0, nil
	case !current:
		return 0, 0, errBehind
	case status == protocol.StatusUserInactive:
		return 0, wire.EvictedUserInactive, nil
	}
	return 0, wire.EvictedInvalidToken, nil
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
