package nodes

import (
	"math/rand/v2"

	"github.com/viewstamp/viewstamp/internal/sim/testbed"
	"github.com/viewstamp/viewstamp/internal/sim/virtual"
)

// random is a seeded source of randomness. Equal seeds give equal runs.
type random = testbed.Random

// randomSources has one source for each purpose, so that the draws for one purpose do not shift the
// others. For example, a change to the clients' requests leaves a seed's network partitions as they
// were. A new source must come last, or every pinned seed changes.
type randomSources struct {
	// shape decides what holds for the whole run.
	shape random
	// links decides when links are cut, clogged and filtered.
	links random
	// packets decides what happens to single frames.
	packets random
	// faults decides when processes and disks fail.
	faults random
	// disks decides how long disk jobs and their completions take.
	disks random
	// order shuffles the events that are due at one tick.
	order random
	// clients decides what clients request, and when.
	clients random
	// corruption decides which recent writes are corrupted.
	corruption random
	// timing decides the faults that wait for a particular moment (fault_timed.go).
	timing random
	// space decides what makes the WAL run short of space.
	space random
	// profile decides the details of the run's profile.
	profile random
	// brokers decides which clients have connections, the brokers' random ids, and overload.
	brokers random
	// lasting decides the faults of the lasting phase.
	lasting random
	// members decides whether and how the members change.
	members random

	// settings decides the profile, the feature level and the nodes' settings.
	settings random
	// eras decides the eras of the run.
	eras random
	// points decides the faults at rare points (fault_points.go).
	points random
	// age decides whether the cluster is old, and how old.
	age random
	// images decides how the copies of disks crash (check_image.go).
	images random
	// syncs decides which nodes skip syncs.
	syncs random
	// expiry decides when clients change a topic's expiry.
	expiry random
	// copies decides the final restore of old copies (fault_final_copies.go).
	copies random
	// seed is the run's seed.
	seed uint64
	// sources has the generators behind all of the above, for reseed.
	sources []*rand.PCG
}

func newRandomSources(seed uint64) randomSources {
	c := randomSources{seed: seed}
	next := func() *rand.Rand {
		source := new(rand.PCG)
		c.sources = append(c.sources, source)
		return rand.New(source) //nolint:forbidigo // reseed seeds it.
	}
	for _, r := range []*random{
		&c.shape, &c.links, &c.packets, &c.faults, &c.disks, &c.order, &c.clients, &c.corruption,
		&c.timing, &c.space, &c.profile, &c.brokers, &c.lasting, &c.members, &c.settings, &c.eras,
		&c.points, &c.age, &c.images, &c.syncs, &c.expiry, &c.copies,
	} {
		*r = random{Random: virtual.Random{Rand: next()}, Whether: next()}
	}
	c.reseed(0)
	return c
}

// reseed seeds all sources for a tick. The draws of one tick thus do not shift those of the next,
// and a fault stays the same when [Shrink] removes an earlier one.
func (c *randomSources) reseed(tick int) {
	const odd = 0x9e3779b97f4a7c15 // The golden ratio spreads small numbers over all bits.
	for i, source := range c.sources {
		source.Seed((c.seed+1)*odd, uint64(tick<<8+i+1)*odd)
	}
}
