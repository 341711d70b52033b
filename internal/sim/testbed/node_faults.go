package testbed

import (
	"errors"

	"github.com/viewstamp/viewstamp/internal/storage/memdisk"
)

// RateTicks is the denominator of the rates that are given per tick.
const RateTicks = 10_000

// pauseTicksMax is the longest pause of a node.
const pauseTicksMax = 300

// ErrInjected is the error of a disk operation that a fault has hit.
var ErrInjected = errors.New("the disk fails")

func (c *Cluster) inject(kind string, at Site, rate int) bool {
	return c.config.Injector.Inject(c.config.Faults, kind, at, rate, RateTicks)
}

// InjectCrash may kill the node or cut its power, at the given rates.
func (n *Node) InjectCrash(kill, powerLoss int) {
	c := n.cluster
	if n.Up && c.inject("kill", n.Site(), kill) {
		n.Crash(false)
	}
	if powerLoss != 0 && n.Up && n.process.MayLosePower() &&
		c.inject("power_loss", n.Site(), powerLoss) {
		n.Crash(true)
	}
}

// InjectCrashOfAll may kill all nodes at once or cut their power, at the given rates.
func (c *Cluster) InjectCrashOfAll(kill, powerLoss int) {
	if c.inject("kill_all", Site{}, kill) {
		for _, n := range c.nodes {
			n.Crash(false)
		}
	}
	if c.inject("power_loss_all", Site{}, powerLoss) {
		for _, n := range c.nodes {
			n.Crash(n.process.MayLosePower())
		}
	}
}

// InjectPause may pause the node, at the given rate.
func (n *Node) InjectPause(rate int) {
	if c := n.cluster; c.inject("pause", n.Site(), rate) {
		n.PausedUntil = c.now() + c.config.Faults.Skewed(pauseTicksMax)
	}
}

// FailOperation makes one of the disk's next operations fail with [ErrInjected]. A write may tear.
// If the process dies, all later operations fail too, and the caller must crash the node. The fault
// sets *hit when it occurs, unless hit is nil. Disk.Inject(nil) withdraws it.
func (n *Node) FailOperation(dies bool, operations int, hit *bool) {
	config := &n.cluster.config
	random := config.Faults
	left := random.Pick(0, random.IntN(operations)) // Most jobs are one write or one sync.
	fault := memdisk.Fault{Err: ErrInjected, After: random.Chance(1, 2)}
	if random.Chance(3, 4) {
		fault.Bytes = memdisk.SectorBytes * random.IntN(4) // A write tears between two sectors.
	}
	n.Disk.Inject(func(op memdisk.Operation) *memdisk.Fault {
		fails := left == 0 || dies && left < 0
		left--
		if !fails {
			return nil
		}
		if hit != nil {
			*hit = true
		}
		if op.Kind == memdisk.OperationRead && n.OnFailedRead != nil {
			n.OnFailedRead()
		}
		partial := !fault.After && fault.Bytes > 0 && int64(fault.Bytes) < op.Bytes
		if partial && op.Kind == memdisk.OperationWrite {
			config.Injector.Count("torn_write")
		}
		return &fault
	})
}
