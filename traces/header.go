package traces

// Format is the name that every trace states in its header line.
const Format = "viewstamp.trace"

// The versions of the format that this package reads and writes.
const (
	// Version is the version of a trace with a fixed set of replicas.
	Version = 1
	// VersionEpochs is the version of a trace whose events may have an [Epoch].
	VersionEpochs = 2
	// VersionChoices is the version of a trace whose events also have [Choices], and that records
	// faults.
	VersionChoices = 3
	// VersionReports is the version of a trace that also records the reports to an old copy; see
	// [EventReportView].
	VersionReports = 4
)

// The values of Header.Source, which names the recorder of a trace. Foreign recorders may use other
// names.
const (
	SourceModel   = "model"    // Generated from the reference model.
	SourceSim     = "sim"      // Recorded by the simulator.
	SourceNode    = "node"     // Recorded by a production node.
	SourceIggySim = "iggy.sim" // Imported from a log of Apache Iggy's simulator.
)

// The values of Header.CommitDrivers, which says which code paths execute committed ops. They
// correspond to the spec's CommitDrivers.
const (
	// CommitDriversWalk means that a single loop, the commit walk, executes all committed ops (R5).
	CommitDriversWalk = "walk"
	// CommitDriversWalkAndPipeline is Apache Iggy's design. In addition to the walk, a primary
	// executes ops directly from its pipeline of prepared ops.
	CommitDriversWalkAndPipeline = "walk_and_pipeline"
)

// Header is the first line of a trace. It identifies the run, and has the settings that a validator
// needs to check the events.
type Header struct {
	// Format and Version identify the format. [NewWriter] sets both. It writes version 1, unless the
	// caller has set a later version that this package knows.
	Format  string `json:"format"`
	Version int    `json:"version"`
	// Source says what recorded the trace, for example [SourceModel].
	Source string `json:"source"`
	// Replicas is the number of replicas of each group, at least 1. From [VersionEpochs] on, it counts
	// the voters of epoch 0, which are the cluster's first members, and is 0 if the recorder does not
	// know them.
	Replicas int    `json:"replicas"`
	Quorum   Quorum `json:"quorum"`
	// Seed is the seed of the run that made the trace.
	Seed uint64 `json:"seed"`
	// Spec is the sha256, in hex, of the TLA+ module files that the trace was made for.
	Spec string `json:"spec"`
	// Commit is the revision of the recording program, empty when unknown.
	Commit string `json:"commit"`
	// CommitDrivers is "", [CommitDriversWalk] or [CommitDriversWalkAndPipeline];
	// empty means that the recorder does not say.
	CommitDrivers string `json:"commit_drivers,omitempty"`
	// Mutant names the defect that a counterexample was made with, else empty.
	Mutant string `json:"mutant,omitempty"`
	// Violates names the property that a counterexample breaks, else empty.
	Violates string `json:"violates,omitempty"`
	// RefusedAt is, in a counterexample, the step of the event that a correct system must refuse to
	// take. It is 0 if there is none.
	RefusedAt int     `json:"refused_at,omitempty"`
	Groups    []Group `json:"groups"`
	// Open names the fields of Event.After, by their JSON names, that no event of the trace records.
	// They are in the order of the fields of [ReplicaState]. If it is empty, the trace as a whole
	// omits no field.
	Open []string `json:"open,omitempty"`
	// Order says whether events of different replicas are ordered. With "" or [OrderTotal], all events
	// happened in the order of their steps. With [OrderReplica], only the order of each replica's own
	// events is known.
	Order string `json:"order,omitempty"`
	// Files are the names of the files that an imported trace was made from.
	Files []string `json:"files,omitempty"`
	// Checkpoints says that replicas take checkpoints and discard the ops that those cover. So a log
	// that a replica sends may omit a committed prefix (R11, R17).
	Checkpoints bool `json:"checkpoints,omitempty"`
	// EarlyPrepare says that a primary sends a prepare while it writes its own copy (R23). Its
	// ClientRequest then extends only the pipeline, and a later PrimaryStore extends the log.
	EarlyPrepare bool `json:"early_prepare,omitempty"`
	// LossyDisks says that disks may have lost stored data (R15, R16). The model has no such faults,
	// so an event that it cannot explain does not prove a bug.
	LossyDisks bool `json:"lossy_disks,omitempty"`
	// Continues is nonzero if the trace begins in the middle of a run. It is the number of events that
	// the recorder had written earlier, or 1 if that number is unknown.
	Continues int `json:"continues,omitempty"`
}

// The values of Header.Order.
const (
	OrderTotal   = "total"
	OrderReplica = "replica"
)

// Quorum holds the quorum sizes, in replicas, of every group of a trace. 0 means
// that the recorder does not say.
type Quorum struct {
	Replication int `json:"replication"`
	ViewChange  int `json:"view_change"`
	Nack        int `json:"nack"`
}

// Group describes one replicated log of a trace. Groups that are created during
// the run need not be listed.
type Group struct {
	ID string `json:"id"`
	// Plane is "metadata" or "partition".
	Plane string `json:"plane"`
	// Durability is the group's policy: "persisted" or "replicated".
	Durability string `json:"durability"`
}
