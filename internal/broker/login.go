package broker

import (
	"cmp"
	"context"
	"encoding/binary"
	"fmt"
	"math"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/credentials"
	"github.com/viewstamp/viewstamp/internal/broker/heartbeat"
	"github.com/viewstamp/viewstamp/internal/runtime/clienttable"
	"github.com/viewstamp/viewstamp/internal/runtime/replica"
)

// A login must create a session that survives failovers, so it is a Register op in the metadata
// group. The password must stay out of that log. This file handles logins and logouts.

// Version is the server name that nodes report to clients.
const Version = "viewstamp"

// protocolMin is the oldest version of the client protocol that is served. The low 10 bits of a
// version are its patch number. A newer client is served if its version differs from
// protocol.ProtocolVersion only in those bits.
const protocolMin = protocol.ProtocolVersion

// login authenticates the client and registers its session in the metadata group. The session's
// number is the op that registered it. Only Apache Iggy's clients log in without a request number.
//
// Wrong credentials normally end the connection. In a new cluster, however, root's configured
// password may not be in effect yet, so login first waits up to a second for it. If that wait times
// out, wrong credentials get a refusal that the client can retry.
func (s *Session) login(ctx context.Context, m *wire.Request) ([]byte, error) {
	b := s.broker
	if len(m.Body) < 4 {
		return s.evict(m.Client, wire.EvictedMalformedLogin)
	}
	// The version comes first, because another version may lay out the rest differently.
	v := binary.LittleEndian.Uint32(m.Body)
	if v < protocolMin || v>>10 > protocol.ProtocolVersion>>10 {
		s.logRefusedVersion(v)
		return wire.AppendEviction(nil, &wire.Eviction{
			Client: m.Client, Reason: wire.EvictedIncompatibleProtocol,
			ProtocolMin: protocolMin, ProtocolMax: protocol.ProtocolVersion,
		}), fmt.Errorf("%w: version %d", errEnded, v)
	}
	given, err := protocol.DecodeLogin(m.Body)
	if err != nil {
		return s.evict(m.Client, wire.EvictedMalformedLogin)
	}
	if s.session != 0 && m.Client != s.client {
		return s.refuse(m, protocol.StatusAlreadyLoggedIn), nil
	}
	// isEarly is set if root's configured password is still not in effect after the wait.
	isEarly := b.config.RootPassword != "" && !b.env.Clock.Wait(ctx, b.meta.bootstrapped, time.Second)
	user, why, err := s.authenticate(ctx, given)
	switch {
	case err != nil, why != 0 && isEarly:
		return s.refuse(m, protocol.StatusNotAccepted), nil
	case why != 0:
		b.config.Log.Info("login refused", "address", s.conn.address, "user", given.User,
			"reason", why.String())
		return s.evict(m.Client, why)
	case !s.awaitIdentity(ctx):
		return s.refuse(m, protocol.StatusNotAccepted), nil
	}
	register := *m
	// Replace the body, so that no password enters the log. With the argument true, a full client
	// table avoids evicting a member of a consumer group for this session.
	register.UserID, register.Body = user, b.registerBody(true)
	register.Number = cmp.Or(m.Number, clienttable.Unnumbered)
	reply := *b.meta.group.runtime.Register(ctx, &register)
	reply.Number = m.Number
	if reply.Status != 0 {
		return wire.AppendClientReply(nil, &reply), nil
	}
	number, born, watermark, ok := replica.ParseSessionBody(reply.Body)
	if !ok {
		return s.evict(m.Client, wire.EvictedSessionError)
	}
	s.seen, s.numbered = max(s.seen, wire.Op(number)), m.Number > 0
	s.pings = strings.Contains(given.Release, heartbeat.Pings)
	s.releases = strings.Contains(given.Release, heartbeat.Releases)
	s.bind(m.Client, number, user)
	s.noteActivity()
	s.token = (tokenLogin{checkedAt: math.MaxUint64}) // The next request looks the token up.
	if given.Token != "" {
		s.token.digest = credentials.DigestOf(given.Token)
	}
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
	reply.Body = body
	if s.numbered { // Apache Iggy's server sends no cluster id, so its clients get none.
		return b.withClusterID(wire.AppendClientReply(nil, &reply)), nil
	}
	return wire.AppendClientReply(nil, &reply), nil
}

// refusedVersionsMax bounds the versions that a node remembers and logs, because a client can name
// any version before its login.
const refusedVersionsMax = 64

// refusedVersions has the versions of the protocol whose refusal this boot has logged.
type refusedVersions struct {
	// mu guards logged.
	mu sync.Mutex
	// logged has the versions.
	logged []uint32
}

// logRefusedVersion logs the first login with each version of the protocol that is not served.
func (s *Session) logRefusedVersion(version uint32) {
	r := &s.broker.refusedVersions
	r.mu.Lock()
	defer r.mu.Unlock()
	if len(r.logged) == refusedVersionsMax || slices.Contains(r.logged, version) {
		return
	}
	r.logged = append(r.logged, version)
	s.broker.config.Log.Warn("a login is refused for its version of the protocol; use an SDK of "+
		"Apache Iggy's release 0.9.0, such as Python's apache-iggy 0.9.0 or Rust's iggy 0.11.0",
		"address", s.conn.address, "version", versionText(version),
		"served", versionText(protocol.ProtocolVersion))
}

// versionText writes a version of the protocol, whose parts have 10 bits each, as in 0.11.0.
func versionText(v uint32) string {
	const mask = 1<<10 - 1
	return fmt.Sprintf("%d.%d.%d", v>>20, v>>10&mask, v&mask)
}

// logout ends the client's session. It also succeeds if there is none.
func (s *Session) logout(ctx context.Context, m *wire.Request) []byte {
	if s.session == 0 || m.Client != s.client {
		return s.answer(m, protocol.StatusOK, nil)
	}
	meta, request := s.broker.meta, *m
	request.UserID = s.user
	// The fence below needs the Logout's op, but the reply will not name it. That op must come after
	// the last op that this node has executed, so the fence covers all later ops.
	lastExecuted := wire.Op(meta.op.Load())
	// A Logout that was executed is answered with StatusInvalidSession, because the session no longer
	// exists. Any other status is a failure.
	if reply := meta.group.runtime.Ask(ctx, &request); protocol.Status(reply.Status) !=
		protocol.StatusInvalidSession {
		return s.refuse(m, protocol.Status(reply.Status))
	}
	// The logout may have reassigned the client's partitions, so the reply waits for a fence
	// (fence.go), which ensures that no primary still accepts requests under the old assignment (R22).
	caughtUp := s.synchronize(ctx, true) && meta.waitFor(ctx, s.seen) == nil
	if !caughtUp || !s.fenceOp(ctx, min(lastExecuted+1, s.seen)) {
		return s.refuse(m, protocol.StatusNotCommitted)
	}
	s.bind(wire.ClientID{}, 0, 0)
	return s.answer(m, protocol.StatusOK, nil)
}

// bind sets the login of the connection; zero arguments log it out. It reports whether the previous
// client has no other connection to this node.
func (s *Session) bind(client wire.ClientID, number wire.SessionNumber, user uint32) bool {
	s.client, s.session, s.user, s.routes = client, number, user, nil
	s.member, s.memberConn, s.writers = client, s.conn, make(map[wire.GroupID]*writer)
	return s.broker.connections.bind(s.conn, s.loginState)
}
