package meshtest

import "math/rand/v2"

// Features that work alone have failed together: no node could join a cluster with TLS. So a run
// takes a cluster through all operations, and its seed chooses the features.

// LastRelease is the commit with which a cluster begins if it is to be upgraded.
const LastRelease = "db2f113a"

// LastLevel is the highest feature level of [LastRelease].
const LastLevel = 7

// Features are the choices of one run.
type Features struct {
	// TLS uses a private authority.
	TLS bool
	// Settings gives the nodes other settings than the default, and than each other.
	Settings bool
	// Proxies puts a TCP proxy at each node's mesh address.
	Proxies bool
	// Learner keeps a member that has not started.
	Learner bool
	// Release begins with [LastRelease], and keeps one of its nodes until the upgrade.
	Release bool
}

// PairwiseSeeds is the number of seeds, from 1 on, in which any two features take all four pairs of
// values.
const PairwiseSeeds = 6

// FeaturesOf returns the choices of a seed. Beyond [PairwiseSeeds] they are random.
func FeaturesOf(seed int) Features {
	bits := rand.New(rand.NewPCG(uint64(seed), 0)).Uint()
	if seed >= 1 && seed <= PairwiseSeeds {
		bits = [PairwiseSeeds]uint{0b11111, 0b00000, 0b00111, 0b11001, 0b01010, 0b10100}[seed-1]
	}
	return Features{bits&1 != 0, bits&2 != 0, bits&4 != 0, bits&8 != 0, bits&16 != 0}
}

// HasKey reports whether the nodes share a key.
func (f Features) HasKey() bool { return !f.TLS }

// FounderSettings returns the settings of the first nodes, each as key=value.
func (f Features) FounderSettings() []string {
	if !f.Settings {
		return nil
	}
	return []string{
		"clients.sessions_max=64", "batches.pipeline=2", "mesh.keepalive=2s", "run.shards=3",
	}
}

// JoinerSettings returns those of a node that joins before the upgrade is complete.
func (f Features) JoinerSettings() []string {
	if !f.Settings {
		return nil
	}
	return []string{"batches.pipeline=8", "run.shards=1", "run.tick=15ms"}
}
