package members

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/viewstamp/viewstamp/impl/wire"
)

// Address has a node's two addresses, each as HOST:PORT: Mesh for its peers, and Client for
// clients. A node of the library (package replicate) has no Client.
type Address struct {
	Mesh   string `json:"mesh"`
	Client string `json:"client,omitempty"`
}

// Member is one node of a cluster.
type Member struct {
	Node wire.ReplicaID `json:"node"`
	// Since is the version of the list that added the node. A number is used again after its node has
	// left, and Since tells the two nodes apart.
	Since uint64 `json:"since"`
	Address
	// Name is empty, or is unique among the members (name.go).
	Name string `json:"name,omitempty"`
	// Reader reports that the node gets the log like a learner, but does not become a voter.
	Reader bool `json:"reader,omitempty"`
	// Former is the node's mesh address before the last change of that address (a move). Peers try it
	// too, because the new address may be a mistake. Correcting the mistake needs a quorum, which may
	// need this node.
	Former string `json:"former,omitempty"`
	// Arrived reports that a peer has reached the node at Mesh since its last move. Peers then stop
	// trying Former, because a process that still answers there is an outdated copy of the node.
	// Arrived is set only after the cluster has agreed on its identity ([Founding]).
	Arrived bool `json:"arrived,omitempty"`
	// Leaving reports that the node is removed as soon as it is a voter in none of the list's epochs.
	Leaving bool `json:"leaving,omitempty"`
	// Replaces has the voters that leave when this node becomes a voter. Each is removed from the set
	// once it has left.
	Replaces Nodes `json:"replaces,omitempty"`
}

// List is one version of a cluster's members.
type List struct {
	// Version is 0 for the members that the cluster was formatted with.
	Version uint64 `json:"version"`
	// Cluster is the cluster's name, and Iggy says whether the cluster was formatted to behave like
	// the broker Apache Iggy. A node that joins is formatted with both values.
	Cluster string `json:"cluster"`
	Iggy    bool   `json:"iggy,omitempty"`
	Founding
	// Members are in ascending order of node number.
	Members []Member `json:"members"`
	// Epochs are the epochs that some replica group may still be in, in ascending order. An epoch is a
	// range of views with one set of voters. There is at least one. Earlier epochs are called retired.
	Epochs []Epoch `json:"epochs"`
}

// Founders returns version 0 of a cluster's list, in which the node at each address is a voter.
func Founders(cluster string, addresses []Address) *List {
	l := &List{Cluster: cluster, Epochs: []Epoch{{Voters: Below(len(addresses))}}}
	for node, address := range addresses {
		l.Members = append(l.Members, Member{Node: wire.ReplicaID(node), Address: address})
	}
	return l
}

// Nodes returns all members.
func (l *List) Nodes() (all Nodes) {
	for i := range l.Members {
		all |= Only(l.Members[i].Node)
	}
	return all
}

// Readers returns the members that stay without a vote.
func (l *List) Readers() (readers Nodes) {
	for i := range l.Members {
		readers.AddIf(l.Members[i].Reader, l.Members[i].Node)
	}
	return readers
}

// ReadersLevel is the feature level from which a member can be a reader or have a name. A build
// without that level would ignore both fields, so a reader would promote itself.
const ReadersLevel = 8

// NeedsReadersLevel reports whether the list has a reader or a name.
func (l *List) NeedsReadersLevel() bool {
	return l.find(func(m *Member) bool { return m.Reader || m.Name != "" }) != nil
}

// Member returns the member with a number, or nil.
func (l *List) Member(node wire.ReplicaID) *Member {
	return l.find(func(m *Member) bool { return m.Node == node })
}

// MeshAddresses returns the addresses at which peers dial a member. After a move they include the
// former address, until the member has arrived or another member has taken that address.
func (l *List) MeshAddresses(m *Member) []string {
	if m.Former == "" || m.Arrived || l.At(m.Former) != nil {
		return []string{m.Mesh}
	}
	return []string{m.Mesh, m.Former}
}

// At returns the member with a mesh address, or nil.
func (l *List) At(mesh string) *Member {
	return l.find(func(m *Member) bool { return m.Mesh == mesh })
}

func (l *List) find(matches func(*Member) bool) *Member {
	for i := range l.Members {
		if m := &l.Members[i]; matches(m) {
			return m
		}
	}
	return nil
}

// Has reports whether the node with this number that was added in version since is still a member.
// It is false if another node has taken the number.
func (l *List) Has(node wire.ReplicaID, since uint64) bool {
	m := l.Member(node)
	return m != nil && m.Since == since
}

// Target returns the newest epoch, to which all groups move.
func (l *List) Target() Epoch { return l.Epochs[len(l.Epochs)-1] }

// Voters returns the voters of a view's epoch. There are none if that epoch is retired, or newer
// than the list.
func (l *List) Voters(v wire.View) Nodes {
	number := EpochOf(v)
	for _, e := range l.Epochs {
		if e.Number == number {
			return e.Voters
		}
	}
	return 0
}

// Needed returns the nodes that vote in some epoch.
func (l *List) Needed() (all Nodes) {
	for _, e := range l.Epochs {
		all |= e.Voters
	}
	return all
}

// Changing reports whether a change of members is in progress.
func (l *List) Changing() bool {
	return len(l.Epochs) > 1 || l.Nodes()&^l.Readers() != l.Target().Voters
}

// Birth returns the epoch in which a group was created. It reports false for epoch 0, and for an
// epoch that is retired.
func (l *List) Birth(group wire.GroupID) (Epoch, bool) {
	for _, e := range slices.Backward(l.Epochs) {
		if e.LastGroup < group {
			return e, e.Number > 0
		}
	}
	return Epoch{}, false
}

// Role is what a member is, or is becoming.
type Role string

// The roles.
const (
	// RoleLearner fetches the data, and votes in no group yet.
	RoleLearner Role = "learner"
	// RoleReader gets the data, and stays without a vote.
	RoleReader Role = "reader"
	// RoleJoining votes in the target epoch, which some groups may not have reached.
	RoleJoining Role = "joining"
	// RoleVoter votes in all groups.
	RoleVoter Role = "voter"
	// RoleLeaving is still needed by the groups that have not reached the target epoch.
	RoleLeaving Role = "leaving"
)

// Role returns the role of a member.
func (l *List) Role(m *Member) Role {
	lacks := func(e Epoch) bool { return !e.Voters.Has(m.Node) }
	switch {
	case m.Leaving:
		return RoleLeaving
	case m.Reader:
		return RoleReader
	case lacks(l.Target()):
		return RoleLearner
	case slices.ContainsFunc(l.Epochs, lacks):
		return RoleJoining
	}
	return RoleVoter
}

// BytesMax bounds an encoded list.
const BytesMax = 16 << 10

// Encode returns the list as JSON. Equal lists give equal bytes.
func (l *List) Encode() []byte {
	b, _ := json.Marshal(l) // No field can fail.
	return b
}

// Decode returns the list with the given encoding.
func Decode(b []byte) (*List, error) {
	if len(b) > BytesMax {
		return nil, fmt.Errorf("member list: %d bytes, expected at most %d", len(b), BytesMax)
	}
	l := &List{}
	if err := json.Unmarshal(b, l); err != nil {
		return nil, fmt.Errorf("member list: %w", err)
	}
	if err := l.check(); err != nil {
		return nil, fmt.Errorf("member list: %w", err)
	}
	return l, nil
}

func (l *List) check() error {
	for i, m := range l.Members {
		if m.Node >= NodesMax || i > 0 && l.Members[i-1].Node >= m.Node {
			return fmt.Errorf("node %d, expected rising numbers below %d", m.Node, NodesMax)
		}
	}
	if len(l.Epochs) == 0 {
		return errors.New("no epoch, expected at least one")
	}
	for i, e := range l.Epochs {
		if e.Number > EpochMax || i > 0 && l.Epochs[i-1].Number >= e.Number {
			return fmt.Errorf("epoch %d, expected rising numbers up to %d", e.Number, EpochMax)
		}
		if e.Voters == 0 || e.Voters&^l.Nodes() != 0 || e.Voters&l.Readers() != 0 {
			return fmt.Errorf("epoch %d: expected voters that are members, and no readers", e.Number)
		}
	}
	return l.Founding.check()
}
