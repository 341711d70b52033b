package nodes

import (
	"cmp"
	"fmt"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/runtime/admission"
	"github.com/viewstamp/viewstamp/internal/runtime/roster"
	"github.com/viewstamp/viewstamp/internal/sim/testbed"
	"github.com/viewstamp/viewstamp/internal/storage/memberlist"
	"github.com/viewstamp/viewstamp/internal/storage/memdisk"
)

// A machine of an earlier cluster with the same name may boot at any time (R31). In runs with an
// operator, such a directory is opened now and then, and shakes hands with a node in whatever state
// that is. Neither may believe the other. The stranger gets no further, so it runs no broker.

// strangerRate is how often a stranger boots, in 10,000 ticks.
const strangerRate = 50

// party is one side of a handshake.
type party struct {
	// node is its number.
	node wire.ReplicaID
	// store has its member list.
	store *memberlist.Store
	// roster has the identities of the data directories that it knows.
	roster *roster.Roster
}

// openParty opens a roster on a disk of its own. The simulated nodes keep none, so a node's roster
// knows no peer, which is the case that protects it least.
func openParty(
	node wire.ReplicaID, store *memberlist.Store, replaces bool, boot uint64,
) (party, error) {
	opened, err := roster.Open(memdisk.New(boot), roster.Config{
		Self: node, Members: store.Current,
		Since: store.Since(), Replaces: replaces, Boot: boot,
	})
	return party{node, store, opened}, err
}

// listing returns what the party says about itself in a handshake.
func (p party) listing() admission.Listing {
	return admission.Listing{
		Node: p.node, Since: p.store.Since(), List: p.store.Current(),
		Answering: members.Only(p.node), HasMetQuorum: p.roster.HasMetQuorum(),
		Founders: p.roster.Founders(),
	}
}

// meet is the party's side of a handshake. Its store shows the outcome.
func (p party) meet(peer party) {
	_ = admission.NewGate(p.node, p.store).Admit(admission.Meeting{
		Own: p.listing(), Peer: peer.listing(),
		Cards: &roster.Meeting{
			Peer: peer.node, Sent: p.roster.Card(peer.node), Received: peer.roster.Card(p.node),
		},
	})
}

// bootStranger opens the directory of a node of an earlier cluster that had all node numbers. That
// cluster may have had no identity, and its list may be older or newer than a given version.
func bootStranger(random random, node wire.ReplicaID, version uint64) (party, error) {
	addresses := make([]members.Address, members.NodesMax)
	for i := range addresses {
		addresses[i] = testbed.Address(i)
	}
	list := members.Founders(clusterName, addresses)
	list.Version = uint64(random.IntN(int(version) + 3))
	if random.Chance(1, 2) {
		list.ID = fmt.Sprintf("%032x", 1)
	}
	disk := memdisk.New(1)
	store := memberlist.New(disk, node, nil)
	if err := cmp.Or(memberlist.Write(disk, memberlist.Stored{List: list}), store.Load()); err != nil {
		return party{}, err
	}
	stranger, err := openParty(node, store, false, 1)
	for peer := range (list.Nodes() &^ members.Only(node)).All {
		if err == nil {
			former := roster.Card{Own: roster.Directory{ID: 100 + uint64(peer)}}
			_, err = stranger.roster.Admit(roster.Meeting{
				Peer: peer, Sent: stranger.roster.Card(peer), Received: former, AtAddress: true,
			})
		}
	}
	return stranger, err
}

// injectStranger lets a stranger dial a node, if that is due.
func (s *simulation) injectStranger() {
	random := s.random.members
	p := s.processes[random.IntN(len(s.processes))]
	if !p.Up || !s.inject(random, "stranger", p.Site(), strangerRate, 10_000) {
		return
	}
	self, before := wire.ReplicaID(p.ID), p.Members.Current()
	others := members.Below(members.NodesMax) &^ members.Only(self)
	stranger, strangerErr := bootStranger(random, others.At(uint64(random.IntN(6))), before.Version)
	own, err := openParty(self, p.Members, p.replaced, 2)
	if err = cmp.Or(err, strangerErr); err != nil {
		s.fail(FailInternal, "boot a directory of another cluster: %v", err)
		return
	}
	theirs, wasRemoved := stranger.store.Current(), p.Members.Removed()
	own.meet(stranger)
	stranger.meet(own)
	if before.Version > 0 && !before.Founded() && !theirs.Founded() {
		// An old cluster has changed its members before it had an identity. A stranger without one
		// can take that list, as docs/broker/limits.md says.
		theirs = stranger.store.Current()
	}
	if p.Members.Current() != before || p.Members.Removed() != wasRemoved ||
		stranger.store.Current() != theirs || stranger.store.Removed() {
		s.fail(FailAgreement, "process %d has the list %s, a directory of another cluster has %s, "+
			"and one has adopted the other's", p.ID, before.Encode(), theirs.Encode())
	}
}
