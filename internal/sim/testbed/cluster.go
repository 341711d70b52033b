package testbed

import (
	"math/rand/v2"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/runtime/replica"
	"github.com/viewstamp/viewstamp/internal/sim/virtual"
)

// NodesMax is the number of computers that a cluster can have. Each runs the member of its number.
const NodesMax = members.NodesMax

// Random is a seeded source for one purpose.
type Random struct {
	virtual.Random
	// Whether decides that a fault happens. An enabled kind of fault therefore shifts no other draw
	// until it does happen.
	Whether *rand.Rand
}

// NewRandom returns a [Random] that draws everything from one source.
func NewRandom(source *rand.Rand) Random { return Random{virtual.Random{Rand: source}, source} }

// Site is where a fault may happen. The zero value is the whole cluster.
type Site struct {
	Local bool
	// Command is that of a packet, and zero for a node.
	Command wire.Command
	// From and To are addresses as in [Packet]. A node is in From.
	From, To int
}

// Injector decides which faults happen, and counts them by kind.
type Injector interface {
	// Inject reports whether a fault happens that has a probability of rate in outOf, and counts it.
	Inject(r Random, kind string, at Site, rate, outOf int) bool
	// Count counts a variant or a consequence of a fault.
	Count(kind string)
	// Healed reports whether the faults have ended.
	Healed() bool
}

// Shape has the delays and capacities of a cluster. Times are in ticks.
type Shape struct {
	// A packet takes PacketMin, and on average PacketMean more.
	PacketMin, PacketMean int
	// LinkCapacity limits the packets in flight from one node to another. Forwarded requests and their
	// replies count only if ClientsFillLinks is set.
	LinkCapacity     int
	ClientsFillLinks bool
	// ChunkLoss, if it is not zero, multiplies the rate at which parts of checkpoints are lost.
	ChunkLoss int

	// Mode and Symmetric describe the partitions.
	Mode      PartitionMode
	Symmetric bool
	// A partition lasts at least PartitionTicks, and then ends in Unpartition of 100 ticks. The next
	// one begins at least WholeTicks later.
	PartitionTicks, Unpartition, WholeTicks int
	// KeepaliveTicks is how long the nodes take to notice a partition.
	KeepaliveTicks int
	// ClogTicks is the longest time for which a link is clogged.
	ClogTicks int

	// DoneTicks is the longest time in which a completion reaches its host. Zero means at once.
	DoneTicks int
	// RestartTicks is the longest time for which a node is down.
	RestartTicks int
}

// Config describes a cluster. The caller may change Shape and Rates during a run.
type Config struct {
	Schedule *Schedule
	Shape    *Shape
	Rates    *NetworkRates
	Injector Injector
	// Each purpose may have its own source, so that its draws do not shift the others.
	Links, Packets, Faults, Disks Random
	// ReceiveAtClient gets the packets for clients. It may be nil if none are sent.
	ReceiveAtClient func(*Packet)
}

// Cluster is the hardware of one run.
type Cluster struct {
	Network Network
	config  Config
	nodes   []*Node
}

// New returns a cluster without nodes.
func New(config Config) *Cluster {
	c := &Cluster{config: config}
	c.Network.cluster = c
	return c
}

// Add makes n the next node. It is down, and has no disk yet.
func (c *Cluster) Add(n *Node, process Process) {
	*n = Node{ID: len(c.nodes), Kernel: 1, cluster: c, process: process}
	c.nodes = append(c.nodes, n)
}

// present returns the numbers of the nodes that are not vacant.
func (c *Cluster) present() []int {
	numbers := make([]int, 0, NodesMax)
	for _, n := range c.nodes {
		if !n.Vacant {
			numbers = append(numbers, n.ID)
		}
	}
	return numbers
}

func (c *Cluster) now() int { return c.config.Schedule.Now }

// Schedule is the calendar of a cluster.
type Schedule = virtual.Schedule[Event]

// Event is something that is due at a tick.
type Event struct {
	kind eventKind
	// node is where it happens. An event of an earlier boot is void.
	node, boot int
	packet     Packet
	queue      replica.Queue
	done       replica.Completion
	call       func()
}

type eventKind uint8

const (
	eventPacket  eventKind = iota + 1 // A packet arrives.
	eventWork                         // The disk has time for an I/O queue.
	eventDone                         // A completion reaches its host.
	eventRestart                      // The node boots.
	eventCall                         // A function of the caller is due.
)

// After calls a function so many ticks from now.
func (c *Cluster) After(ticks int, call func()) {
	c.config.Schedule.After(ticks, Event{kind: eventCall, call: call})
}

// Handle carries out an event that the schedule has returned.
func (c *Cluster) Handle(e *Event) {
	switch e.kind {
	case eventPacket:
		c.Network.deliver(e)
	case eventWork:
		c.nodes[e.node].work(e)
	case eventDone:
		c.nodes[e.node].complete(e)
	case eventRestart:
		if n := c.nodes[e.node]; !n.Up && !n.Vacant {
			n.process.Restart()
		}
	case eventCall:
		e.call()
	}
}
