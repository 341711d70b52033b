package consumergroups

import "github.com/viewstamp/viewstamp/internal/models/scaffold"

// Bounds of [Config] that the compact state can hold. Digits of labels and canonical
// texts rely on all of them being below 10.
const (
	// ReplicasMax is the largest group of replicas, ClientsMax the largest number of clients.
	ReplicasMax, ClientsMax = 3, 3
	// PartitionsMax is the most partitions, OpMax the longest log, RestartMax the most
	// restarts.
	PartitionsMax, OpMax, RestartMax = 4, 6, 3

	// dealtMax has room for the mutants whose replicas differ.
	dealtMax = 3 * OpMax
)

// Config holds the constants of ConsumerGroups.tla. Bounds are guards of the actions.
type Config struct {
	// N is the number of replicas, Clients that of clients, Capacity that of the rows of the
	// client table.
	N, Clients, Capacity int
	// Partitions is the number of partitions before any change, which goes up to
	// MaxPartitions; with 0 there is none.
	Partitions, MaxPartitions int
	// MaxOp is the length of the log, MaxRestart the number of restarts.
	MaxOp, MaxRestart int
	// Logouts lets sessions be logged out. Handovers lets members poll, commit and hand partitions
	// over; it allows no change of partitions and no restart.
	Logouts, Handovers bool
	// Sticky makes the group record its owners, and move only what the balance needs.
	Sticky bool
	// Absences lets the log record absent members, which get no further partition. It needs Sticky.
	Absences bool
	// Bugs are the mutants switched on; none for the clean model.
	Bugs []Bug
}

// Validate says in one line what is wrong with the configuration, nil if nothing.
func (c Config) Validate() error {
	return scaffold.First("ConsumerGroups",
		scaffold.Refuse(c.Handovers && c.MaxPartitions+c.MaxRestart > 0,
			"Handovers is TRUE, expected MaxPartitions and MaxRestart 0"),
		scaffold.Refuse(c.Absences && !c.Sticky, "Absences is TRUE, expected Sticky to be TRUE too"),
		scaffold.In("N", c.N, 1, ReplicasMax),
		scaffold.In("Clients", c.Clients, 1, ClientsMax),
		scaffold.In("Capacity", c.Capacity, 1, ClientsMax),
		scaffold.In("Partitions", c.Partitions, 0, PartitionsMax),
		scaffold.In("MaxPartitions", c.MaxPartitions, 0, PartitionsMax),
		scaffold.In("MaxOp", c.MaxOp, 0, OpMax),
		scaffold.In("MaxRestart", c.MaxRestart, 0, RestartMax),
		scaffold.Known(c.Bugs, Bugs()),
	)
}
