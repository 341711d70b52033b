package broker

import (
	"log/slog"
	"time"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/replica"
	"github.com/viewstamp/viewstamp/impl/statemachine"
	"github.com/viewstamp/viewstamp/impl/statemachine/metadata"
	"github.com/viewstamp/viewstamp/impl/statemachine/partition"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// Config says who a broker is and how patient. What may be left out says so.
type Config struct {
	// Cluster is its name, Replica this process's place among the Addresses.
	Cluster string
	Replica wire.ReplicaID
	// Addresses are where clients reach each process.
	Addresses []Address
	// Tick is the time between two ticks of a group.
	Tick time.Duration
	// Deadline bounds how long a client waits for an answer, MemberAbsence how long a member of a
	// consumer group keeps its partitions without a connection. Retention is the time between two
	// looks at what a partition may drop.
	Deadline, MemberAbsence, Retention time.Duration
	// Rebalance is how often primaries are moved to their preferred nodes. With 0 they are not spread
	// over the nodes at all.
	Rebalance time.Duration
	// RootPassword is given to the root if it has none; empty: it stays without.
	RootPassword string
	// Hashes is how many passwords may be hashed at once, with 19 MiB each; 0 is one.
	Hashes int
	// Host is asked at each boot of a group's host. The broker fills in the GroupConfig, and adds its
	// own observers to those that it finds.
	Host func(wire.GroupID) replica.Config
	// Machines may be nil.
	Machines Machines
	// Describe fills in what only the process knows of itself; it may be nil.
	Describe func(*protocol.Stats)
	// OnReply sees each reply of a host of this process, also one that nobody waits for; it may be
	// nil.
	OnReply func(*wire.Reply)
	// OnCommit sees how long each op took that this node prepared and executed; it may be nil.
	OnCommit func(time.Duration)
	Log      *slog.Logger
}

// Address is where clients reach a process.
type Address struct {
	Host string
	Port uint16
}

// Machines lets a checker watch the machines of a process, or put others in their place. What it
// returns embeds the server's machine, or does without all that the broker does beside the log.
type Machines interface {
	// Metadata is given the catalogue before it has executed anything.
	Metadata(*metadata.Machine) statemachine.Machine
	// Partition is given what a server makes the machine of.
	Partition(partition.Config) statemachine.Machine
}

// plain are the machines of a server.
type plain struct{}

// Metadata implements [Machines].
func (plain) Metadata(m *metadata.Machine) statemachine.Machine { return m }

// Partition implements [Machines].
func (plain) Partition(c partition.Config) statemachine.Machine { return partition.New(c) }

// ticks is how many ticks a time has.
func (c *Config) ticks(d time.Duration) uint64 { return uint64(d / c.Tick) }
