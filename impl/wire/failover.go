package wire

// This file has PreVote, Heartbeat and Relay, which a cluster uses from feature level 2 on. They
// keep a healthy quorum serving while other nodes or links are broken (R26, R27).

// PreVote asks whether the receiver also wants to leave its view, or answers that the sender does
// (R26). It promises nothing, so neither side writes to disk.
type PreVote struct {
	Cluster ClusterID
	Group   GroupID
	// View is the view that the asking replica wants to leave. A grant repeats it.
	View    View
	Replica ReplicaID
	// Granted marks the answer. There is no negative answer.
	Granted bool
	// Commit is the asking replica's commit number, and 0 in a grant.
	Commit Op
}

// Heartbeat is a node's periodic report to the failure detector of another node (R27). It names no
// group or view.
type Heartbeat struct {
	Cluster ClusterID
	Replica ReplicaID
	// Hears has one bit for each node from which the sender has recently received a message that was
	// not relayed. Links has a bit for each of those nodes that also hear the sender.
	Hears, Links uint8
	// Blames has a bit for each node that the sender's failure detector has repeatedly judged unfit to
	// be a primary.
	Blames uint8
	// Late and Unsteady are unused, and only keep their places in the layout.
	Late, Unsteady uint8
	// Interrupted has a bit for each peer to which the sender's messages are being lost or delayed
	// right now.
	Interrupted uint8
	// Jittery has a bit for each peer whose link with the sender has recently been broken or slow.
	Jittery uint8
	// Leaving reports that the sender is shutting down, and wants to lead no group.
	Leaving bool
	// DiskStalled reports that a write to the sender's disk has not returned in time.
	DiskStalled bool
	// DiskTicks is how many ticks the sender's recent writes and syncs have taken on average.
	DiskTicks uint8
	// DiskShort reports that the sender has little free disk space.
	DiskShort bool
	// Clock is the sender's wall clock, in microseconds since the Unix epoch.
	Clock uint64
	// Echo is the Clock of the last heartbeat that the sender has had from the receiver, plus the time
	// since that heartbeat arrived. The receiver derives the round-trip time from it. It is 0 before
	// the first such heartbeat, and while the sender's own load would distort the measurement.
	Echo uint64
	// Members is the version of the sender's member list. GroupsLeft counts the groups in which the
	// sender has not finished the membership change that this list has begun (R30).
	Members    uint64
	GroupsLeft uint32
	// Halted reports that the sender's replica of some group has halted. It needs feature level 3.
	Halted bool
}

// Relay carries a message between two nodes that have no working link, by way of a third (R27).
type Relay struct {
	Cluster ClusterID
	// Replica is the sender of this frame: Origin on the first hop, and the third node on the second.
	Replica    ReplicaID
	Origin, To ReplicaID
	// Message is of the same cluster, and is not itself a Relay.
	Message Message
	// Directory identifies the data directory of Origin, or is 0 if that has no identity (R29).
	Directory uint64
}

// Fits reports whether the relay's frame is within [MaxFrameBytes]. [Encode] panics if it is not.
func (m *Relay) Fits() bool { return HeaderBytes+bodyBytes(m) <= MaxFrameBytes }

const (
	preVoteGroup   = 128
	preVoteGranted = 136
	preVoteCommit  = 144

	heartbeatHears       = 128
	heartbeatLinks       = 129
	heartbeatLeaving     = 130
	heartbeatStalled     = 131
	heartbeatShort       = 132
	heartbeatDiskTicks   = 133
	heartbeatBlames      = 134
	heartbeatLate        = 135
	heartbeatClock       = 136
	heartbeatMembers     = 144
	heartbeatLeft        = 152
	heartbeatUnsteady    = 156
	heartbeatInterrupted = 157
	heartbeatJittery     = 158
	heartbeatHalted      = 159
	heartbeatEcho        = 160

	relayOrigin    = 128
	relayTo        = 129
	relayDirectory = 136
)

var (
	preVoteReserved   = []span{{137, 144}, {152, 256}}
	heartbeatReserved = []span{{offsetView, offsetView + 4}, {168, 256}}
	relayReserved     = []span{{offsetView, offsetView + 4}, {130, 136}, {144, 256}}
)

func putPreVote(frame []byte, m *PreVote) {
	putGroup(frame, preVoteGroup, m.Group)
	putFlag(frame, preVoteGranted, m.Granted)
	putOp(frame, preVoteCommit, m.Commit)
}

func getPreVote(frame []byte) (Message, *FrameError) {
	refused := checkHeaderOnly(frame, preVoteReserved, preVoteGranted)
	if refused != nil {
		return nil, refused
	}
	return &PreVote{
		Cluster: clusterOf(frame), Group: getGroup(frame, preVoteGroup), View: viewOf(frame),
		Replica: replicaOf(frame), Granted: frame[preVoteGranted] == 1,
		Commit: getOp(frame, preVoteCommit),
	}, nil
}

func putHeartbeat(frame []byte, m *Heartbeat) {
	frame[heartbeatHears], frame[heartbeatLinks] = m.Hears, m.Links
	putFlag(frame, heartbeatLeaving, m.Leaving)
	putFlag(frame, heartbeatStalled, m.DiskStalled)
	putFlag(frame, heartbeatShort, m.DiskShort)
	putFlag(frame, heartbeatHalted, m.Halted)
	frame[heartbeatDiskTicks], frame[heartbeatBlames] = m.DiskTicks, m.Blames
	frame[heartbeatLate], frame[heartbeatUnsteady] = m.Late, m.Unsteady
	frame[heartbeatInterrupted], frame[heartbeatJittery] = m.Interrupted, m.Jittery
	putU64(frame, heartbeatClock, m.Clock)
	putU64(frame, heartbeatEcho, m.Echo)
	putU64(frame, heartbeatMembers, m.Members)
	putU32(frame, heartbeatLeft, m.GroupsLeft)
}

func getHeartbeat(frame []byte) (Message, *FrameError) {
	refused := checkHeaderOnly(frame, heartbeatReserved, heartbeatLeaving, heartbeatStalled,
		heartbeatShort, heartbeatHalted)
	if refused != nil {
		return nil, refused
	}
	return &Heartbeat{
		Cluster: clusterOf(frame), Replica: replicaOf(frame),
		Hears: frame[heartbeatHears], Links: frame[heartbeatLinks],
		Leaving: frame[heartbeatLeaving] == 1, DiskStalled: frame[heartbeatStalled] == 1,
		DiskShort: frame[heartbeatShort] == 1, Clock: getU64(frame, heartbeatClock),
		DiskTicks: frame[heartbeatDiskTicks], Blames: frame[heartbeatBlames],
		Late: frame[heartbeatLate], Unsteady: frame[heartbeatUnsteady],
		Interrupted: frame[heartbeatInterrupted], Jittery: frame[heartbeatJittery],
		Echo:    getU64(frame, heartbeatEcho),
		Members: getU64(frame, heartbeatMembers), GroupsLeft: getU32(frame, heartbeatLeft),
		Halted: frame[heartbeatHalted] == 1,
	}, nil
}

func putRelay(frame []byte, m *Relay) {
	frame[relayOrigin], frame[relayTo] = uint8(m.Origin), uint8(m.To)
	putU64(frame, relayDirectory, m.Directory)
	// The body is the frame of the carried message, and putFrame needs a zeroed header.
	clear(frame[HeaderBytes : 2*HeaderBytes])
	putFrame(frame[HeaderBytes:], m.Message)
}

func getRelay(frame []byte) (Message, *FrameError) {
	if refused := checkReserved(frame, relayReserved); refused != nil {
		return nil, refused
	}
	m := &Relay{
		Cluster: clusterOf(frame), Replica: replicaOf(frame),
		Origin: ReplicaID(frame[relayOrigin]), To: ReplicaID(frame[relayTo]),
		Directory: getU64(frame, relayDirectory),
	}
	inner := frame[HeaderBytes:]
	if len(inner) >= HeaderBytes && commandOf(inner) == CommandRelay {
		return nil, refuse(ReasonNested, "message.command", CommandRelay, "any other command")
	}
	var refused *FrameError
	m.Message, refused = decode(inner)
	if refused != nil {
		refused.Field = "message." + refused.Field
		return nil, refused
	}
	if m.Message.ClusterID() != m.Cluster {
		return nil, refuse(ReasonNested, "message.cluster", m.Message.ClusterID(), "that of the relay")
	}
	return m, nil
}
