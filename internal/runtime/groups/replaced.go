package groups

import (
	"errors"
	"fmt"
	"time"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/storage"
	"github.com/viewstamp/viewstamp/internal/storage/datadir"
	"github.com/viewstamp/viewstamp/internal/storage/superblock"
)

// allGroups means that any group may have had a log on the lost disk.
const allGroups = ^wire.GroupID(0)

// RejoinPause is how often a node with a replaced directory should call [Node.Restored].
const RejoinPause = 50 * time.Millisecond

// Replaced records which groups may have had a log on the disk that this directory replaces. In
// those groups the replica joins no quorum until it holds the log of a current view (R16). All
// other groups are new here, as they are in the directory of a new cluster.
//
// The log of the first group creates the other groups, and never uses a group number twice. Every
// op of that log which the lost disk executed was committed, so it is in each log that this replica
// adopts later. Once such a log is executed, a group with a higher number was created after the
// loss.
//
// Mutants broker_replaced_is_fresh and broker_replaced_back_too_early break this rule.
type Replaced struct {
	// UpTo is the last group that may have had a log here: 0 for none, allGroups while unknown.
	UpTo wire.GroupID
	// view and head identify the adopted log of the first group, if adopted is set.
	view    wire.View
	head    wire.Op
	adopted bool
}

// Fresh reports whether a group is new to this directory, so that no lost disk can have held its
// log.
func (r *Replaced) Fresh(id wire.GroupID) bool { return r.UpTo == 0 || id > r.UpTo }

// Restored reports whether the first group's replica has executed the log that it had when Restored
// first saw it in status normal in its present view. That log contains every op that the lost disk
// can have executed.
func (r *Replaced) Restored(at vsr.Standing) bool {
	if at.Wiped || at.Status != vsr.StatusNormal {
		return false
	}
	if !r.adopted || r.view != at.View {
		r.view, r.head, r.adopted = at.View, at.Head, true
	}
	return at.CommitMin >= r.head
}

// groupsBefore reads Replaced.UpTo from the superblock, which stores it in the field CommitMax of
// the node's identity.
func groupsBefore(groups []superblock.GroupState) wire.GroupID {
	return wire.GroupID(identityIn(groups).CommitMax)
}

func identityIn(groups []superblock.GroupState) superblock.VsrState {
	state, _ := superblock.Record{Groups: groups}.Find(datadir.Identity)
	return state
}

// Replaces reports whether a superblock is that of a directory which replaces a lost one, and has
// not rejoined yet.
func Replaces(groups []superblock.GroupState) bool { return groupsBefore(groups) == allGroups }

// Rejoining reports whether the directory replaces a lost one, and [Node.Rejoin] is still due. Any
// goroutine may call it.
func (n *Node) Rejoining() bool { return n.rejoining.Load() }

// Restored reports whether it is time for [Node.Rejoin]. Call it in the event loop of the first
// group.
func (n *Node) Restored() bool {
	return n.Rejoining() && n.replaced.Restored(n.Group(First).host.Standing())
}

// Rejoin durably records that groups above last are new to this directory. last is the highest
// group that the first group has created. On a full disk Rejoin does nothing, and must be called
// again. One goroutine must make all calls of Rejoin, and start all groups.
func (n *Node) Rejoin(last wire.GroupID) error {
	state := superblock.GroupState{Group: datadir.Identity, VsrState: identityIn(n.storage.Groups())}
	state.CommitMax = wire.Op(last)
	err := n.storage.Identify(state)
	switch {
	case errors.Is(err, storage.ErrFull) && !errors.Is(err, superblock.ErrPoisoned):
		return nil
	case err != nil:
		return fmt.Errorf("record that the replaced disk has rejoined: %w", err)
	}
	n.replaced.UpTo = last
	n.rejoining.Store(false)
	return nil
}
