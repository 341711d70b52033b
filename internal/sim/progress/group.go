package progress

import (
	"slices"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/runtime/groups"
	"github.com/viewstamp/viewstamp/internal/runtime/statemachine"
	"github.com/viewstamp/viewstamp/internal/sim"
	"github.com/viewstamp/viewstamp/internal/sim/judged"
)

// This file has what the search and the sample share besides the rescue: their cores, and the
// requests that a server would send to those.

// stateless is a state machine that the copies of a replica can share.
type stateless struct{ statemachine.Plain }

func (stateless) Execute(*wire.Prepare) []byte     { return nil }
func (stateless) Checksum() wire.Checksum          { return wire.Checksum{} }
func (stateless) AppendSnapshot(dst []byte) []byte { return dst }
func (stateless) Restore([]byte) error             { return nil }

// Boot starts cores with a server's options and timers. The first replicas of config are the
// voters, and the others learners. Boot panics if config is invalid.
func Boot(config sim.Config, voters int, policy vsr.Policy) *sim.Cluster {
	list := members.Founders("", make([]members.Address, config.Replicas))
	list.Epochs[0].Voters = members.Below(voters)
	config.Server = &judged.Group{Seals: true, PreVote: true, Policy: policy, Members: list}
	config.Timers, config.Limits.Pipeline, config.Bare = groups.Timers(), 8, true
	config.Machine = func() statemachine.Machine { return stateless{} }
	config.OnRead, config.OnReadRefused = func(int, vsr.ReadReady) {}, func(int, vsr.ReadRefused) {}
	c, err := sim.NewCluster(config)
	must(err)
	return c
}

// must panics on an error. A simulated replica fails to boot only if its core has a defect.
func must(err error) {
	if err != nil {
		panic(err)
	}
}

// NewWrite returns the only request of a client.
func NewWrite(client uint64) *wire.Request {
	return &wire.Request{
		Cluster: sim.ClusterID, Client: wire.ClientID{Lo: client}, Session: 1, Number: 1,
		Operation: statemachine.RegisterWrite,
	}
}

// NewChange returns the request that moves a group to the last voters of a list, with a primary.
func NewChange(list *members.List, primary wire.ReplicaID) *wire.Request {
	return &wire.Request{
		Cluster: sim.ClusterID, Operation: members.OperationChange,
		Number: wire.RequestNumber(list.Target().ViewLedBy(primary)),
	}
}

// Successors returns the new voters that a primary may name in a change. As in a server, there are
// none unless each added voter and a quorum of the new voters follow its view. coreOf returns nil
// for a replica that is down.
func Successors(
	list *members.List, primary vsr.Standing, coreOf func(int) *vsr.Replica,
) (following members.Nodes) {
	voters := list.Target().Voters
	for v := range voters.All {
		core := coreOf(int(v))
		following.AddIf(core != nil && core.Standing().LogView == primary.View && !core.Doubts() &&
			core.HeldThrough(0) >= primary.CommitMax, v)
	}
	added := voters &^ list.Epochs[0].Voters
	if added&^following != 0 || following.Count() < vsr.QuorumsOf(voters.Count()).ViewChange {
		return 0
	}
	return following
}

// Retired returns the list that ends a change of voters. It lacks the voters that have left.
func Retired(list *members.List) *members.List {
	next, gone := *list, list.Needed()&^list.Target().Voters
	next.Version, next.Epochs = list.Version+1, []members.Epoch{list.Target()}
	next.Members = slices.DeleteFunc(slices.Clone(list.Members), func(m members.Member) bool {
		return gone.Has(m.Node)
	})
	return &next
}

// Suffices reports whether some nodes have a view-change quorum of the voters of each epoch. That
// is the promise of docs/broker/guarantees.md.
func Suffices(nodes members.Nodes, epochs []members.Epoch) bool {
	return !slices.ContainsFunc(epochs, func(e members.Epoch) bool {
		return (nodes & e.Voters).Count() < vsr.QuorumsOf(e.Voters.Count()).ViewChange
	})
}
