package sim

import (
	"math/rand/v2"

	"github.com/viewstamp/viewstamp/internal/sim/virtual"
)

// eventKind says what comes due.
type eventKind uint8

const (
	eventPacket  eventKind = iota + 1 // a packet arrives
	eventLink                         // the oldest packet of a link arrives
	eventReply                        // a reply arrives at a client
	eventWrite                        // some write of the replica finishes
	eventRead                         // some read of the replica finishes
	eventExecute                      // the replica's oldest execution finishes
	eventCrash                        // the replica crashes
	eventRestart                      // the replica boots
)

// event is something that comes due at a tick.
type event struct {
	kind    eventKind
	replica int
	// boot is the replica's boot that the event belongs to: a crash takes it along.
	boot   int
	packet Packet
}

// random is the one random source of a run: equal seeds give equal runs.
type random = virtual.Random

// newRandom returns the source of a seed.
func newRandom(seed uint64) random {
	const stream = 0x76696577_7374616d                       // any fixed number
	return random{Rand: rand.New(rand.NewPCG(seed, stream))} //nolint:forbidigo // It is seeded.
}
