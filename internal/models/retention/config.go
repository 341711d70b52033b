package retention

import (
	"fmt"

	"github.com/viewstamp/viewstamp/internal/models/scaffold"
)

// Bounds of [Config] that the compact state can hold. Digits of labels and canonical
// texts rely on all of them being below 10.
const (
	// ReplicasMax is the largest group, ConsumersMax the largest number of consumers.
	ReplicasMax, ConsumersMax = 3, 2
	// OpMax is the longest log, SegmentMax the most messages in a segment.
	OpMax, SegmentMax = 7, 3
	// PurgeMax is the most purges, RestartMax the most restarts.
	PurgeMax, RestartMax = 3, 3
	// KeepMax bounds what retention keeps.
	KeepMax = 9

	// filesMax has room for the mutants that begin again at offset 0.
	filesMax = 2 * OpMax
)

// Config holds the constants of Retention.tla. Bounds are guards of the actions.
type Config struct {
	// N is the number of replicas, Segment that of the messages in a full segment.
	N, Segment int
	// Kinds are the ops that commit, beside sends, in the order of the constants.
	Kinds []Kind
	// Age and Size are what retention keeps: what is younger, and so many messages. Zero
	// keeps all. With Hold it drops nothing that a consumer has not read.
	Age, Size int
	Hold      bool
	// Fills lets a segment go for its size only if the rest still has Size messages.
	Fills bool
	// Consumers is the number of consumers.
	Consumers int
	// MaxOp is the length of the log, MaxPurge the highest generation of a purge, MaxRestart
	// the number of restarts.
	MaxOp, MaxPurge, MaxRestart int
	// Polls lets a consumer poll once.
	Polls bool
	// Bugs are the mutants switched on; none for the clean model.
	Bugs []Bug
}

// Validate says in one line what is wrong with the configuration, nil if nothing.
func (c Config) Validate() error {
	err := scaffold.First("Retention",
		scaffold.In("N", c.N, 1, ReplicasMax),
		scaffold.In("Segment", c.Segment, 1, SegmentMax),
		scaffold.In("Age", c.Age, 0, KeepMax),
		scaffold.In("Size", c.Size, 0, KeepMax),
		scaffold.In("Consumers", c.Consumers, 0, ConsumersMax),
		scaffold.In("MaxOp", c.MaxOp, 0, OpMax),
		scaffold.In("MaxPurge", c.MaxPurge, 0, PurgeMax),
		scaffold.In("MaxRestart", c.MaxRestart, 0, RestartMax),
		scaffold.Known(c.Bugs, Bugs()),
	)
	if err != nil {
		return err
	}
	for _, k := range c.Kinds {
		if k <= Send || k > Advance {
			return fmt.Errorf("Retention: op of kind %d, expected %d to %d", k, Retain, Advance)
		}
	}
	return nil
}
