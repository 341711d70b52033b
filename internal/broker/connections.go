package broker

import (
	"context"
	"encoding/binary"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/heartbeat"
	"github.com/viewstamp/viewstamp/internal/broker/metadata"
)

// A [Session] belongs to one goroutine, but other goroutines must know which clients are connected:
// to report live members of consumer groups, to end the handover of a partition between two
// members, and to list clients. This file keeps that shared table of the node's connections.

// iggySilence is how long an Apache Iggy client may send nothing and remain in its consumer groups,
// if the cluster imitates Apache Iggy. Iggy's SDKs send a ping every 5 s, so this is seven missed
// pings.
const iggySilence = 36 * time.Second

// connection is the part of a [Session] that other goroutines may read. The mutex of the
// [connectionTable] guards the fields that change, except for lastActive, which is atomic.
type connection struct {
	// id is the number under which the connection is listed to clients.
	id uint32
	// address is the client's network address.
	address string
	loginState
	// uncommitted has, for each consumer group and partition, the last offset that a poll returned. An
	// entry is deleted when the client stores that offset. A handover of the partition to another
	// member waits for that deletion (handover.go).
	uncommitted map[metadata.Cursor]uint64
	// commits has the offsets that the client has stored for consumer groups. A handover times out
	// unless the old owner makes progress, and a rising offset counts as progress.
	commits map[metadata.Cursor]commits
	// released is the client's latest statement of which partitions it has finished with. If
	// releases is set, handovers use it instead of uncommitted.
	released heartbeat.Release
	// lastActive is the time of the client's last request, in microseconds. Sends with a producer's
	// sequence number (protocol.OperationSendNumbered) do not update it.
	lastActive atomic.Uint64
}

// loginState is what a client's login gives its connection.
type loginState struct {
	// client identifies the client that has logged in. It is zero before a login and after a logout.
	client wire.ClientID
	// session is the number of that client's session in the metadata group, or 0.
	session wire.SessionNumber
	// user is the user as whom the client has logged in.
	user uint32
	// numbered is set if the login had a request number. This project's clients send one, and Apache
	// Iggy's do not. A client with a numbered login logs in again when its session is gone.
	numbered bool
	// pings is set if the client pings while it is a member of a consumer group.
	pings bool
	// releases is set if the client itself tells the node when it has finished with a partition; see
	// connection.released.
	releases bool
}

// connectionTable is the table of this node's client connections.
type connectionTable struct {
	// mu guards the table and its connections.
	mu sync.Mutex
	// lastID is the id of the newest connection.
	lastID uint32
	// byID has all open connections.
	byID map[uint32]*connection
	// byClient has the connections that are logged in. A client can have several.
	byClient map[wire.ClientID][]*connection
	// closed has the session number of each client whose connection to this node has closed. Only
	// clients that send pings are recorded. [Broker.surveyMembers] removes the clients that are not
	// members of a consumer group, or have logged in again.
	closed map[wire.ClientID]wire.SessionNumber
}

func (c *connectionTable) open(address string) *connection {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.byID == nil {
		c.byID, c.byClient = map[uint32]*connection{}, map[wire.ClientID][]*connection{}
		c.closed = map[wire.ClientID]wire.SessionNumber{}
	}
	c.lastID++
	for c.lastID == 0 || c.byID[c.lastID] != nil { // The protocol's 32 bits have wrapped.
		c.lastID++
	}
	c.byID[c.lastID] = &connection{id: c.lastID, address: address}
	return c.byID[c.lastID]
}

// bind records a login on conn, or a logout if to.client is zero. It reports whether conn was the
// only connection of the client that was logged in on it before.
func (c *connectionTable) bind(conn *connection, to loginState) (last bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	others := slices.DeleteFunc(c.byClient[conn.client], func(other *connection) bool {
		return other == conn
	})
	c.byClient[conn.client] = others
	if len(others) == 0 {
		delete(c.byClient, conn.client)
	}
	if conn.client != to.client {
		conn.uncommitted, conn.commits, conn.released = nil, nil, heartbeat.Release{}
	}
	conn.loginState = to
	if !to.client.IsZero() {
		c.byClient[to.client] = append(c.byClient[to.client], conn)
	}
	return len(others) == 0
}

func (c *connectionTable) close(conn *connection) {
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.byID, conn.id)
}

// noteClosed records that a client's connection has closed. It keeps the client's highest session
// number, so that the late close of an old session cannot hide the close of a newer one.
func (c *connectionTable) noteClosed(client wire.ClientID, session wire.SessionNumber) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.closed[client] = max(c.closed[client], session)
}

func (s *Session) noteActivity() { s.conn.lastActive.Store(s.broker.env.Clock.Now()) }

// hearPing processes a ping from a member of a consumer group (package heartbeat). Its body says
// either that the member is alive, or which partitions the member has finished with.
func (s *Session) hearPing(m *wire.Request) {
	table := &s.broker.connections
	if string(m.Body) == heartbeat.Alive {
		now := s.broker.env.Clock.Now()
		table.mu.Lock()
		defer table.mu.Unlock()
		for _, conn := range table.byClient[m.Client] {
			conn.lastActive.Store(now)
		}
	} else if release, is := heartbeat.DecodeRelease(m.Body); is && s.session != 0 {
		table.mu.Lock()
		defer table.mu.Unlock()
		s.conn.released = release
		s.broker.meta.wakeHandovers()
	}
}

// isConnected reports whether a client is connected to this node, and has not been silent too long.
// An open socket is not enough for a client that pings, because a machine that dies does not close
// its sockets.
func (b *Broker) isConnected(client wire.ClientID) bool {
	b.connections.mu.Lock()
	defer b.connections.mu.Unlock()
	return slices.ContainsFunc(b.connections.byClient[client], func(conn *connection) bool {
		wasActiveWithin := func(limit time.Duration) bool {
			return b.env.Clock.Now() < conn.lastActive.Load()+uint64(limit.Microseconds())
		}
		switch {
		case conn.pings:
			return wasActiveWithin(heartbeat.Silence)
		case !conn.numbered && b.meta.iggy.Load():
			return wasActiveWithin(iggySilence)
		}
		return true
	})
}

// describeConnections answers a request for the client's own connection (CodeGetMe), for one
// connection of this node (CodeGetClient), or for all of them (CodeListClients).
func (s *Session) describeConnections(ctx context.Context, code protocol.Code, body []byte) (
	answer []byte, status protocol.Status,
) {
	meta, wantedID := s.broker.meta, s.conn.id
	if code == protocol.CodeGetClient {
		if len(body) != 4 {
			return nil, protocol.StatusInvalidCommand
		}
		wantedID = binary.LittleEndian.Uint32(body)
	}
	// Only the status of Describe is used: listing connections needs the same permission as reading
	// the node's statistics.
	var groups map[wire.ClientID][]protocol.Membership
	var permission protocol.Status
	if !s.withMetadata(ctx, func() {
		groups, permission = meta.machine.Memberships(), meta.machine.Describe(s.user, &protocol.Stats{})
	}) {
		return nil, protocol.StatusNotAccepted
	}
	if code != protocol.CodeGetMe && permission != protocol.StatusOK {
		return nil, permission
	}
	table := &s.broker.connections
	table.mu.Lock()
	defer table.mu.Unlock()
	for _, id := range slices.Sorted(maps.Keys(table.byID)) {
		conn := table.byID[id]
		// Transport 1 is TCP.
		details := protocol.ConnectionDetails{Connection: protocol.Connection{
			ID: conn.id, User: conn.user, Transport: 1, Address: conn.address,
			Groups: uint32(len(groups[conn.client])),
		}, Memberships: groups[conn.client]}
		if conn.client.IsZero() {
			details.User = protocol.NoUser
		}
		if code == protocol.CodeListClients {
			answer = protocol.MustAppend(answer, &details.Connection)
		} else if id == wantedID {
			answer = protocol.MustAppend(nil, &details)
		}
	}
	return answer, protocol.StatusOK
}

// routing returns the reply that tells an Apache Iggy client which node should get its offset
// writes and its auto-commit polls. The reply names this node, which forwards to each partition's
// primary. One node then sees all that a member reads and stores, which the handover of partitions
// relies on.
func (s *Session) routing() []byte {
	return protocol.MustAppend(nil, &protocol.Routing{
		ConsumerSession: protocol.ConsumerSession{Client: s.client, Session: s.session, Seen: s.seen},
		Node:            s.broker.nodeListEntry(s.broker.config.Replica),
	})
}

// attachConsumer lets this connection poll and store offsets as the consumer-group member that has
// logged in on another connection. The member's connection must be to this node, and belong to the
// same user.
func (s *Session) attachConsumer(ctx context.Context, body []byte) protocol.Status {
	var to protocol.ConsumerSession
	if protocol.Decode(body, &to) != nil {
		return protocol.StatusInvalidFormat
	}
	if s.broker.meta.waitFor(ctx, to.Seen) != nil {
		return protocol.StatusNotAccepted
	}
	table := &s.broker.connections
	table.mu.Lock()
	defer table.mu.Unlock()
	for _, conn := range table.byClient[to.Client] {
		if conn.session == to.Session && conn.user == s.user {
			s.member, s.memberConn, s.routes, s.seen = to.Client, conn, nil, max(s.seen, to.Seen)
			return protocol.StatusOK
		}
	}
	return protocol.StatusStaleClient
}
