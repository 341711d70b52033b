package members

import (
	"cmp"
	"errors"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/viewstamp/viewstamp/impl/wire"
)

// The methods that change the members, such as Add and Remove, return the next version of a list.
// They return the same list if the change is not needed, except for Arrive and Renew, which always
// make a new version. The caller proposes the result to the log, which accepts only one successor
// of each version. Another proposal may win, so the caller applies the method to the newest list
// again, until the list has the change.

// epochsMax bounds the epochs that a list has at once. An epoch is a range of views with one set of
// voters. It stays in the list until [List.Retire] drops it.
const epochsMax = 16

var errLastEpoch = fmt.Errorf("the cluster has had %d changes, which is the limit; restore a "+
	"backup as a new cluster", EpochMax)

// addressBytesMax bounds an address: a DNS name, a colon and a port.
const addressBytesMax = 260

// CheckAddress refuses a text that is not HOST:PORT.
func CheckAddress(address string) error {
	host, port, err := net.SplitHostPort(address)
	number, _ := strconv.ParseUint(port, 10, 32)
	unfit := func(r rune) bool { return r > unicode.MaxASCII || r <= ' ' || !unicode.IsPrint(r) }
	if err != nil || host == "" || number == 0 || number > 65535 || len(address) > addressBytesMax ||
		strings.ContainsFunc(address, unfit) {
		return fmt.Errorf("the address is %.300q, expected HOST:PORT", address)
	}
	return nil
}

func (l *List) next() *List {
	return &List{
		Version: l.Version + 1, Cluster: l.Cluster, Iggy: l.Iggy, Founding: l.Founding,
		Members: slices.Clone(l.Members), Epochs: slices.Clone(l.Epochs),
	}
}

// Succeed reports whether the proposed list l may follow executed, the last list that the log has
// accepted, which is nil at first. The proposal must be the next version, or the same version with
// the cluster's identity ([Founding]) set for the first time. If l is the next version, Succeed
// also modifies it in two ways. If executed has an identity, l gets a copy. If l adds an epoch,
// that epoch records lastGroup, the highest replica group created so far.
func (l *List) Succeed(executed *List, lastGroup wire.GroupID) bool {
	version, target, founding := uint64(0), EpochNumber(0), Founding{}
	if executed != nil {
		version, target, founding = executed.Version, executed.Target().Number, executed.Founding
	}
	if l.Version != version+1 {
		return l.Version == version && l.Founded() && !founding.Founded()
	}
	if founding.Founded() {
		l.Founding = founding
	}
	if last := &l.Epochs[len(l.Epochs)-1]; last.Number > target {
		last.LastGroup = lastGroup
	}
	return true
}

func (l *List) noMember(node wire.ReplicaID) error {
	return fmt.Errorf("node %d is no member, expected one of %v", node, l.Nodes())
}

// checkFree refuses an address that is invalid, or that a member other than owner has. It checks
// the client address only if the cluster's nodes have such addresses.
func (l *List) checkFree(a Address, owner wire.ReplicaID) error {
	addresses := []string{a.Mesh}
	if l.Members[0].Client != "" {
		addresses = append(addresses, a.Client)
	}
	if a.Mesh == a.Client {
		return fmt.Errorf("both addresses are %.300q, expected two different ones", a.Mesh)
	}
	for _, address := range addresses {
		if err := CheckAddress(address); err != nil {
			return err
		}
		other := l.find(func(m *Member) bool {
			return m.Node != owner && (m.Mesh == address || m.Client == address)
		})
		if other != nil {
			return fmt.Errorf("node %d has the address %s, expected another one", other.Node, address)
		}
	}
	return nil
}

// Add makes the node at an address a learner, which gets the log but does not vote. When the node
// has caught up, it becomes a voter in place of the voters in replaces. For a node that is leaving,
// Add cancels the removal. A reader becomes a learner.
func (l *List) Add(a Address, replaces Nodes) (*List, error) {
	for old := range (replaces & l.Nodes()).All {
		m := l.Member(old)
		if role := l.Role(m); (role == RoleLearner || role == RoleReader) && m.Mesh != a.Mesh {
			return nil, fmt.Errorf("node %d is a %s, expected a voter; remove it first", old, role)
		}
		other := l.find(func(m *Member) bool { return m.Replaces.Has(old) && m.Mesh != a.Mesh })
		if other != nil {
			return nil, fmt.Errorf("node %d at %s is already replacing node %d; to choose another "+
				"replacement, first remove node %[1]d", other.Node, other.Mesh, old)
		}
	}
	if known := l.At(a.Mesh); known != nil {
		return l.addAgain(known, a, replaces)
	}
	if l.Target().Number == EpochMax { // The learner could never become a voter.
		return nil, errLastEpoch
	}
	if err := l.checkFree(a, wire.NoReplica); err != nil {
		return nil, err
	}
	// Refuse to replace a node that is no member. The loop only picks the first such node.
	for old := range (replaces &^ l.Nodes()).All {
		return nil, l.noMember(old)
	}
	free := Below(NodesMax) &^ l.Nodes()
	if free == 0 {
		return nil, fmt.Errorf("the cluster has %d members, which is the limit; remove one first",
			NodesMax)
	}
	next := l.next()
	// Choose the next free number after the newest member's, so that a replacement does not get the
	// number of the node that has just left.
	newest := slices.MaxFunc(l.Members, func(a, b Member) int {
		return slices.Compare([]uint64{a.Since, uint64(a.Node)}, []uint64{b.Since, uint64(b.Node)})
	})
	node := free.After(newest.Node)
	next.Members = slices.Insert(next.Members, l.Nodes().Place(node),
		Member{Node: node, Since: next.Version, Address: a, Replaces: replaces})
	return next, nil
}

// AddReader makes the node at an address a reader, which gets the log and never votes.
func (l *List) AddReader(a Address) (*List, error) {
	switch known := l.At(a.Mesh); {
	case known == nil:
	case known.Reader:
		return l, nil
	default:
		return nil, fmt.Errorf("node %d at %s has the role %s, and cannot become a reader; remove it, "+
			"and add it again with an empty directory", known.Node, a.Mesh, l.Role(known))
	}
	next, err := l.Add(a, 0)
	if err != nil {
		return nil, err
	}
	next.At(a.Mesh).Reader = true
	return next, nil
}

// addAgain is Add for a mesh address that is already in the list. known is the member at that
// address. It returns l if the request repeats an earlier one. Otherwise it cancels the member's
// removal and updates which voters it replaces, or returns an error if the request contradicts the
// list.
func (l *List) addAgain(known *Member, a Address, replaces Nodes) (*List, error) {
	pending := replaces & l.Target().Voters
	votesAlready := pending != 0 && l.Target().Voters.Has(known.Node)
	switch {
	case known.Address != a, replaces.Has(known.Node), votesAlready:
		return nil, fmt.Errorf("node %d has the address %s, expected that of a new node", known.Node,
			a.Mesh)
	case !known.Leaving && !known.Reader && known.Replaces&l.Target().Voters == pending:
		return l, nil
	}
	next := l.next()
	next.keep(known.Node)
	next.Member(known.Node).Replaces = pending
	next.Member(known.Node).Reader = false
	return next, nil
}

// keep cancels a node's removal, in a list that is not published yet. It also takes the node out of
// each voter's Replaces. If the node is no voter of the newest epoch, it becomes a learner, and
// must be promoted again.
func (l *List) keep(node wire.ReplicaID) {
	l.Member(node).Leaving = false
	for voter := range l.Target().Voters.All {
		l.Member(voter).Replaces &^= Only(node)
	}
}

// leave marks a member for removal, after which it replaces no other member.
func (m *Member) leave() { m.Leaving, m.Replaces = true, 0 }

// Promote makes a learner a voter, in place of the voters that it replaces. The learner must have
// caught up. For any other node, Promote returns l.
func (l *List) Promote(node wire.ReplicaID) (*List, error) {
	m := l.Member(node)
	if m == nil || l.Role(m) != RoleLearner {
		return l, nil
	}
	next := l.next()
	next.Member(node).Replaces &= l.Target().Voters
	return next.withVoters(l.Target().Voters&^m.Replaces | Only(node))
}

// Remove makes a node leave. A learner that no epoch needs leaves at once. If the node was meant to
// replace a node that is still a member, Remove cancels that replacement, and the older node stays.
func (l *List) Remove(node wire.ReplicaID) (*List, error) {
	m, voters := l.Member(node), l.Target().Voters
	switch {
	case m == nil:
		return nil, l.noMember(node)
	case m.Leaving:
		return l, nil
	case voters == Only(node):
		return nil, fmt.Errorf("node %d is the only voter; add another node first", node)
	case voters.Has(node):
		next := l.next()
		for old := range (m.Replaces & l.Nodes()).All {
			next.keep(old)
		}
		return next.withVoters(voters &^ Only(node))
	}
	next := l.next()
	next.Member(node).leave()
	next.dropLeft()
	return next, nil
}

// Move gives a node other addresses. An empty field of a leaves that address unchanged.
func (l *List) Move(node wire.ReplicaID, a Address) (*List, error) {
	m := l.Member(node)
	if m == nil {
		return nil, l.noMember(node)
	}
	a = Address{Mesh: cmp.Or(a.Mesh, m.Mesh), Client: cmp.Or(a.Client, m.Client)}
	if m.Address == a {
		return l, nil
	}
	if err := l.checkFree(a, node); err != nil {
		return nil, err
	}
	next := l.next()
	next.Member(node).Address = a
	if a.Mesh != m.Mesh {
		next.Member(node).Former, next.Member(node).Arrived = m.Mesh, false
	}
	return next, nil
}

// Moving returns the members that have a new mesh address, and have not been reached there.
func (l *List) Moving() (nodes Nodes) {
	for _, m := range l.Members {
		nodes.AddIf(l.Founded() && m.Former != "" && !m.Arrived, m.Node)
	}
	return nodes
}

// Arrive records that a node which is [List.Moving] has been reached at its new address.
func (l *List) Arrive(node wire.ReplicaID) *List {
	next := l.next()
	next.Member(node).Arrived = true
	return next
}

// Renew adds an epoch with the same voters. An epoch has a limited number of views, so a group that
// has used many of them needs a new one.
func (l *List) Renew() (*List, error) { return l.next().withVoters(l.Target().Voters) }

// Retire drops all epochs except the newest (the target), and the leaving nodes that voted only in
// the dropped epochs. Every group must have committed an op in the target epoch.
func (l *List) Retire() *List {
	if len(l.Epochs) == 1 {
		return l
	}
	next := l.next()
	next.Epochs = []Epoch{l.Target()}
	next.dropLeft()
	return next
}

// withVoters adds an epoch with the given voters, and marks the voters that it drops as leaving. It
// modifies l, which must be a new copy that is not published yet.
func (l *List) withVoters(voters Nodes) (*List, error) {
	target := l.Target()
	switch {
	case target.Number == EpochMax:
		return nil, errLastEpoch
	case len(l.Epochs) == epochsMax:
		return nil, errors.New("too many changes are unfinished; start the nodes that they wait for")
	}
	for old := range (target.Voters &^ voters).All {
		l.Member(old).leave()
	}
	l.Epochs = append(l.Epochs, Epoch{Number: target.Number + 1, Voters: voters})
	return l, nil
}

// dropLeft removes the leaving members that vote in no epoch.
func (l *List) dropLeft() {
	l.Members = slices.DeleteFunc(l.Members, func(m Member) bool {
		return m.Leaving && !l.Needed().Has(m.Node)
	})
	for i := range l.Members { // The number may be used again.
		l.Members[i].Replaces &= l.Nodes()
	}
}
