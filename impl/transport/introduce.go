package transport

import (
	"errors"
	"io"
	"net"
	"time"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/runtime/detector"
	"github.com/viewstamp/viewstamp/internal/runtime/roster"
)

// The hello shows which replica a node claims to be, but not whether it has that replica's data. If
// both hellos offer it, the two nodes then exchange the cards of their rosters (R29). The dialer
// sends its card, and the listener answers with its own and one byte, which is 1 for a welcome.

// errNotAdmitted is the dialer's error if only the listener knows the reason.
var errNotAdmitted = errors.New("the peer does not admit this process; see the peer's log")

// introduce is the dialer's part of the exchange.
func (m *Mesh) introduce(conn net.Conn, to wire.ReplicaID) error {
	if err := conn.SetDeadline(time.Now().Add(m.config.Limits.Handshake)); err != nil {
		return err
	}
	sent := m.config.Roster.Card(to)
	if _, err := conn.Write(sent.Encode()); err != nil {
		return err
	}
	var answer [roster.CardBytes + 1]byte
	if _, err := io.ReadFull(conn, answer[:]); err != nil {
		return err
	}
	received := roster.Decode([roster.CardBytes]byte(answer[:]))
	meeting := roster.Meeting{Peer: to, Sent: sent, Received: received, Dialed: true}
	if answer[roster.CardBytes] != 1 {
		return m.refused(conn, to, meeting.Refusal(errNotAdmitted))
	}
	if err := m.admit(conn, meeting); err != nil {
		return err
	}
	return conn.SetDeadline(time.Time{})
}

// beIntroduced is the listener's part.
func (m *Mesh) beIntroduced(conn net.Conn, from wire.ReplicaID) error {
	if err := conn.SetDeadline(time.Now().Add(m.config.Limits.Handshake)); err != nil {
		return err
	}
	var received [roster.CardBytes]byte
	if _, err := io.ReadFull(conn, received[:]); err != nil {
		return err
	}
	sent := m.config.Roster.Card(from)
	refusal := m.admit(conn, roster.Meeting{Peer: from, Sent: sent, Received: roster.Decode(received)})
	answer := append(sent.Encode(), 0)
	if refusal == nil {
		answer[roster.CardBytes] = 1
	}
	if _, err := conn.Write(answer); err != nil || refusal != nil {
		return errors.Join(refusal, err)
	}
	return conn.SetDeadline(time.Time{})
}

// admit asks the roster, and ends the connections that its decision has outdated.
func (m *Mesh) admit(conn net.Conn, meeting roster.Meeting) error {
	stale, err := m.config.Roster.Admit(meeting)
	m.hangUp(stale)
	if err != nil {
		return m.refused(conn, meeting.Peer, err)
	}
	return nil
}

// relaysForStranger reports whether a message was relayed from a directory that this node would not
// admit.
func (m *Mesh) relaysForStranger(message wire.Message) bool {
	relay, is := message.(*wire.Relay)
	return is && m.config.Roster != nil && m.config.Roster.Contradicts(relay.Origin, relay.Directory)
}

// refused logs why two nodes do not connect, and returns the reason.
func (m *Mesh) refused(conn net.Conn, peer wire.ReplicaID, reason error) error {
	if !errors.Is(reason, roster.ErrOutdated) {
		m.config.Log.Error("a data directory is refused", "replica", peer,
			"address", conn.RemoteAddr().String(), "reason", reason)
	}
	return reason
}

// hangUp ends the established connections to and from some peers.
func (m *Mesh) hangUp(peers detector.Nodes) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for peer := range wire.ReplicaID(len(m.links)) {
		if !peers.Has(peer) {
			continue
		}
		for _, conn := range []net.Conn{m.accepted[peer], m.dialed[peer]} {
			if conn != nil {
				_ = conn.Close() // Its reader ends either way.
			}
		}
	}
}
