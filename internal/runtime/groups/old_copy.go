package groups

import (
	"errors"
	"slices"
	"sync/atomic"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/runtime/ages"
	"github.com/viewstamp/viewstamp/internal/storage/advice"
	"github.com/viewstamp/viewstamp/internal/storage/datadir"
	"github.com/viewstamp/viewstamp/internal/util/wake"
)

// A node on an old copy of its directory heals without an operator (R40). It marks the directory,
// and each of its replicas then recalls its view and distrusts its log (recall.go). That includes
// the groups that the copy lacks, because the node may have acknowledged ops in them too. Each boot
// that finds the mark begins again. The mark goes once each replica has adopted the log of a view.

// oldCopyHeals ends the messages that report an old copy.
const oldCopyHeals = "the node distrusts its logs, and fetches what it has lost once the other " +
	"voters run"

// overdueTicks is how long a node waits for its peers before it logs what it waits for.
const overdueTicks = 750

// ErrOldSoleVoter stops the only voter of a cluster if its directory is an old copy.
var ErrOldSoleVoter = errors.New("this data directory is an old copy: a member remembers later " +
	"writes of this node, and no other voter can supply them; put back the newest files, or " +
	advice.RebuildFromAll)

// repair is the state of a node from the moment at which it knows that it runs on an old copy.
type repair struct {
	// isHopeless is set if the node is the only voter, and must stop.
	isHopeless bool
	// isMarked is set once the mark is durable, and hasEnded once it is gone again.
	isMarked, hasEnded atomic.Bool
	// hostsAll is set once the node has started each group that can have existed before the repair.
	// The groups that it starts later are new.
	hostsAll atomic.Bool
	// first follows the first group until it has executed a current log. It belongs to that group's
	// event loop.
	first Replaced
	// unrepaired are the groups on the disk that have not adopted a log yet. It belongs to
	// [Node.KeepAges], which fills it once hostsAll is set.
	unrepaired []wire.GroupID
	// isListed is set once unrepaired is filled.
	isListed bool
}

// IsOldCopy reports that the node runs on an old copy of its directory, and is not repaired yet.
func (n *Node) IsOldCopy() bool {
	r := n.repair.Load()
	return r != nil && !r.hasEnded.Load()
}

// noticeOldCopy handles a peer's evidence that the directory is an old copy. It reports whether the
// node can go on.
func (n *Node) noticeOldCopy(peer wire.ReplicaID, remembered ages.Age) bool {
	if n.isSoleVoter() {
		if r := n.repair.Load(); n.IsOldCopy() && !r.isHopeless { // The operator has accepted the loss.
			n.ages.book.Renew(max(remembered.Number, n.env.Clock.Now()))
			return true
		}
		n.repair.Store(&repair{isHopeless: true})
		wake.Up(n.ages.changed)
		return false
	}
	n.config.Log.Warn("this data directory is an old copy, because a peer remembers later writes of "+
		"this node; "+oldCopyHeals, "peer", peer)
	n.beginRepair(remembered.Number)
	return true
}

// beginRepair makes all groups recall their views. remembered is the highest number of a boot that
// a peer is known to remember.
//
// A sole voter asks no peer, and the cluster may have grown since its copy was taken. It keeps its
// earlier boots, so that the evidence of the later voters still begins a repair with them.
func (n *Node) beginRepair(remembered uint64) {
	n.repair.Store(&repair{})
	if !n.isSoleVoter() {
		n.ages.book.Renew(max(remembered, n.env.Clock.Now()))
	}
	wake.Up(n.ages.changed)
}

func (n *Node) isSoleVoter() bool { return n.Members().Needed() == members.Only(n.config.Replica) }

// tickRepair finds out when the node has started all groups that it may have had before. The first
// group creates them, and each log that it adopts has all ops that this node can have executed.
func (n *Node) tickRepair(first *Group) {
	r := n.repair.Load()
	if r == nil || r.hostsAll.Load() || first.recall.repaired.Load() != r {
		return
	}
	hosted := n.config.HostedThrough
	if r.first.Restored(first.host.Standing()) && (hosted == nil || hosted() >= r.first.head) {
		r.hostsAll.Store(true)
	}
}

// storeMark makes the mark durable, if a repair needs it. It does so even if the boot has found the
// mark, which may be only in the page cache.
func (n *Node) storeMark() error {
	r := n.repair.Load()
	switch {
	case r == nil || r.isMarked.Load():
		return nil
	case r.isHopeless:
		return ErrOldSoleVoter
	}
	err := datadir.MarkOldCopy(n.env.Disk)
	r.isMarked.Store(err == nil)
	return err
}

// keepMark writes the mark when a repair begins, and removes it when the repair ends.
func (n *Node) keepMark() error {
	r := n.repair.Load()
	if err := n.storeMark(); err != nil || r == nil || r.hasEnded.Load() || !n.isRepaired(r) {
		return err
	}
	// Without the renewed book, the next boot would take a peer's memory for new evidence.
	if err := n.ages.book.Store(n.storage.Synced(), n.storeMark); err != nil || n.repair.Load() != r {
		return err
	}
	if err := datadir.UnmarkOldCopy(n.env.Disk); err != nil {
		return err
	}
	r.hasEnded.Store(true)
	n.config.Log.Info("the old copy is repaired")
	return nil
}

// isRepaired reports whether a boot without the mark would be safe. Each group that the superblock
// lists must have adopted a log. A deleted group must have left the superblock, because a boot
// would start it again. A group that the superblock does not list is wiped, and needs no mark.
func (n *Node) isRepaired(r *repair) bool {
	if !r.hostsAll.Load() {
		return false
	}
	listed := datadir.Groups(n.storage.Groups())
	if !r.isListed {
		r.unrepaired, r.isListed = listed, true
	}
	slices.Sort(listed)
	r.unrepaired = slices.DeleteFunc(slices.Clone(r.unrepaired), func(id wire.GroupID) bool {
		_, isListed := slices.BinarySearch(listed, id)
		g := n.Group(id)
		return !isListed || g != nil && g.recall.repaired.Load() == r
	})
	return len(r.unrepaired) == 0
}
