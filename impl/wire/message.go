package wire

// Message is one frame, decoded. The concrete types are pointers, one for each [Command]:
// [*Request], [*Prepare], [*PrepareOK], [*Reply], [*Commit], [*StartViewChange], [*DoViewChange],
// [*StartView], [*RequestStartView], [*RequestPrepares], [*RepairPrepare], [*ConfirmView],
// [*ConfirmViewOK], [*PreVote], [*Heartbeat], [*Relay], [*RequestCheckpoint] and
// [*CheckpointChunk].
//
// A message is immutable once it is sent or received: several receivers may share it.
//
//sumtype:decl
type Message interface {
	// Command says which type this is.
	Command() Command
	// From is the replica that the header names. That is the sender, except in a [*Prepare], where it
	// is the primary that prepared the op. A request returns [NoReplica].
	From() ReplicaID
	// ClusterID is the cluster that the message is meant for; zero in requests of Apache Iggy's
	// clients.
	ClusterID() ClusterID
	// GroupID is the group that the message is meant for.
	GroupID() GroupID
	// InView is the view that the header names. For a [*Prepare] it is the view in which the op was
	// prepared. For a request it is 0.
	InView() View

	// sealed keeps other packages from implementing Message.
	sealed()
}

// Request asks the cluster to run an operation. In the frames of Apache Iggy's clients both
// checksums are zero. The frames that [Encode] makes have checksums.
type Request struct {
	Cluster ClusterID
	Group   GroupID
	Client  ClientID      // never zero
	Session SessionNumber // zero in a Register
	Number  RequestNumber // zero only in Register and NonReplicated
	// RequestChecksum distinguishes a retry from a different request with the same number. Zero
	// disables that check.
	RequestChecksum Checksum
	Timestamp       uint64 // the primary's host overwrites it with its own clock
	Operation       Operation
	UserID          uint32
	Code            uint32 // what a NonReplicated request asks; else zero
	Body            []byte

	// hashed is the body that [Request.HashBody] has hashed, and hash its checksum.
	hashed []byte
	hash   Checksum
}

// HashBody sets RequestChecksum to the body's checksum, and keeps it for [Prepare.SealWith].
func (m *Request) HashBody() {
	m.hashed, m.hash = m.Body, ChecksumOf(m.Body)
	m.RequestChecksum = m.hash
}

// KeepHash saves the body's checksum from the frame that the request was decoded from, so that
// [Prepare.SealWith] and [Encode] need not hash the body again. [Decode] must have verified the
// frame.
func (m *Request) KeepHash(frame []byte) {
	m.hashed, m.hash = m.Body, Checksum(getU128(frame, offsetChecksumBody))
}

// bodyChecksum hashes the body unless HashBody or KeepHash has saved the checksum of this same
// body.
func (m *Request) bodyChecksum() Checksum {
	if n := len(m.Body); n > 0 && n == len(m.hashed) && &m.hashed[0] == &m.Body[0] &&
		!m.hash.IsZero() {
		return m.hash
	}
	return ChecksumOf(m.Body)
}

// Reply tells a client the outcome of its request.
type Reply struct {
	Cluster ClusterID
	Group   GroupID
	View    View
	Replica ReplicaID
	Client  ClientID
	// Op is the request's position in the log, or zero if it never entered the log.
	Op        Op
	Commit    Op
	Timestamp uint64 // the prepare's
	Number    RequestNumber
	Operation Operation
	// Status is zero if the request was executed, whatever the state machine answered. Otherwise it
	// says why the reply has no result, and Op is zero and Body is empty. Such a status does not
	// always mean that the request had no effect: an earlier copy may have been executed.
	Status          uint32
	RequestChecksum Checksum
	Body            []byte
}

// PrepareOK is a backup's acknowledgement in View. It promises that the prepare (Op,
// PrepareChecksum) is stored as durably as the group's policy requires (R3).
type PrepareOK struct {
	Cluster         ClusterID
	Group           GroupID
	View            View
	Replica         ReplicaID
	Op              Op
	PrepareChecksum Checksum
	Parent          Checksum
	// Commit is the highest op that the sender knows to be committed. It does not raise the primary's
	// commit number; a backup sends a [Commit] for that (R11).
	Commit Op
	// Backlog counts the committed ops that the sender has not executed. The protocol ignores it. It
	// needs feature level 3, and is 0 below that level.
	Backlog uint32
}

// Commit says that all ops up to its field Commit are committed. It is the primary's heartbeat. A
// backup sends it to the primary in place of acknowledgements for ops that it has discarded.
type Commit struct {
	Cluster ClusterID
	Group   GroupID
	View    View
	Replica ReplicaID
	Commit  Op
	Kind    CommitKind
}

// CommitKind distinguishes the primary's ordinary heartbeat from the messages that let an idle
// group stop its heartbeats (R24).
type CommitKind uint8

// The kinds. CommitAlive and CommitLeaving are a node's heartbeat in a cluster at feature level 1,
// the oldest version of the protocol. They name group 0 and no view. Level 2 uses [Heartbeat]
// instead.
const (
	CommitPlain   CommitKind = iota
	CommitIdle               // a backup asks whether it may sleep, or its primary grants that
	CommitAlive              // the node is running
	CommitLeaving            // the node is shutting down, and wants to lead no group
)

// StartViewChange asks for a change to View, because the sender does not hear from the primary of
// an older view. Paper: section 4.2, step 1.
type StartViewChange struct {
	Cluster ClusterID
	Group   GroupID
	View    View
	Replica ReplicaID
	// Incarnation identifies the sender's boot. It and the fields below are zero unless the sender
	// seals a view before it votes, as it does from feature level 5 on (R38). To seal a view is to
	// confirm that all members of a view-change quorum have been in it at the same time.
	Incarnation Incarnation
	// Round, if it is not 0, makes the message a question or an answer. The question asks whether the
	// receiver is still in View, and Round numbers it.
	Round uint64
	// Asker is zero in a question. An answer repeats the question's Round, and has the question's
	// Incarnation here.
	Asker Incarnation
	// Sealed is set if a view-change quorum has been in View at the same time.
	Sealed bool
}

// DoViewChange is the sender's vote in the change to View. It reports the sender's log to the new
// primary. Paper: section 4.2, step 2; merge in R12.
type DoViewChange struct {
	Cluster ClusterID
	Group   GroupID
	View    View
	Replica ReplicaID
	// LogView is the view in which the sender last adopted its log; at most View.
	LogView View
	// Commit is at least Base.Op, and at most the head, the op of the last header.
	Commit Op
	// Base identifies the op just below Headers. All ops up to it are committed. It is zero if Headers
	// begins at op 1.
	Base PrepareID
	// Headers are the log's headers above Base, in consecutive ascending order. If there are none, the
	// head is Base.Op.
	Headers []PrepareHeader
	// Present, Nack and Faulty each have one bit for each header. Present[i] means that the sender
	// holds the body of Headers[i]. Nack[i] means that the sender has never acknowledged that op, so
	// no commit can have counted on the sender. Faulty[i] means that the sender held the body and has
	// lost it. At most one of the three is set. If none is, the sender may have acknowledged the op
	// (R12).
	Present, Nack, Faulty Bits
	// Untrusted is set if the log may lack ops that the sender acknowledged (R15). The absence of an
	// op then proves nothing, and the vote counts towards a quorum only if all replicas vote.
	Untrusted bool
	// Detached are the headers of prepares that the sender stores with their bodies, but that are not
	// in its log because a corrupt record on its disk has cut the log short (R14). They are sorted by
	// op. A trusted log has none.
	Detached []PrepareHeader
}

// StartView carries the log of View. In a broadcast, Incarnation is zero. In the answer to a
// [RequestStartView], it repeats the incarnation of the request. Paper: section 4.2, step 4; R11.
type StartView struct {
	Cluster ClusterID
	Group   GroupID
	View    View
	Replica ReplicaID
	// Commit is at least Base.Op, and at most the head, the op of the last header.
	Commit      Op
	Incarnation Incarnation
	// Base identifies the op just below Headers. All ops up to it are committed. It is zero if Headers
	// begins at op 1.
	Base PrepareID
	// Headers are the log's headers above Base, in consecutive ascending order. If there are none, the
	// head is Base.Op.
	Headers []PrepareHeader
}

// RequestStartView asks the primary for the log of the current view. It makes no promise, so the
// sender need not have stored its view (R1).
type RequestStartView struct {
	Cluster     ClusterID
	Group       GroupID
	View        View
	Replica     ReplicaID
	Incarnation Incarnation
	// Head is the highest op of the sender's log if the sender is already in the view and only lacks
	// later ops. It then wants the primary's current log (R7). Otherwise Head is zero.
	Head Op
}

// RequestPrepares asks a peer for the prepares of the ops FromOp to ToOp, both included.
type RequestPrepares struct {
	Cluster ClusterID
	Group   GroupID
	View    View
	Replica ReplicaID
	// 1 <= FromOp <= ToOp.
	FromOp, ToOp Op
	// Wanted[i] is the checksum of the prepare wanted at FromOp+i, or [AnyPrepare], or
	// [NoPrepare]. There is one for each op of the range.
	Wanted []Checksum
}

// AnyPrepare in RequestPrepares.Wanted asks for whichever prepare the peer's log holds at the op.
var AnyPrepare = Checksum{}

// NoPrepare in RequestPrepares.Wanted skips the op, because the sender already has its body. No
// prepare has this checksum.
var NoPrepare = Checksum{Lo: ^uint64(0), Hi: ^uint64(0)}

// RepairPrepare answers [RequestPrepares] with an exact copy of one stored prepare, including its
// original view, primary and checksum.
type RepairPrepare struct {
	Cluster ClusterID
	Group   GroupID
	View    View
	Replica ReplicaID
	// Prepare has the same Cluster and Group.
	Prepare Prepare
}

// RequestCheckpoint asks a peer for the bytes of a checkpoint from Offset on (R21).
type RequestCheckpoint struct {
	Cluster ClusterID
	Group   GroupID
	View    View
	Replica ReplicaID
	// Checkpoint is the identity of the last op that the checkpoint covers; at least op 1.
	Checkpoint PrepareID
	Offset     uint64
	// Segment, if not 0, asks instead for bytes of one segment, a file of a partition's messages, in
	// order to repair it. The value is 1 plus the offset of the segment's first message. Checkpoint is
	// ignored then.
	Segment uint64
}

// CheckpointChunk answers [RequestCheckpoint] with bytes of the checkpoint. A chunk without data is
// an offer: it names the sender's current checkpoint. A replica sends an offer when it is asked for
// a checkpoint that it has replaced, or for prepares that it has discarded because its checkpoint
// covers them.
type CheckpointChunk struct {
	Cluster ClusterID
	Group   GroupID
	View    View
	Replica ReplicaID
	// Checkpoint is the identity of the last op that the checkpoint covers; at least op 1.
	Checkpoint PrepareID
	// Snapshot is the checksum of the whole checkpoint, and Total is its size in bytes. Both are zero
	// in an offer.
	Snapshot Checksum
	Total    uint64
	// Data holds the bytes from Offset on, and does not extend beyond Total. It is empty only in an
	// offer.
	Offset uint64
	Data   []byte
	// Segment repeats the Segment of the request. If it is not 0, Total is not the file's size, but
	// Offset plus the length of Data.
	Segment uint64
}

// IsOffer reports whether the message only says which checkpoint its sender has.
func (m *CheckpointChunk) IsOffer() bool { return m.Total == 0 }
