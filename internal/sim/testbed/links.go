package testbed

import "github.com/viewstamp/viewstamp/impl/wire"

// Links has a value for each sender and receiver.
type Links = [NodesMax][NodesMax]bool

// PartitionMode says how a partition splits the nodes.
type PartitionMode uint8

// The modes.
const (
	ModeUniformSize PartitionMode = iota + 1 // The size of one side is drawn, and then its nodes.
	ModeUniform                              // Each node draws its side.
	ModeIsolate                              // One node is alone.
)

// String returns the name in snake_case.
func (m PartitionMode) String() string {
	switch m {
	case ModeUniformSize:
		return "uniform_size"
	case ModeUniform:
		return "uniform"
	case ModeIsolate:
		return "isolate"
	}
	return "none"
}

// ChangeLinks begins and ends partitions, clogs and filters. Call it once in each tick that may
// have faults. Its decisions do not depend on what is sent.
func (n *Network) ChangeLinks() {
	config, now := &n.cluster.config, n.cluster.now()
	random, shape := config.Links, config.Shape
	anyNode := func() int {
		present := n.cluster.present()
		return present[random.Between(0, len(present)-1)]
	}
	inject := func(kind string, rate int) bool {
		return config.Injector.Inject(random, kind, Site{}, rate, RateTicks)
	}
	if n.partitioned {
		if ends := random.Chance(shape.Unpartition, 100); ends && now >= n.stableUntil {
			n.EndPartition()
			n.stableUntil = now + shape.WholeTicks
		}
	} else if now >= n.stableUntil && inject("partition", config.Rates.Partition) {
		n.partition()
	}
	if inject("clog", config.Rates.Clog) {
		from, to := anyNode(), anyNode()
		n.clogged[from][to] = now + 10 + random.Skewed(shape.ClogTicks-10)
		n.changed("clog", from, to)
	}
	if inject("filter", config.Rates.Filter) {
		f, commands := &n.filter, wire.Commands()
		f.from, f.to = anyNode(), anyNode()
		f.until = now + 20 + random.Skewed(300)
		f.command = commands[random.IntN(len(commands))]
		n.changed("filter", f.from, f.to)
	}
}

func (n *Network) changed(kind string, numbers ...int) {
	if n.OnChange != nil {
		n.OnChange(kind, numbers...)
	}
}

// partition splits the nodes, in both directions or in one, and with or without the clients.
func (n *Network) partition() {
	config, nodes := &n.cluster.config, len(n.cluster.nodes)
	random, shape := config.Links, config.Shape
	side := drawSides(random, shape.Mode, n.cluster.present())
	inward := random.Chance(1, 2)
	for from := range nodes {
		for to := range nodes {
			directionFails := shape.Symmetric || (side[from] < side[to]) == inward
			n.Blocked[from][to] = side[from] != side[to] && directionFails
		}
	}
	sideOfClients := random.IntN(2)
	if random.Chance(1, 2) {
		for node := range nodes {
			n.ClientsCut[node] = side[node] != sideOfClients
		}
		config.Injector.Count("partition_clients")
	}
	config.Injector.Count("partition_" + shape.Mode.String())
	if !shape.Symmetric {
		config.Injector.Count("partition_one_way")
	}
	n.changed("partition", side[:max(nodes, NodesMax-1)]...) // The pinned digests have six sides.
	n.keepPartition(shape.PartitionTicks)
}

// drawSides puts each node on side 0 or 1.
func drawSides(random Random, mode PartitionMode, nodes []int) (side [NodesMax]int) {
	switch mode {
	case ModeUniformSize:
		for _, i := range random.Perm(len(nodes))[:random.Between(1, max(1, len(nodes)-1))] {
			side[nodes[i]] = 1
		}
	case ModeUniform:
		for _, node := range nodes {
			side[node] = random.IntN(2)
		}
	case ModeIsolate:
		side[nodes[random.IntN(len(nodes))]] = 1
	}
	return side
}

// Isolate replaces any partition by one that separates a node from all others, for at least so
// many ticks.
func (n *Network) Isolate(node, ticks int) {
	n.EndPartition()
	for other := range n.cluster.nodes {
		n.Blocked[node][other], n.Blocked[other][node] = other != node, other != node
	}
	n.cluster.config.Injector.Count("partition")
	n.keepPartition(ticks)
}

func (n *Network) keepPartition(ticks int) {
	now := n.cluster.now()
	n.NoticedAt = now + n.cluster.config.Shape.KeepaliveTicks
	n.partitioned, n.stableUntil = true, now+ticks
}

// EndPartition unblocks every link.
func (n *Network) EndPartition() {
	n.Blocked, n.ClientsCut, n.partitioned = Links{}, [NodesMax]bool{}, false
}

// Heal ends the partition, all clogs and the filter.
func (n *Network) Heal() {
	n.EndPartition()
	n.clogged = [NodesMax][NodesMax]int{}
	n.Latency = [NodesMax][NodesMax]int{}
	n.filter.until = 0
}
