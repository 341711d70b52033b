package reads

import (
	"github.com/viewstamp/viewstamp/internal/models/merge"
	"github.com/viewstamp/viewstamp/internal/models/scaffold"
)

// Bounds of [Config] that the compact state can hold. Digits of labels and canonical
// texts rely on all of them being below 10.
const (
	// ReplicasMax is the largest group.
	ReplicasMax = 6
	// OpMax is the longest log, ViewMax the highest view.
	OpMax, ViewMax = 3, 3
	// ReadMax is the most reads, TickMax the most ticks of a clock.
	ReadMax, TickMax = 3, 3

	viewsMax = ViewMax + 1
)

// Config holds the constants of Reads.tla. Bounds are guards of the actions.
type Config struct {
	// N is the number of replicas.
	N int
	// MaxOp is the length of a log, MaxView the highest view, MaxRead the number of reads,
	// MaxTick that of the ticks of each replica's clock.
	MaxOp, MaxView, MaxRead, MaxTick int
	// Local lets replicas answer reads from what they have executed.
	Local bool
	// Asking lets backups answer reads by an index that they ask the primary for.
	Asking bool
	// Polls lets reads share a round. With Asking, a backup can also answer a read as a poll.
	Polls bool
	// Bugs are the mutants switched on; none for the clean model.
	Bugs []Bug
}

// Validate says in one line what is wrong with the configuration, nil if nothing.
func (c Config) Validate() error {
	return scaffold.First("Reads",
		scaffold.In("N", c.N, 1, ReplicasMax),
		scaffold.In("MaxOp", c.MaxOp, 0, OpMax),
		scaffold.In("MaxView", c.MaxView, 0, ViewMax),
		scaffold.In("MaxRead", c.MaxRead, 0, ReadMax),
		scaffold.In("MaxTick", c.MaxTick, 0, TickMax),
		scaffold.Known(c.Bugs, Bugs()),
	)
}

// replication is Reads!Replication: how many must hold an op before it is committed,
// and confirm a view before a read is answered.
func (c Config) replication() int { return merge.QuorumsOf(c.N).Replication }

// viewChange is Reads!ViewChange: how many votes start a view.
func (c Config) viewChange() int { return merge.QuorumsOf(c.N).ViewChange }

// primary is Reads!Primary.
func (c Config) primary(view uint8) int { return int(view) % c.N }
