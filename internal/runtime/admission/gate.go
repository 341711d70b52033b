package admission

import (
	"errors"
	"fmt"
	"sync"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/runtime/roster"
	"github.com/viewstamp/viewstamp/internal/storage/advice"
	"github.com/viewstamp/viewstamp/internal/storage/memberlist"
)

// The reasons why a node does not connect to a peer.
var (
	// ErrStranger is wrapped by each refusal of a peer that is not known to be of this cluster.
	ErrStranger = errors.New("the peer is not of this node's cluster")
	// ErrNotBacked refuses a peer's member list that is not [Backed]: too few of its voters are known
	// to run, so the peer may be a leftover of an earlier cluster.
	ErrNotBacked = errors.New("a node that joins, or replaces a lost disk, believes a member list " +
		"only when a quorum of its voters runs; start the other nodes")
	// ErrTooEarly is a cause of ErrStranger that a healthy first start can have. One of the nodes has
	// learned the cluster's identity from a peer, and has not yet recorded enough directories to show
	// that the other node is of that cluster.
	ErrTooEarly = errors.New("the two nodes have never met, and one has met too few others to " +
		"recognize its peer; if this lasts, start the other nodes")
	// ErrNoMember refuses a peer of this cluster if one of the two nodes has been removed.
	ErrNoMember = errors.New("one of the two nodes is no member any more")
)

// errAmongReplacements refuses a meeting of a node with data and a replaced disk that has met a
// quorum without it. The node with data must not be blamed.
var errAmongReplacements = errors.New("one of the two nodes replaces a lost disk, and has met " +
	"only nodes without the cluster's identity; keep the directory of the other node, which may " +
	"have the only copy of the data; if most disks were replaced, " + advice.RebuildFromAll)

// strangerRemedy is the same on both sides, because one refusal does not show which side is wrong.
const strangerRemedy = "stop the node that is left over from an earlier cluster of this name, or " +
	"that was formatted as new by mistake; if it is to be a member, let it join on an empty " +
	"directory; " + advice.KeepDirectory

// Gate decides in each handshake whether a peer belongs to this node's cluster, and stores the
// peer's member list if that list is newer. Any goroutine may call its methods.
type Gate struct {
	self  wire.ReplicaID
	store *memberlist.Store

	mu sync.Mutex
	// unbacked has, for each peer, the last listing that isBacked has checked, whatever the result. mu
	// guards it.
	unbacked [members.NodesMax]Listing
}

// NewGate returns the gate of node self, which keeps its member list in store.
func NewGate(self wire.ReplicaID, store *memberlist.Store) *Gate {
	return &Gate{self: self, store: store}
}

// Meeting is what two nodes have told each other in one handshake.
type Meeting struct {
	// Own is the listing that this node has sent, and Peer the one that it has received. A listing has
	// the sender's member list, and says which members the sender has met.
	Own, Peer Listing
	// Cards identify the two data directories.
	Cards *roster.Meeting
}

// Admit checks that a peer is of this node's cluster, stores its list if that is newer, and checks
// that both nodes are members by the newer list. If the peer's cluster runs without this node (see
// isSuperfluous), Admit also dismisses this node, which then stops.
//
// Errors: [ErrStranger], [ErrNotBacked], [ErrNoMember]; disk errors.
func (g *Gate) Admit(m Meeting) error {
	peer := m.Peer
	if err := g.recognize(m); errors.Is(err, ErrNotBacked) {
		return err
	} else if err != nil {
		if g.isSuperfluous(m) {
			g.store.Dismiss()
			err = errors.New("this directory was formatted as a founder, but the cluster runs without " +
				"that member; to add the machine, let it join on an empty directory; " +
				advice.KeepDirectory)
		}
		return fmt.Errorf("%w: %w", ErrStranger, err)
	}
	if mayAdopt(m) {
		if err := g.store.Adopt(peer.List); err != nil {
			return err
		}
	}
	if g.store.Removed() || !g.store.Current().Has(peer.Node, peer.Since) {
		return ErrNoMember
	}
	return nil
}

// mayAdopt reports whether this node may adopt the list of a peer that it recognizes. A node whose
// list has other members always may. A node that is the only member has written every version of
// its list itself. For that node, a newer list comes from another cluster, unless this directory is
// an older copy, such as a disk snapshot from before the cluster grew. Such a copy is recognized
// because it has the cluster's identity, or because the peer has a record of its directory.
func mayAdopt(m Meeting) bool {
	own := m.Own.List
	return len(own.Members) > 1 || own.Founded() || m.Cards.Remembered()
}

// isSuperfluous reports whether this node was formatted as a founder (one of the first members) of
// a cluster that runs without it. That happens when a deployment script installs a removed machine
// again. Such a node must stop. It has met no quorum, so it holds no log that could be lost. The
// peer's list must be held by a quorum, so that a single machine left from an earlier cluster
// cannot stop the founder of a new one.
func (g *Gate) isSuperfluous(m Meeting) bool {
	own, peer := m.Own.List, m.Peer
	isUnused := own.Version == 0 && !own.Founded() && !m.Own.HasMetQuorum
	return isUnused && len(own.Members) > 1 && peer.List.Version > 0 && !peer.List.Has(g.self, 0) &&
		Backed(peer.List, wire.NoReplica, []Listing{peer})
}

// IsStranger reports whether [Gate.Admit] would refuse a peer with [ErrStranger]. It stores
// nothing.
func (g *Gate) IsStranger(m Meeting) bool {
	err := g.recognize(m)
	return err != nil && !errors.Is(err, ErrNotBacked)
}

// recognize returns nil if the peer is of this cluster, and otherwise the reason for doubt. If both
// member lists have an identity, the random ID that a cluster commits once, that ID decides.
// Otherwise it is enough that this node has admitted the peer's data directory before.
func (g *Gate) recognize(m Meeting) error {
	own, peer, cards := m.Own.List, m.Peer, m.Cards
	switch {
	case own.Contradicts(peer.List):
		return fmt.Errorf("it has %s, and this node has %s; %s", describe(peer.List), describe(own),
			strangerRemedy)
	case own.Founded() && peer.List.Founded(), cards.Acquainted():
		return nil
	}
	return g.recognizeUnacquainted(m)
}

// recognizeUnacquainted is recognize for two nodes that share no identity, and where this node has
// not admitted the peer's directory before.
func (g *Gate) recognizeUnacquainted(m Meeting) error {
	own, peer, cards := m.Own.List, m.Peer, m.Cards
	if err := cards.Refusal(nil); err != nil {
		return err
	}
	// A node without an identity that has met a quorum may hold the log of another cluster. It is
	// accepted only if both nodes have recorded the directory of the same founder. For example, nodes
	// 0 and 1 found a cluster while node 2 has met only node 1. When nodes 0 and 2 meet, both have
	// recorded node 1's directory, so any log at node 2 is of this cluster.
	mayHoldLog := own.Founded() && peer.HasMetQuorum || peer.List.Founded() && m.Own.HasMetQuorum
	if mayHoldLog && !m.Own.Founders.Overlap(peer.Founders) {
		if !m.Own.HasMetQuorum || !peer.HasMetQuorum {
			return ErrTooEarly
		}
		if own.Founded() && cards.Received.IsReplacement() ||
			peer.List.Founded() && cards.Sent.IsReplacement() {
			return errAmongReplacements
		}
		return errors.New("the two nodes have never met, and the one without an identity may hold a " +
			"log; if both are of one cluster, start the other nodes; otherwise " + strangerRemedy)
	}
	newer := own
	if peer.List.Supersedes(own) {
		newer = peer.List
	}
	if !newer.Has(g.self, g.store.Since()) || !newer.Has(peer.Node, peer.Since) {
		return fmt.Errorf("the two nodes have never met, and version %d of the member list lacks one "+
			"of them; %s", newer.Version, strangerRemedy)
	}
	// If this node's directory replaces a lost one, the nodes of any cluster admit it. Being admitted
	// then does not show that the peer is of the right cluster. So this node believes a newer list
	// only if a running cluster holds that list.
	if newer != own && cards.Sent.IsReplacement() && !g.isBacked(peer) {
		return ErrNotBacked
	}
	return nil
}

// isBacked reports whether the peer's list is [Backed]. It also counts the listings that other
// peers have sent earlier, because two running voters may have no link to each other.
func (g *Gate) isBacked(peer Listing) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.unbacked[peer.Node] = peer
	return Backed(peer.List, g.self, g.unbacked[:])
}

func describe(list *members.List) string {
	if list.Founded() {
		return "the identity " + list.ID
	}
	if list.Origin != "" {
		return fmt.Sprintf("the data of backup %q", list.Origin)
	}
	return fmt.Sprintf("version %d of a member list without an identity", list.Version)
}
