package nodes

import (
	"math/rand/v2"

	"github.com/viewstamp/viewstamp/internal/testbed"
	"github.com/viewstamp/viewstamp/internal/virtual"
)

// random is a source of chance of a run: equal seeds give equal runs.
type random = testbed.Random

// chances are the sources of a run, each for one purpose, so that what one purpose draws moves
// no other: another mix of requests meets the same weather. A new one goes at the end.
type chances struct {
	shape   random // what the seed chooses for the whole run
	weather random // when links are cut, clogged and filtered
	packets random // what happens to single frames
	faults  random // when processes and disks fail
	disks   random // how long the disk and its completions take
	order   random // in which order what is due at one tick happens
	clients random // what clients ask for, and when
	decay   random // what rots of what was written last
	moments random // faults that follow one another closely
	space   random // what makes room scarce
	season  random // what a rush and a cramped log are like
	names   random // who has a connection, what brokers draw, and when they are overloaded
	lasting random // which faults never heal
	members random // whether and how the members change

	seed    uint64
	sources []*rand.PCG
}

func newChances(seed uint64) chances {
	c := chances{seed: seed}
	next := func() *rand.Rand {
		source := new(rand.PCG)
		c.sources = append(c.sources, source)
		return rand.New(source) //nolint:forbidigo // begin seeds it
	}
	for _, r := range []*random{
		&c.shape, &c.weather, &c.packets, &c.faults, &c.disks, &c.order, &c.clients, &c.decay,
		&c.moments, &c.space, &c.season, &c.names, &c.lasting, &c.members,
	} {
		*r = random{Random: virtual.Random{Rand: next()}, Whether: next()}
	}
	c.begin(0)
	return c
}

// begin seeds all sources for a tick. What one tick draws moves nothing in the next, so that a
// fault is the same when an earlier one is left out ([Shrink]).
func (c *chances) begin(tick int) {
	const odd = 0x9e3779b97f4a7c15 // spreads small numbers over all bits
	for i, source := range c.sources {
		source.Seed((c.seed+1)*odd, uint64(tick<<8+i+1)*odd)
	}
}
