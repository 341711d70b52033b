package replica

import (
	"log/slog"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/runtime/clienttable"
)

// Config configures a host. The cluster and the incarnation come from the storage's Options.
type Config struct {
	GroupConfig
	// Timers of the core; vsr.DefaultTimers if zero.
	Timers vsr.Timers
	// Limits bounds queued requests and request batches. Zero fields are taken from [DefaultLimits].
	// The replicas of a group may use different limits.
	Limits vsr.Limits
	// Gather lets small requests share an op even while the pipeline is not full; see [vsr.Config].
	// A request then enters the log in [Host.Work], and not in [Host.Request].
	Gather bool
	// Seed feeds the jitter of timers.
	Seed uint64
	// Sessions configures the client table; [DefaultSessions] if zero. It must be the same on all
	// replicas of the group.
	Sessions clienttable.Config
	// CheckpointOps is the number of ops between two checkpoints; [DefaultCheckpointOps] if zero. If
	// it is negative, the host takes only the checkpoints that the WAL needs.
	CheckpointOps int
	// ChunkBytes is how much of a checkpoint is sent at a time; vsr.ChunkBytes if zero.
	ChunkBytes int
	// Suffix is the minimum number of headers in a vote or a StartView; vsr.DefaultSuffix if zero.
	Suffix int
	// OnEvent, if not nil, receives each event of the core.
	OnEvent func(vsr.Event)
	// RecordChoices is passed to [vsr.Config]. It adds detail to the events that OnEvent receives.
	RecordChoices bool
	// OnExecute, if not nil, receives each executed op with one answer for each of its requests, in
	// order. The answers are valid only during the call.
	OnExecute func(*wire.PrepareHeader, []clienttable.Answer)
	// OnRestore, if not nil, receives the op of each checkpoint that the state machine has loaded,
	// at a boot or by state transfer.
	OnRestore func(wire.PrepareID)
	// OnMembers is set only for group 0, whose log orders the member lists, and only if the cluster's
	// members can change. It receives each member list that the replica executes or restores.
	// LastGroup, if not nil, returns the highest group that the state machine has created.
	OnMembers func(*members.List)
	LastGroup func() wire.GroupID
	// NoPreflight prepares requests without first checking them against the client table. That is
	// safe, because the table checks them again when they execute (R18). It wastes ops, and is for
	// checkers.
	NoPreflight bool
	// Core switches on mutants of the core: deliberate defects for testing the checkers.
	Core vsr.Defects
	// Confirm is for a fresh group whose other replicas may have committed ops while this process was
	// down. The replica then reports [Progress].Unconfirmed until its peers have told it how far the
	// group has come.
	Confirm bool
	// Held makes the host wait for [Host.Release] or [Host.Recall] before its core takes a step.
	Held bool
	// Grows reports whether an operation adds data, so that it is refused when disk [Space] is not
	// ample. If Grows is nil, no operation is refused for that reason.
	Grows func(wire.Operation) bool
	// Admit, if it is set, sees each request that a primary is about to add to its log, but no
	// repetition that the client table answers. A status other than 0 refuses the request. Admit
	// gets a copy of the request, and may give it another body, which then enters the log.
	Admit func(*wire.Request) (status uint32)
	// Log receives messages for the operator. If it is nil, they are discarded.
	Log *slog.Logger
}

// DefaultSessions returns the configuration of a server's client table.
func DefaultSessions() clienttable.Config {
	return clienttable.Config{
		Shape: clienttable.Numbered, Capacity: 8192, Ring: 5, ReplyBytes: 4096,
	}
}
