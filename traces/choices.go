package traces

import (
	"fmt"
	"slices"
)

// EventFault is the action of an event that records an injected fault, from [VersionChoices] on.
// Args.Reason names the fault. The event has no state. It has no group if the fault can affect all
// groups of its node.
const EventFault = "Fault"

// The events of an old copy's way back into a group, from [VersionReports] on. Like a fault, they
// have no state, because the replica may not have booted yet. Args.Incarnation names the question.
const (
	// EventAskForViews: an old copy begins to ask the other replicas for their views.
	EventAskForViews = "AskForViews"
	// EventReportView: a replica that has forgotten nothing reports Args.View to the copy Args.To.
	EventReportView = "ReportView"
)

// IsStateless reports whether an event is a fault, a question for views or a report of a view.
func (e *Event) IsStateless() bool {
	return e.Action == EventFault || !e.FitsVersion(VersionChoices)
}

// FitsVersion reports false for a question or a report, if the given version does not record them.
// A trace of that version must omit the event.
func (e *Event) FitsVersion(version int) bool {
	return version >= VersionReports || e.Action != EventAskForViews && e.Action != EventReportView
}

// The kinds of disk fault. Trace validation accepts a replica's loss of data only after a recorded
// fault of a kind that can cause that loss.
const (
	// FaultLog is corruption of the write-ahead log, or a write to it that the disk has dropped.
	FaultLog = "log"
	// FaultCache is the loss of the page cache, for example in a power loss.
	FaultCache = "cache"
	// FaultSnapshot is corruption of a snapshot, or of a file that it refers to.
	FaultSnapshot = "snapshot"
	// FaultRead is a read that fails.
	FaultRead = "read"
	// FaultDisk is the replacement of the disk with an empty one.
	FaultDisk = "disk"
	// FaultCopy is the replacement of the disk with an old copy of itself, which the node notices
	// before it takes part. Each boot of a directory that is marked as an old copy needs this fault.
	FaultCopy = "copy"
)

// Choices records the decisions of a replica that an event's other fields do not determine, so that
// a validator need not guess them. Events have it from [VersionChoices] on. The package comment
// lists which events have which fields. Prepares (log entries) are named by their checksums. A boot
// is a Create or Restart event, and a vote is a DoViewChange message. docs/glossary.md
// defines the other terms.
type Choices struct {
	// Base is the op just before the first entry of the replica's log, after the event.
	Base uint64 `json:"base,omitempty"`
	// Checkpoint is the last op that the replica has discarded from its log because a checkpoint
	// covers it, after the event.
	Checkpoint uint64 `json:"checkpoint,omitempty"`
	// Wiped is set after the event if the replica has lost its disk and has not rejoined (R16).
	Wiped bool `json:"wiped,omitempty"`
	// Replicated is set at a boot if the group's durability policy is "replicated", and not
	// "persisted".
	Replicated bool `json:"replicated,omitempty"`
	// Born is set at a boot to the view in which the group was created. The field is 0 once the epoch
	// of that view is no longer in use. An epoch is a range of views with one list of voters
	// ([Epoch]).
	Born uint32 `json:"born,omitempty"`
	// Snapshot is set at a boot to the last prepare that the replica's checkpoint covers.
	Snapshot string `json:"snapshot,omitempty"`
	// Parent is set in a ClientRequest to the prepare that precedes the new prepare in the log.
	Parent string `json:"parent,omitempty"`
	// Change is set if a new prepare changes the voters. It is the view in which the group goes on
	// with the new voters (R30).
	Change uint32 `json:"change,omitempty"`
	// Voters are the voters of Args.View. They are recorded if that view may belong to another epoch
	// than the replica's view.
	Voters []int `json:"voters,omitempty"`
	// Head is the last prepare of a log. Depending on the event, that is the log in a vote, the log
	// that a merge has chosen, or the log that the replica is adopting. A merge is a new primary's
	// choice of its log from the votes.
	Head string `json:"head,omitempty"`
	// LogBase is the op just before the first entry of the log that a vote carries, or that a merge
	// has chosen.
	LogBase uint64 `json:"log_base,omitempty"`
	// LogView is the log view of a vote: the last view in which its sender had normal status.
	LogView uint32 `json:"log_view,omitempty"`
	// Commit is the commit number of a vote.
	Commit uint64 `json:"commit,omitempty"`
	// Untrusted is set if a vote says that its log may lack ops which the replica has acknowledged.
	Untrusted bool `json:"untrusted,omitempty"`
	// Quorum are the replicas whose acknowledgements a commit counts.
	Quorum []int `json:"quorum,omitempty"`
	// Blank are the replicas whose votes in a merge are blank, which means that they have no log.
	Blank []int `json:"blank,omitempty"`
	// Open are the ops for which the votes of a merge do not yet decide whether to keep or drop them.
	Open []uint64 `json:"open,omitempty"`
	// Abstention is set in a merge if the cluster's feature level lets a wiped replica abstain, which
	// means to send a blank vote.
	Abstention bool `json:"abstention,omitempty"`
	// Round is the number of an exchange in which one replica asks the others to confirm its view. It
	// is set in the events that begin such an exchange, and in those that answer it.
	Round uint64 `json:"round,omitempty"`
	// Linearizable is set if the read that is answered is linearizable, and not a local read, which
	// may be stale.
	Linearizable bool `json:"linearizable,omitempty"`
	// Stored are the prepares whose bodies are readable. A boot lists all of them, and a vote lists
	// those above its commit number.
	Stored []string `json:"stored,omitempty"`
	// Faulty are the prepares whose bodies were stored and are now corrupt, at a boot or in a vote.
	Faulty []string `json:"faulty,omitempty"`
	// Doubtful are the prepares, other than Faulty, whose bodies are missing at a boot although the
	// replica may have acknowledged them.
	Doubtful []string `json:"doubtful,omitempty"`
	// Nacked are the prepares that a vote nacks: it states that its replica never acknowledged them.
	Nacked []string `json:"nacked,omitempty"`
	// Detached are the prepares of a boot or a vote that are stored, but are outside the replica's
	// damaged log (R14).
	Detached []string `json:"detached,omitempty"`
}

func checkChoices(c *Choices) *FormatError {
	if c == nil {
		return nil
	}
	for _, replica := range slices.Concat(c.Voters, c.Quorum, c.Blank) {
		if !inRange(replica, nodesMax) {
			return wrong(fmt.Sprintf("replicas from 0 to %d in choices", nodesMax-1), fmt.Sprint(replica))
		}
	}
	return checkTexts(slices.Concat([]string{c.Snapshot, c.Parent, c.Head},
		c.Stored, c.Faulty, c.Doubtful, c.Nacked, c.Detached)...)
}
