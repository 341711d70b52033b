package vsr

import (
	"fmt"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/models/scaffold"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// Mutant is one deliberate defect, a member of the spec's BugNames. Without mutants every property
// holds, and each single mutant violates some property. The R numbers name the rules of
// docs/internals/rules.md that a mutant breaks. An op is hollow if a replica has its header but not
// its body. The commit walk is the loop that executes committed ops, and the pipeline is a
// primary's queue of prepared ops. In a merge, a new primary chooses its log from the votes
// (DoViewChange messages). "Breaks" names the violated properties.
type Mutant uint8

const (
	// StallIsPipeline (R6): the commit walk waits at the head of the pipeline, and a stall detector
	// mistakes that for a missing body. It needs [WalkAndPipeline]. Breaks PipelineBacked.
	StallIsPipeline Mutant = iota + 1
	// StallTruncates (R6, R7): a stall detector truncates the log at a hollow op. Breaks Agreement.
	StallTruncates
	// WalkTakesPipeline (R5): the commit walk executes an op that should be executed from the
	// pipeline. It needs [WalkAndPipeline]. Breaks PipelineAhead.
	WalkTakesPipeline
	// HeadersVolatile (R2): log_view is durable, but the headers of that view's log are not. Breaks
	// AckedDurable and Agreement.
	HeadersVolatile
	// AckOverHole (R2, with Config.LazyLogView): a prepare is accepted above a hollow op. Breaks
	// PrepareOKBacked.
	AckOverHole
	// NarrowRepair (R9): repair stops at commit_max, not at the head. Breaks NoStall.
	NarrowRepair
	// VolatileView (R1): view and log_view are not durable. Breaks AckedDurable,
	// Agreement and OneStart.
	VolatileView
	// SendFirst (R1): a replica sends view change messages before its new view is durable. Breaks
	// AckedDurable and Agreement.
	SendFirst
	// NoNonce (R4): a recovering replica adopts a StartView that may have been sent before its
	// restart. Breaks PrepareOKBacked.
	NoNonce
	// StaleBody (R3): bodies are looked up by op, not by checksum. Breaks
	// PrepareOKBacked.
	StaleBody
	// StartHollow (R13): a new primary starts before it holds the bodies. Breaks
	// PipelineBacked.
	StartHollow
	// DVCDropsHollow (R12): a vote forgets adopted headers without a body. Breaks
	// AckedDurable and Agreement.
	DVCDropsHollow
	// SameViewSV (R7): a replica adopts a StartView of a view in which it is already normal. Breaks
	// PrepareOKBacked.
	SameViewSV
	// LongestLog (R12): the merge ignores log_view. Breaks AckedDurable and
	// CommitAgree.
	LongestLog
	// MergeResurrects (R12): the merge extends the winning vote's log with ops that only votes of
	// lower log views have. It breaks no invariant, but the model then no longer refines the abstract
	// specification.
	MergeResurrects
	// JoinIsSilent (R10): a replica that joins a view change sends no StartViewChange of its own.
	// Breaks NoStall and ViewChangeCompletes.
	JoinIsSilent
	// RepairOnlyWhenNormal (R9, R13): a new primary does not repair before its start.
	// Breaks NoStall and ViewChangeCompletes.
	RepairOnlyWhenNormal
	// FillIsDuplicate (R8): a body for an adopted header is discarded as a stale duplicate. Breaks
	// NoStall and Progress.
	FillIsDuplicate
	// PrepareOKOnce (R10): an op that was acknowledged in an old view is not acknowledged again in the
	// new one. Breaks NoStall and Progress.
	PrepareOKOnce
	// CommitNumberNotSent (R10): the primary never sends its commit number. Breaks NoStall
	// and Progress.
	CommitNumberNotSent
	// HalfIsQuorum (R12): both quorums are half of the replicas, rounded up, so two quorums need not
	// intersect. Breaks AckedDurable and Agreement where N is even.
	HalfIsQuorum
	// OneQuorum (R12): the size of the replication quorum decides view changes too. Breaks
	// AckedDurable at N = 4.
	OneQuorum
	// CommitBeforeStore (R23): the primary counts its own copy while it is still writing that copy.
	// Breaks AckedDurable.
	CommitBeforeStore
	// AnswerBeforeStore (R23): the primary's answer to a recovering replica omits ops that the primary
	// has sent and is still writing. Breaks PrepareOKBacked.
	AnswerBeforeStore
	// PrimaryResumes (R23): a restarted primary continues in its view. Breaks OnePrepare.
	PrimaryResumes

	mutantEnd // One past the last.
)

var mutantNames = scaffold.Names[Mutant]{
	StallIsPipeline:   "stall_is_pipeline",
	StallTruncates:    "stall_truncates",
	WalkTakesPipeline: "walk_takes_pipeline",
	HeadersVolatile:   "headers_volatile",
	AckOverHole:       "ack_over_hole",
	NarrowRepair:      "narrow_repair",
	VolatileView:      "volatile_view",
	SendFirst:         "send_first",
	NoNonce:           "no_nonce",
	StaleBody:         "stale_body",
	StartHollow:       "start_hollow",
	DVCDropsHollow:    "dvc_drops_hollow",
	SameViewSV:        "same_view_sv",
	LongestLog:        "longest_log",

	MergeResurrects:      "merge_resurrects",
	JoinIsSilent:         "join_is_silent",
	RepairOnlyWhenNormal: "repair_only_when_normal",
	FillIsDuplicate:      "fill_is_duplicate",
	PrepareOKOnce:        "prepare_ok_once",
	CommitNumberNotSent:  "commit_number_not_sent",
	HalfIsQuorum:         "half_is_quorum",
	OneQuorum:            "one_quorum",
	CommitBeforeStore:    "commit_before_store",
	AnswerBeforeStore:    "answer_before_store",
	PrimaryResumes:       "primary_resumes",
}

// String is the mutant's name in the spec.
func (m Mutant) String() string { return mutantNames.Of(m) }

// ParseMutant reads what [Mutant.String] writes.
func ParseMutant(name string) (Mutant, error) {
	if i := slices.Index(mutantNames, name); i > 0 {
		return Mutant(i), nil
	}
	return 0, fmt.Errorf("mutant %q: expected one of %s", name,
		strings.Join(mutantNames[1:], ", "))
}

// Mutants is a set of mutants. The zero value is the correct protocol.
type Mutants uint32

// MutantSet returns the set of the given mutants.
func MutantSet(members ...Mutant) (set Mutants) {
	for _, m := range members {
		set |= 1 << m
	}
	return set
}

// AllMutants returns the set of every mutant of the spec.
func AllMutants() Mutants {
	return 1<<mutantEnd - 2 // Bit 0 belongs to no mutant.
}

// Has reports whether m is in the set.
func (s Mutants) Has(m Mutant) bool {
	return s>>m&1 != 0
}

// Members returns the mutants of the set in the spec's order.
func (s Mutants) Members() []Mutant {
	return append([]Mutant{}, lists.Filter(mutantNames.All(), s.Has)...)
}

// String lists the names, separated by commas.
func (s Mutants) String() string { return lists.Join(s.Members(), ",", Mutant.String) }
