package membership

import (
	"math/bits"

	"github.com/viewstamp/viewstamp/internal/models/scaffold"
)

// NodeSet has bit r for node r.
type NodeSet uint8

// Has reports whether the set has a node.
func (s NodeSet) Has(r uint8) bool { return s&(1<<r) != 0 }

// Size returns the number of nodes in the set.
func (s NodeSet) Size() int { return bits.OnesCount8(uint8(s)) }

type status uint8

const (
	Normal status = iota + 1
	ViewChange
	Recovering
	Wiped
)

// StatusNames are the module's names of the statuses.
var StatusNames = scaffold.Names[status]{
	"", "normal", "view_change", "recovering", "wiped",
}

// Header is an op. A change names a view of a later epoch in to, and a request has 0.
type Header struct{ View, To uint8 }

// Log is a sequence of headers. Ops count from 1, and unused slots are zero.
type Log struct {
	Head uint8
	ops  [OpsMax]Header
}

// At returns the header of an op.
func (l Log) At(op uint8) Header { return l.ops[op-1] }

// last returns the last header. That of an empty log is zero.
func (l Log) last() Header { return l.ops[max(l.Head, 1)-1] }

// Prefix returns the log of the first n ops.
func (l Log) Prefix(n uint8) Log {
	short := Log{Head: n}
	copy(short.ops[:n], l.ops[:n])
	return short
}

// With returns the log with one more op.
func (l Log) With(h Header) Log {
	l.ops[l.Head] = h
	l.Head++
	return l
}

// sharedOps is Membership!Common.
func sharedOps(a, b Log, n uint8) (k uint8) {
	for k < min(n, a.Head, b.Head) && a.ops[k] == b.ops[k] {
		k++
	}
	return k
}

// Same is Membership!Same.
func Same(a, b Log, n uint8) bool { return sharedOps(a, b, n) == n }

// Node holds the variables of one node.
type Node struct {
	Status                    status
	View, LogView             uint8
	Log                       Log
	Held, Claimed, Checkpoint uint8
	Trusted                   bool
}

func (n *Node) holds(l Log, op uint8) bool { return op <= n.Held && Same(n.Log, l, op) }

// setWholeLog is Membership!SetWholeLog.
func (n *Node) setWholeLog(l Log) {
	n.Checkpoint = sharedOps(n.Log, l, n.Checkpoint)
	n.Log, n.Held, n.Claimed = l, l.Head, l.Head
}

// setHeaders is Membership!SetHeaders.
func (n *Node) setHeaders(l Log, sure bool) {
	n.Held, n.Checkpoint = sharedOps(n.Log, l, n.Held), sharedOps(n.Log, l, n.Checkpoint)
	n.Claimed = sharedOps(n.Log, l, n.Claimed)
	if !sure {
		n.Claimed = l.Head
	}
	n.Log = l
}

// vote is a DoViewChange.
type vote struct {
	replica, logView uint8
	log              Log
	held, claimed    uint8
	trusted          bool
}

// view holds the variables of one view.
type view struct {
	votes             []vote // Sorted by key, and never changed in place.
	prepareOKs        [NodesMax]uint8
	Log               Log
	startHead, Commit uint8
	started           bool
}

// Counts is the variable count.
type Counts struct{ request, timeout, checkpoint, power, wipe uint8 }

// State is a state of Membership.tla.
type State struct {
	voters            [epochsMax]NodeSet
	Node              [NodesMax]Node
	View              [ViewsMax]view
	Replaced, Damaged NodeSet
	Count             Counts
}
