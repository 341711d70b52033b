package broker

import (
	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// A client that reads a user's permissions and writes them back must not undo a change in between.
// It sends what it has read ([protocol.SwapPermissions]), and the metadata's primary compares that
// before it proposes a plain op. An op commits only after the ops that preceded it in its primary's
// log. So the comparison holds at the execution, if the primary has executed each earlier op that
// can matter. No new op is needed, and so no feature level.

// swaps is the primary's account of the ops that a swap must wait for. It belongs to the metadata's
// event loop.
type swaps struct {
	// counting reports that barrier covers the log of view.
	counting bool
	// view is the view in which this replica has last counted.
	view wire.View
	// barrier is the highest op that an accepted request which may change a user can get.
	barrier wire.Op
}

// admitMetadata implements [replica.Config].Admit for the metadata.
func (g *Group) admitMetadata(m *wire.Request) protocol.Status {
	s := &g.broker.meta.swaps
	if view := g.Host().Standing().View; !s.counting || s.view != view {
		*s = swaps{counting: true, view: view, barrier: g.nextBarrier()} // The earlier ops are unknown.
	}
	if swap := swapOf(m); swap != nil {
		if !g.hasExecuted(s.barrier) {
			return protocol.StatusNotAccepted // The sender repeats it.
		}
		m.Body = protocol.MustAppend(nil, g.broker.meta.machine.ResolveSwap(m.UserID, swap))
	}
	status := g.admitPartitions(m)
	if status == protocol.StatusOK && mayChangeUsers(m.Operation) {
		s.barrier = g.nextBarrier() + 1
	}
	return status
}

// swapOf returns the body of a request if that is a swap, and otherwise nil.
func swapOf(m *wire.Request) *protocol.SwapPermissions {
	if m.Operation != protocol.OperationUpdatePermissions {
		return nil
	}
	swap := new(protocol.SwapPermissions)
	if protocol.Decode(m.Body, swap) != nil {
		return nil
	}
	return swap
}

// mayChangeUsers reports whether an operation may change a user or its permissions. The deletion of
// a stream or topic counts, because permissions refer to them. Logins and the changes of consumer
// groups do not, so that their steady flow holds up no swap.
func mayChangeUsers(o wire.Operation) bool {
	switch o { //nolint:exhaustive // No other operation touches a user's name or permissions.
	case protocol.OperationCreateUser, protocol.OperationUpdateUser, protocol.OperationDeleteUser,
		protocol.OperationUpdatePermissions, protocol.OperationDeleteStream,
		protocol.OperationDeleteTopic:
		return true
	}
	return false
}
