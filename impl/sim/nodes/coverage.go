package nodes

import (
	"slices"

	"github.com/viewstamp/viewstamp/impl/clienttable"
	"github.com/viewstamp/viewstamp/impl/replica"
	"github.com/viewstamp/viewstamp/impl/sim/coverage"
	"github.com/viewstamp/viewstamp/impl/sim/seeds"
	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wal"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/planes"
	lin "github.com/viewstamp/viewstamp/linearizability"
	"github.com/viewstamp/viewstamp/traces"
)

// SeldomSeeds is how many seeds see together what a hundred may miss.
const SeldomSeeds = 2000

// seldom are those rows: each takes two faults in a row, or one at a rare moment.
var seldom = []string{
	"rot_segment", "rot_inherited", "rot_oldest", "crash_when_full", "crash_in_restore", "refetched",
	vsr.StopChecksumMismatch.String(), wal.Orphaned.String(), wal.Misdirected.String(),
	wal.ForeignIncarnation.String(), "forked_segments", "foreign_segment", "foreign_partition",
	"solo_wipe", "solo_rot", lostLogView, statusName(replica.StatusApplied),
	forgedOverrun, brokerEvicted, "delete_segments",
}

// NewCoverage returns the table of so many seeds with all counts at zero: everything that can
// happen in a run; with the actions that are held against the model, if runs are judged.
func NewCoverage(judged bool, seeds uint64) coverage.Table {
	var c coverage.Table
	c.Expect("fault", slices.Concat(FeatureNames(), effectNames, lastingNames()))
	c.Expect("message", coverage.Names(wire.Commands()))
	c.Expect("answer", coverage.Names([]clienttable.AnswerKind{
		clienttable.Replied, clienttable.SessionGiven, clienttable.Over,
	}))
	var statuses []string
	for _, status := range []uint32{
		replica.StatusNotAccepted, replica.StatusInvalidSession, replica.StatusApplied,
	} {
		statuses = append(statuses, statusName(status))
	}
	c.Expect("reply", statuses)
	c.Expect("stop", coverage.Names(vsr.StopReasons()))
	// An op stays open only if voters lost what nobody else holds.
	c.Expect("merge", coverage.Names(vsr.Outcomes()), vsr.OutcomeAwaitingRepair.String())
	c.Expect("host", []string{
		"checkpoint", "installed", "refetched", "state_repeated", "file_released",
		"body_moved", "group_hosted_late", "group_removed", hostAbstained, hostStopped,
	}, hostStopped)
	c.Expect("broker", brokerNames)
	c.Expect("season", coverage.Names(seasons))
	c.Expect("forgery", append(coverage.Names(forgedCommands), forgedOverrun))
	c.Expect("batch", batchNames)
	c.Expect("read", kindNames())
	c.Expect("discard", coverage.Names([]wal.Reason{
		wal.TornTail, wal.Rot, wal.StaleRecycled, wal.Orphaned, wal.Misdirected, wal.ForeignIncarnation,
	}))
	var ruined, operations []string
	for _, r := range ruins {
		ruined = append(ruined, r.name)
	}
	for _, chore := range slices.Concat(catalogueChores, partitionChores) {
		operations = append(operations, chore.name)
	}
	for _, kind := range planes.Kinds() {
		operations = append(operations, planesPrefix+string(kind))
	}
	c.Expect("ruin", append(ruined, lostQuorum, lostLogView))
	c.Expect("misuse", misuseNames)
	c.Expect("operation", operations)
	if judged {
		// Apache Iggy's second driver, and what a defect does: the code has neither.
		c.Expect("action", traces.Actions(), traces.ActionPipelineExecute,
			traces.ActionStallTruncate)
	}
	c.Expect("refusal", coverage.Names(vsr.Refusals()), unexpectedRefusals()...)
	for i := range c {
		offer := c[i].Group == "forgery" && c[i].Name == wire.CommandCheckpointChunk.String()
		if seeds < SeldomSeeds && (offer || slices.Contains(seldom, c[i].Name)) {
			c[i].Expected = false
		}
	}
	return c
}

// hostStopped is always 0, because a stall fails the run. Released reports have the field.
const hostStopped = "too_few_trusted"

// hostAbstained counts the blank votes of wiped replicas.
const hostAbstained = "abstained"

// What brokers do.
const (
	brokerPassedOn     = "passed_on" // a request to the primary, or its reply back
	brokerLogin        = "login"
	brokerRouted       = "routed"        // a request of a connection has its answer
	brokerNotCommitted = "not_committed" // it has none at the deadline
	brokerUnknown      = "outcome_unknown"
	brokerEvicted      = "evicted"
	brokerProposed     = "proposed" // an op that drops messages
	brokerAbsent       = "member_absent"
	brokerHandover     = "handover_ended"
	brokerGap          = "number_skipped"
	brokerReturned     = "catalogue_back" // on a new disk
	brokerRelayed      = "relayed"        // a hop of a message between two nodes without a link
	brokerAsleep       = "asleep"         // a tick of a process that passes over a group
	brokerPingRefused  = "ping_refused"   // a node advises a client against itself
	brokerLeft         = "client_left"    // the client's rule ends a wait for a node
)

var brokerNames = []string{
	brokerPassedOn, brokerLogin, brokerRouted, brokerNotCommitted, brokerUnknown, brokerEvicted,
	brokerProposed, brokerAbsent, brokerReturned, brokerAsleep, brokerRelayed,
	brokerHandover, brokerGap, brokerPingRefused, brokerLeft,
}

// kindNames are the kinds of reads at level linearizable.
func kindNames() []string {
	var names []string
	for _, kind := range []lin.Kind{lin.Read, lin.Poll, lin.GetOffset, lin.Lookup, lin.NameOf} {
		names = append(names, string(kind))
	}
	return names
}

// effectNames are what faults came to.
var effectNames = []string{
	"killed", "power_lost", "torn_write", "corrupt_dropped", "overflow", "clogged", "filtered",
	"disk_replaced", "rot_segment", "scattered_prepare", "scattered_state", "scattered_batch",
	"partition_uniform_size", "partition_uniform", "partition_isolate", "partition_one_way",
	"partition_clients",
	diedIn(vsr.StatusNormal), diedIn(vsr.StatusViewChange), diedIn(vsr.StatusRecovering),
}

// unexpectedRefusals are those that need not come: what hosts and the simulated clients do not
// let a core see.
func unexpectedRefusals() []string {
	return coverage.Names([]vsr.Refusal{
		vsr.RefuseCluster, vsr.RefuseGroup, vsr.RefuseSender, vsr.RefuseCommand, vsr.RefuseTooLarge,
		vsr.RefuseOperation, vsr.RefuseTooManyReads, vsr.RefuseBrokenLog, vsr.RefuseTooLong,
	})
}

// Outcome is the run as a swarm sums it up.
func (r *Result) Outcome() seeds.Outcome {
	o := seeds.Outcome{
		Seed: r.Seed, Reproduce: r.Reproduce(), Chosen: r.Features, Undecided: r.Undecided,
		Figures: map[string]int{
			"ticks": r.Ticks, "operations": r.Operations, "committed": r.Committed,
			"requests": r.Requests, "crashes": r.Crashes, "comparisons": r.Comparisons,
			"frames": r.Frames,
		},
		Seen: coverage.Counts{
			"fault": r.Injected, "message": r.Delivered, "answer": r.Answers, "reply": r.Replies,
			"stop": r.Stops, "merge": r.Merges, "refusal": r.Refusals, "host": r.Hosts,
			"batch": r.Batches, "read": r.Reads, "action": r.Actions, "discard": r.Discards,
			"ruin": r.Ruins, "operation": r.Chores, "forgery": r.Forgeries, "misuse": r.Misuses,
			"broker": r.Brokers, "season": {r.Chosen.Season.String(): 1},
		},
	}
	if r.Failure != nil {
		o.Failure = r.Failure.String()
	}
	return o
}
