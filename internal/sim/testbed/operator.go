package testbed

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/runtime/groups"
	"github.com/viewstamp/viewstamp/internal/storage/datadir"
	"github.com/viewstamp/viewstamp/internal/storage/memberlist"
)

// An operator changes the members among the other faults. It does not wait for a change to end, so
// changes overlap, and some are taken back. It starts a new member's computer only after a while.

const (
	// handshakeTicks is the time between two attempts to connect.
	handshakeTicks = 10
	// installTicksMax is the longest time until a new member starts.
	installTicksMax = 200
)

// Software is what an [Operator] needs of a simulator.
type Software interface {
	// AddComputer calls [Cluster.Add].
	AddComputer()
	// Install gives a node that is down a disk with [Node.Join], and restarts it.
	Install(node int, list *members.List)
	// SwitchOff stops a node that is no member, and calls [Operator.Vacate].
	SwitchOff(node int)
	// Edit hands a request to a node that is up. It calls done later, with nil if no answer has come.
	Edit(node int, r members.Request, done func(*members.Report))
}

// OperatorConfig describes an [Operator].
type OperatorConfig struct {
	Software Software
	Random   Random
	// Founders is the list of version 0.
	Founders *members.List
	// Rate is how often a request begins, per [RateTicks].
	Rate int
	// The operator never asks for fewer than VotersMin voters, or for more than VotersMax.
	VotersMin, VotersMax int
	// Hasty adds a second operator, who does not wait for the requests of the first, and loses some
	// replies. Each request then names the version that it was decided on (R34).
	Hasty bool
	// Reader makes the operator add a reader whenever the cluster has none. Only the library has
	// readers.
	Reader bool
}

// request is a change that an operator has asked for, and has no answer to.
type request struct {
	members.Request

	// asking is set while a node works on it.
	asking bool
	// unanswered is set once an attempt has ended without an answer.
	unanswered bool
}

// Operator changes the members of a cluster.
type Operator struct {
	config  OperatorConfig
	cluster *Cluster
	// newest is the latest list that any node has stored.
	newest *members.List
	voters map[members.EpochNumber]members.Nodes
	// pending are repeated until they have an answer, since one could otherwise take effect together
	// with the next request.
	pending []*request
	// awaited is the newest version in an answer.
	awaited uint64
	// unsure is set once a request was refused whose earlier attempt may still take effect. Each
	// later request then names the version that it was decided on.
	unsure bool
	// installAt has the tick at which each new member starts, or 0.
	installAt [NodesMax]int
	addresses int
}

// NewOperator returns the operator of a cluster. Each boot of a node must then call
// [Operator.Open].
func NewOperator(c *Cluster, config OperatorConfig) *Operator {
	o := &Operator{config: config, cluster: c, voters: map[members.EpochNumber]members.Nodes{}}
	o.note(config.Founders)
	return o
}

func (o *Operator) note(list *members.List) {
	o.newest = list
	for _, e := range list.Epochs {
		o.voters[e.Number] = e.Voters
	}
}

// Voters returns those of an epoch, also if it is retired.
func (o *Operator) Voters(epoch members.EpochNumber) members.Nodes {
	o.Members()
	return o.voters[epoch]
}

// Open returns the member list for a new boot of a node. The runtime loads it.
func (o *Operator) Open(n *Node) *memberlist.Store {
	n.Members = memberlist.New(n.Disk, wire.ReplicaID(n.ID), o.config.Founders)
	return n.Members
}

// Members returns the latest list that any node has stored.
func (o *Operator) Members() *members.List {
	for _, n := range o.cluster.nodes {
		if n.Members != nil && n.Members.Current().Version > o.newest.Version {
			o.note(n.Members.Current())
		}
	}
	return o.newest
}

// Has reports whether a computer runs a member.
func (o *Operator) Has(n *Node) bool {
	return !n.Vacant && o.Members().Has(wire.ReplicaID(n.ID), n.Since)
}

// Vacate takes note of a node that has stopped permanently. It may be the first to have stored its
// removal. If the others never get that list, the cluster does not settle.
func (o *Operator) Vacate(n *Node) {
	n.Vacant = true
	stored, err := memberlist.Read(n.Disk)
	if err == nil && stored.List != nil && stored.List.Version > o.Members().Version {
		o.note(stored.List)
	}
}

// Settled reports whether no change is pending, every member has the latest list, and every other
// node has stopped.
func (o *Operator) Settled() bool {
	list := o.Members()
	lags := func(n *Node) bool {
		hasBooted := n.Members != nil
		return !n.Vacant && (!o.Has(n) || !hasBooted || n.Members.Current().Version < list.Version)
	}
	return len(o.pending) == 0 && list.Version >= o.awaited && !list.Changing() &&
		!slices.ContainsFunc(o.cluster.nodes, lags)
}

// Tick must be called at each tick. Once the faults have ended, the operator begins no further
// request.
func (o *Operator) Tick() {
	c, list := o.cluster, o.Members()
	if c.now()%handshakeTicks == 0 {
		c.shakeHands()
	}
	for _, m := range list.Members {
		o.install(m, list)
	}
	for _, n := range c.nodes {
		if c.config.Injector.Healed() && o.isOrphan(n) {
			o.config.Software.SwitchOff(n.ID)
		}
	}
	free := len(o.pending) == 0 || o.config.Hasty && len(o.pending) == 1
	switch {
	case !free || list.Version < o.awaited || c.config.Injector.Healed():
	case o.config.Reader && list.Readers() == 0 && len(list.Members) < NodesMax:
		o.addresses++
		o.ask(list, &members.Request{
			Action: members.ActionAdd, Reader: true, Node: int(list.Members[0].Node),
			Address: Address(NodesMax + o.addresses),
		})
	case c.config.Injector.Inject(o.config.Random, "member", Site{}, o.config.Rate, RateTicks):
		o.begin(list)
	}
	n := c.nodes[o.config.Random.IntN(len(c.nodes))]
	if i := slices.IndexFunc(o.pending, func(r *request) bool { return !r.asking }); i >= 0 && n.Up {
		r := o.pending[i]
		r.asking = true
		o.config.Software.Edit(n.ID, r.Request, func(report *members.Report) { o.answered(r, report) })
	}
}

// Redirect changes those fields of the operator's configuration. No change may be in progress.
func (o *Operator) Redirect(rate, votersMin, votersMax int) {
	o.config.Rate, o.config.VotersMin, o.config.VotersMax = rate, votersMin, votersMax
}

// begin decides on a request. Half of the time a hasty operator's colleague decides on another at
// the same moment.
func (o *Operator) begin(list *members.List) {
	r := o.draw(list)
	if r == nil {
		return
	}
	o.ask(list, r)
	if !o.config.Hasty {
		return
	}
	if len(o.pending) > 1 {
		o.cluster.config.Injector.Count("member_concurrent")
	} else if o.config.Random.Chance(1, 2) {
		o.begin(list)
	}
}

// ask adds a request that was decided on a list to the pending ones.
func (o *Operator) ask(list *members.List, r *members.Request) {
	if o.config.Hasty || o.unsure {
		r.Seen = &members.Seen{
			ClusterID: list.ID, Version: list.Version, Since: list.Member(wire.ReplicaID(r.Node)).Since,
		}
	}
	o.pending = append(o.pending, &request{Request: *r})
}

// isOrphan reports whether a node can never learn of its removal, because all nodes that it knows
// have left too.
func (o *Operator) isOrphan(n *Node) bool {
	stays := func(m members.Member) bool { return o.newest.Has(m.Node, m.Since) }
	return n.Up && !slices.ContainsFunc(n.Members.Current().Members, stays)
}

// lostTicksMax is the longest time for which an operator waits for a reply that is lost. Other
// changes can begin and end meanwhile.
const lostTicksMax = 500

func (o *Operator) answered(r *request, report *members.Report) {
	c, random := o.cluster, o.config.Random
	if report != nil && o.config.Hasty && !c.config.Injector.Healed() && random.Chance(1, 3) {
		c.config.Injector.Count("member_reply_lost")
		c.After(random.Skewed(lostTicksMax), func() { r.asking = false })
		return
	}
	r.asking = false
	if report == nil {
		r.unanswered = true
		return
	}
	kind := "member_" + string(r.Action)
	if report.Refusal != "" {
		kind, o.unsure = "member_refused", o.unsure || r.unanswered
	}
	c.config.Injector.Count(kind)
	o.pending = slices.DeleteFunc(o.pending, func(other *request) bool { return other == r })
	o.awaited = max(o.awaited, report.Version)
}

// install starts a member that has no computer yet, when its time has come.
func (o *Operator) install(m members.Member, list *members.List) {
	c, node := o.cluster, int(m.Node)
	for len(c.nodes) <= node {
		o.config.Software.AddComputer()
		c.nodes[len(c.nodes)-1].Vacant = true
	}
	n, at := c.nodes[node], &o.installAt[node]
	if n.Since == m.Since {
		return
	}
	*at = cmp.Or(*at, c.now()+o.config.Random.Skewed(installTicksMax))
	if c.now() >= *at {
		n.Crash(false) // An earlier member may not have heard of its removal.
		*at, n.Since, n.Vacant = 0, m.Since, false
		o.config.Software.Install(node, list)
	}
}

// draw returns a request that suits a list, or nil.
func (o *Operator) draw(list *members.List) *members.Request {
	random, voters := o.config.Random, list.Target().Voters
	m := list.Members[random.IntN(len(list.Members))]
	o.addresses++
	r := &members.Request{Node: int(m.Node), Address: Address(NodesMax + o.addresses)}
	staying := 0
	for _, other := range list.Members {
		if !other.Leaving && !other.Reader {
			staying++
		}
	}
	mayAdd := staying < o.config.VotersMax
	// A learner may take the place of a voter before the request arrives.
	mayCostVoter := voters.Has(m.Node) || m.Replaces != 0
	switch choice := random.IntN(10); {
	case choice == 0:
		r.Action = members.ActionAddress
	case m.Leaving && mayAdd, m.Reader && mayAdd && choice >= 5:
		r.Action, r.Address = members.ActionAdd, m.Address
	case choice < 5 && (!mayCostVoter || voters.Count() > o.config.VotersMin):
		r.Action, r.Address = members.ActionRemove, members.Address{}
	case choice < 7 && mayAdd:
		r.Action = members.ActionAdd
	case staying <= o.config.VotersMax:
		r.Action = members.ActionReplace
	default:
		return nil
	}
	return r
}

// Address returns addresses that differ for each number.
func Address(number int) members.Address {
	client := fmt.Sprintf("node%d:1", number)
	return members.Address{Mesh: "mesh-" + client, Client: client}
}

// ListFor returns the list with which a member replaces its disk. It comes from any node that knows
// the member, and so may be outdated. It is nil if the node is no member.
func (o *Operator) ListFor(n *Node) *members.List {
	if !o.Has(n) {
		return nil
	}
	asked := o.cluster.nodes[o.config.Random.IntN(len(o.cluster.nodes))]
	if asked.Members != nil && asked.knows(n) {
		return asked.Members.Current()
	}
	return o.Members()
}

// Joining returns the identity with which a member of a list is formatted.
func Joining(node int, list *members.List) groups.Identity {
	id := groups.Identity{Cluster: list.Cluster, Replica: node, Replicas: NodesMax, Replaces: true}
	if list.Version == 0 {
		id.Replicas = len(list.Members)
	}
	return id
}

// Join gives a node that is down the disk of a member, as process.FormatMember does.
func (n *Node) Join(seed uint64, list *members.List) error {
	if err := n.ReplaceDisk(seed, Joining(n.ID, list).State()); err != nil {
		return err
	}
	if err := datadir.PinLevel(n.Disk, groups.MembersLevel); err != nil {
		return err
	}
	return memberlist.Write(n.Disk, memberlist.Stored{List: list, Since: n.Since})
}
