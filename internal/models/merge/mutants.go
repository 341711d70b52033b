package merge

import "github.com/viewstamp/viewstamp/internal/models/scaffold"

// Bug is a deliberate defect: a mutant, which an invariant must catch. The values are
// the names in MergeVote!BugNames.
type Bug string

// switches has a field for each mutant of Merge.tla.
type switches struct {
	// VoteForgetsHollow (R12): a vote leaves out headers without a body. Breaks CommittedKept.
	VoteForgetsHollow bool
	// NackFaulty (R12): a faulty slot is nacked. Breaks CommittedKept.
	NackFaulty bool
	// NackInDoubt (R12): so is an op in doubt. Breaks CommittedKept.
	NackInDoubt bool
	// AdoptedNeverNacks (R12): no adopted op is ever nacked. Breaks QuorumDecides and NoBlock.
	AdoptedNeverNacks bool
	// PresentByOp (R12): bodies are proved and fetched by op alone. Breaks BodyTrue.
	PresentByOp bool
	// PresentTopOnly (R12): only votes of the highest log view prove. Breaks QuorumDecides.
	PresentTopOnly bool
	// LongestIgnoresLogView (R12): the canonical log is the longest of all. Breaks
	// CommittedKept and OneCommit.
	LongestIgnoresLogView bool
	// KeepSuperseded (R12): what a longer, older log holds is appended. Breaks LogMatching.
	KeepSuperseded bool
	// CanonicalOfTrustedOnly (R12): headers are taken from trusted votes only. Breaks
	// CommittedKept.
	CanonicalOfTrustedOnly bool
	// DropBelowCommit (R12): the merged commit protects nothing. Breaks KnownKept.
	DropBelowCommit bool
	// DropWithoutNacks (R12): an open op is dropped at once. Breaks CommittedKept.
	DropWithoutNacks bool
	// NackQuorumMinusOne (R12): one nack too few drops. Breaks CommittedKept.
	NackQuorumMinusOne bool
	// NoLastResort (R12): "replicated": all votes, no body: blocked. Breaks NoBlock.
	NoLastResort bool
	// LastResortWhenPersisted (R12): "persisted": all votes, no body: dropped. Breaks
	// CommittedKept.
	LastResortWhenPersisted bool
	// LastResortIgnoresFaulty (R12): dropped though a quorum knows of its loss. Breaks
	// CommittedKept.
	LastResortIgnoresFaulty bool
	// RedoForgetsFetched (R12): a body fetched after the votes proves nothing. Breaks
	// CommittedKept.
	RedoForgetsFetched bool
	// MergeNotRedone (R12): a parked primary takes no further votes. Breaks NoWait.
	MergeNotRedone bool
	// MergeKeptOverViews (R12): a parked merge outlives its view. Breaks CommittedKept.
	MergeKeptOverViews bool
	// PrepareOKOfAnyView (R12): a commit counts acknowledgements of old views. Breaks
	// NackTrue.
	PrepareOKOfAnyView bool
	// StartBeforeRepair (R13): a new primary starts without the bodies. Breaks PrimaryWhole.
	StartBeforeRepair bool
	// StartWithRottenBody (R13): it does not look again at what it had fetched. Breaks
	// PrimaryWhole.
	StartWithRottenBody bool
	// DisplacedIsStored (R13): a body that gave way to a fetched one still proves. Breaks
	// SlotTrue.
	DisplacedIsStored bool
	// CutRottenTail (R14): a rotten last record is cut as a torn tail. Breaks CommittedKept.
	CutRottenTail bool
	// LogEndsBelowRot (R14): a log ends, in doubt, below a body that rotted. Breaks CommittedKept.
	LogEndsBelowRot bool
	// DetachedIgnored (R14): no log goes on with a detached prepare. Breaks CommittedKept.
	DetachedIgnored bool
	// DetachedOfAnyView (R14): it goes on with one of a superseded view. Breaks LogMatching.
	DetachedOfAnyView bool
	// CanonicalBelowCommit (R14): it ends below what a damaged log has executed. Breaks
	// CommittedKept.
	CanonicalBelowCommit bool
	// UntrustedNacks (R15): an untrusted log nacks. Breaks NackTrue and CommittedKept.
	UntrustedNacks bool
	// UntrustedCounts (R15): its vote makes up a quorum. Breaks CommittedKept.
	UntrustedCounts bool
	// LostIsHollow (R15): a body not found at boot never came. Breaks NackTrue and
	// CommittedKept.
	LostIsHollow bool
	// AdoptionClearsDoubt (R15): what an untrusted log adopts is not in doubt. Breaks
	// NackTrue.
	AdoptionClearsDoubt bool
	// RestartClearsDoubt (R15): doubt is not durable. Breaks NackTrue and CommittedKept.
	RestartClearsDoubt bool
	// DoubtEndsBelowBase (R15): what lay below an earlier base never came. Breaks NackTrue.
	DoubtEndsBelowBase bool
	// HollowOutlivesRestart (R15): an untrusted log says that a body never came. Breaks
	// DoubtWide.
	HollowOutlivesRestart bool
	// AdoptionKeepsDoubt (R15): doubt outlives the adoption of a log. Breaks DoubtEnds.
	AdoptionKeepsDoubt bool
	// DoubtfulNotRepaired (R15): a body in doubt is not asked for. Breaks DoubtEnds.
	DoubtfulNotRepaired bool
	// VoteBeforeQuorum (R16): a vote leaves before a quorum has left its view. Breaks
	// CommittedKept.
	VoteBeforeQuorum bool
	// WipedVotes (R16): a wiped replica votes with its empty log. Breaks CommittedKept.
	WipedVotes bool
	// WipedAnyView (R16): it adopts the log of any view. Breaks CommittedKept.
	WipedAnyView bool
	// WipedIsTrusted (R16): what it adopts is not in doubt. Breaks NackTrue and
	// CommittedKept.
	WipedIsTrusted bool
	// WipedStaysSilent (R16): it never abstains. Breaks ReplacementDecided.
	WipedStaysSilent bool
	// AbstainsEarly (R16): it abstains before a quorum has entered the view. Breaks CommittedKept.
	AbstainsEarly bool
}

// Bugs returns all mutants, in the order of MergeVote!BugNames.
func Bugs() []Bug { return scaffold.BugsOf[switches, Bug]() }
