package corecheck

import (
	"fmt"
	"maps"
	"slices"

	"github.com/viewstamp/viewstamp/model/core"
)

// The checker's memory must not grow with the length of a trace. If all replicas have a checkpoint
// at op 90,000, none will name op 100 again. So the checker forgets the prepares, views and boots
// that no replica deals with any more.
//
// That cannot hide a defect. If a replica does name op 100, its checksum is unknown, and the event
// is rejected. The message then says that the prepare may have been forgotten.

const (
	// defaultMargin is twice the distance between two checkpoints of a server. A replica that
	// has lost its newest checkpoint can thus still name an earlier one.
	defaultMargin = 8192
	// bootsKept is how many boots may have passed since a replica sent a message that arrives.
	bootsKept = 1024
)

// Remembered counts the prepares and views that the checker holds, in all groups.
func (c *Checker) Remembered() (count int) {
	for _, g := range c.groups {
		count += g.size()
	}
	return count
}

// size counts the prepares and views that the checker holds for a group.
func (g *group) size() int { return len(g.entries) + len(g.Views) }

// forget drops what is no longer needed, each time that the group has grown to twice what was left.
// Its cost for each event is therefore constant.
func (g *group) forget(margin core.Op) {
	if g.size() < 2*max(g.kept, int(margin)) {
		return
	}
	all := core.SetOf(slices.Collect(maps.Values(g.entries)))
	left := g.Forget(all, margin)
	maps.DeleteFunc(g.entries, func(_ string, e *core.Entry) bool { return !left.Has(e) })
	g.kept, g.hasForgotten = g.size(), g.hasForgotten || len(left) < len(all)
}

// describeUnknown says why an event is rejected that names the checksum g.unknown.
func (g *group) describeUnknown() string {
	why := fmt.Sprintf("no primary has sent the prepare %q", g.unknown)
	if g.hasForgotten {
		why += ", or it is too far from every replica's checkpoint and log to be remembered"
	}
	return why
}
