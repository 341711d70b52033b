package wire

import "fmt"

// Before it answers a linearizable read, the primary confirms in a round of messages that its view
// is still current (R19). This file has the request and the answer of that round.

// ConfirmView asks a replica whether it is still in View. The answer counts for the reads that
// arrived at the primary before it asked. A replica that has lost its disk also sends a
// ConfirmView, before it rejoins a view (R16).
type ConfirmView struct {
	Cluster ClusterID
	Group   GroupID
	View    View
	Replica ReplicaID // the replica that asks
	// Incarnation and Round identify the round, so that an answer to a round of an earlier boot
	// confirms no read of this boot (R4). Rounds are numbered from 1 at each boot.
	Incarnation Incarnation
	Round       uint64
}

// ConfirmViewOK says that its sender was in View when it was asked, and repeats the round.
type ConfirmViewOK struct {
	Cluster     ClusterID
	Group       GroupID
	View        View
	Replica     ReplicaID
	Incarnation Incarnation
	Round       uint64
}

const (
	confirmGroup       = 128
	confirmRound       = 136
	confirmIncarnation = 240 // the same offset as in a RequestStartView
)

var confirmReserved = []span{{144, 240}}

func putConfirm(frame []byte, group GroupID, incarnation Incarnation, round uint64) {
	putGroup(frame, confirmGroup, group)
	putU64(frame, confirmRound, round)
	putU128(frame, confirmIncarnation, Uint128(incarnation))
}

// getConfirm reads a request or an answer, which have the same fields.
func getConfirm(frame []byte) (ConfirmView, *FrameError) {
	var m ConfirmView
	if refused := checkHeaderOnly(frame, confirmReserved); refused != nil {
		return m, refused
	}
	m = ConfirmView{
		Cluster:     clusterOf(frame),
		Group:       getGroup(frame, confirmGroup),
		View:        viewOf(frame),
		Replica:     replicaOf(frame),
		Incarnation: Incarnation(getU128(frame, confirmIncarnation)),
		Round:       getU64(frame, confirmRound),
	}
	if m.Round == 0 {
		return m, refuse(ReasonRange, "round", 0, "at least 1")
	}
	if m.Incarnation.IsZero() {
		return m, refuse(ReasonRange, "incarnation", fmt.Sprint(m.Incarnation), "nonzero")
	}
	return m, nil
}

func getConfirmView(frame []byte) (Message, *FrameError) {
	m, refused := getConfirm(frame)
	if refused != nil {
		return nil, refused
	}
	return &m, nil
}

func getConfirmViewOK(frame []byte) (Message, *FrameError) {
	m, refused := getConfirm(frame)
	if refused != nil {
		return nil, refused
	}
	ok := ConfirmViewOK(m)
	return &ok, nil
}
