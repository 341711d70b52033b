package failover

// The initial state chooses the faults, and they never change afterwards.

// The values of the constant Network.
const (
	// NetworkAny is the default: each direction of each link works or fails.
	NetworkAny    = "any"
	NetworkTwoWay = "two_way"
	networkRing   = "ring"
)

// ring has the links of Failover!Ring.
var ring = [][2]uint8{{8, 4}, {4, 5}, {5, 1}, {1, 6}, {6, 7}, {7, 8}, {8, 0}, {1, 2}, {1, 3}}

// Initial returns each choice of links and hung disks that leaves a healthy quorum.
func (c Config) Initial() (all []State) {
	for _, s := range c.networks() {
		for s.Hung = 0; s.Hung < 1<<c.N; s.Hung++ {
			switch now := (Cluster{c, s}); {
			case now.healthy() == 0:
			case c.Split:
				all = append(all, c.splits(s)...)
			default:
				all = append(all, c.lags(s)...)
			}
		}
	}
	return all
}

// networks returns a state for each element of Failover!Networks.
func (c Config) networks() []State {
	if c.Network == networkRing {
		var s State
		for _, link := range ring {
			s.Hears[link[0]] |= 1 << link[1]
			s.Hears[link[1]] |= 1 << link[0]
		}
		return []State{s}
	}
	networks := []State{{}}
	for r := range uint8(c.N) {
		var longer []State
		for _, s := range networks {
			for s.Hears[r] = 0; s.Hears[r] < 1<<c.N; s.Hears[r]++ {
				if !In(s.Hears[r], r) && (c.Network == NetworkAny || s.isTwoWayBelow(r)) {
					longer = append(longer, s)
				}
			}
		}
		networks = longer
	}
	return networks
}

// isTwoWayBelow reports whether each link between r and a lower replica works both ways or not at
// all.
func (s *State) isTwoWayBelow(r uint8) bool {
	for other := range r {
		if In(s.Hears[r], other) != In(s.Hears[other], r) {
			return false
		}
	}
	return true
}

// lags returns a state with each choice of backups that have missed a committed op.
func (c Config) lags(s State) (all []State) {
	for s.Behind = 0; s.Behind < 1<<c.N; s.Behind++ {
		now := Cluster{c, s}
		committed := c.N-s.Behind.count() >= now.replicationQuorum()
		if s.Behind == 0 || c.Lag && committed && !In(s.Behind, 0) {
			all = append(all, s)
		}
	}
	return all
}

// splits returns a state for each element of Failover!Ahead.
func (c Config) splits(s State) (all []State) {
	for ahead := range Set(1) << c.N {
		if now := (Cluster{c, s}); !In(ahead, 1) || !now.isViewChangeQuorum(ahead) {
			continue
		}
		for r := range c.N {
			s.View[r] = uint8(ahead >> r & 1)
		}
		all = append(all, s)
	}
	return all
}
