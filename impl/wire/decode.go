package wire

// Decode decodes one whole frame and validates everything that needs no context (R20): size,
// checksums, command, reserved bytes and ranges, also in nested headers and prepares. The caller
// must check that the cluster, group and replica exist, and that the connection belongs to that
// replica.
//
// The Body of a [Request], [Reply] or [Prepare], also within a [RepairPrepare], and the Data of a
// [CheckpointChunk] alias the frame. Do not change or reuse the frame while the message is in use,
// unless you clone those bytes. No other field refers to the frame. Empty slices are nil.
//
// Errors: always a [*FrameError]; the message is nil then. Decode never panics and never
// writes to the frame.
func Decode(frame []byte) (Message, error) {
	m, refused := decode(frame)
	if refused != nil {
		return nil, refused // A nil *FrameError would make a non-nil error.
	}
	return m, nil
}

func decode(frame []byte) (Message, *FrameError) {
	if refused := checkFrame(frame); refused != nil {
		return nil, refused
	}
	switch commandOf(frame) {
	case CommandRequest:
		return getRequest(frame)
	case CommandPrepare:
		return getPrepare(frame)
	case CommandPrepareOK:
		return getPrepareOK(frame)
	case CommandReply:
		return getReply(frame)
	case CommandCommit:
		return getCommit(frame)
	case CommandStartViewChange:
		return getStartViewChange(frame)
	case CommandDoViewChange:
		return getDoViewChange(frame)
	case CommandStartView:
		return getStartView(frame)
	case CommandRequestStartView:
		return getRequestStartView(frame)
	case CommandRequestPrepares:
		return getRequestPrepares(frame)
	case CommandRepairPrepare:
		return getRepairPrepare(frame)
	case CommandRequestCheckpoint:
		return getRequestCheckpoint(frame)
	case CommandCheckpointChunk:
		return getCheckpointChunk(frame)
	case CommandConfirmView:
		return getConfirmView(frame)
	case CommandConfirmViewOK:
		return getConfirmViewOK(frame)
	case CommandPreVote:
		return getPreVote(frame)
	case CommandHeartbeat:
		return getHeartbeat(frame)
	case CommandRelay:
		return getRelay(frame)
	}
	return nil, refuse(ReasonCommand, "command", commandOf(frame), "a known command")
}

// checkHeaderOnly refuses a frame with a body, a nonzero reserved byte, or a flag above 1.
func checkHeaderOnly(frame []byte, reserved []span, flags ...int) *FrameError {
	if len(frame) != HeaderBytes {
		return refuse(ReasonBody, "size", len(frame), "a header alone")
	}
	for _, offset := range flags {
		if frame[offset] > 1 {
			return refuse(ReasonRange, "flag", frame[offset], "0 or 1")
		}
	}
	return checkReserved(frame, reserved)
}

// checkOp refuses op 0, because ops are numbered from 1.
func checkOp(op Op) *FrameError {
	if op == 0 {
		return refuse(ReasonRange, "op", op, "at least 1")
	}
	return nil
}
