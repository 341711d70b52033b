package replicate

import (
	"context"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/runtime/groups"
)

// Reword is what a node makes of a message of the shared runtime.
func Reword(text string) string { return rewordText(text) }

// OpenSession tries to open a session that nobody uses, and reports whether the node has confirmed
// it. A restarted node leaves such sessions behind.
func (n *Node[M]) OpenSession(ctx context.Context) bool {
	node := n.engine().Runtime()
	register := &wire.Request{Client: node.DrawClient(), Operation: wire.OperationRegister}
	return node.Group(groups.First).Register(ctx, register).Status == 0
}
