package nodes

// upgrade is how far a run's cluster has come towards the highest feature level. Only a cluster at
// that level promises progress under lasting faults.
type upgrade string

const (
	upgradeNone    upgrade = "none"    // All nodes follow the rules of level 1.
	upgradePartial upgrade = "partial" // Every other node holds the level.
	upgradeDone    upgrade = "done"    // All nodes hold the level.
)

// upgradeOf leaves one seed in 20 at level 1, and another in the middle of the upgrade.
func upgradeOf(o *Options) upgrade {
	switch {
	case o.Calm:
	case o.Seed%20 == 19:
		return upgradeNone
	case o.Seed%20 == 9:
		return upgradePartial
	}
	return upgradeDone
}

// holdsLevel reports whether a node's data directory is pinned to the highest level.
func (p *plan) holdsLevel(node int) bool {
	return p.upgrade == upgradeDone || p.upgrade == upgradePartial && node%2 == 0
}
