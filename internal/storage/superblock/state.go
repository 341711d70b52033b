package superblock

import (
	"encoding/binary"
	"fmt"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/util/u128"
)

// StateBytes is the encoded size of a [VsrState].
const StateBytes = 58

// Offsets in an encoded VsrState, as drawn in doc.go.
const (
	offsetReplica            = 16
	offsetReplicaCount       = 17
	offsetView               = 18
	offsetLogView            = 22
	offsetCommitMax          = 26
	offsetCheckpointOp       = 34
	offsetCheckpointChecksum = 42
)

// VsrState is what one replica of one group must not forget.
type VsrState struct {
	// Cluster is the cluster that the replica belongs to.
	Cluster wire.ClusterID
	// Replica is the replica's number. It never changes.
	Replica wire.ReplicaID
	// ReplicaCount is the number of replicas. It is greater than Replica, and never changes either.
	ReplicaCount uint8
	// View is the highest view that the replica has voted for or worked in (R1).
	View wire.View
	// LogView is the last view whose log the replica has adopted. It is at most View (R2).
	LogView wire.View
	// CommitMax is an op that is known to be committed. Later ops may be committed too.
	CommitMax wire.Op
	// Checkpoint is the checkpoint reference: the op of a durable snapshot, and that snapshot's
	// checksum (R17). It is zero if there is no checkpoint.
	Checkpoint wire.PrepareID
}

func (s VsrState) check() error {
	switch {
	case s.LogView > s.View:
		return fmt.Errorf("log view %d, expected at most the view %d", s.LogView, s.View)
	case s.ReplicaCount == 0:
		return fmt.Errorf("replica count 0, expected 1 to 255")
	case uint8(s.Replica) >= s.ReplicaCount:
		return fmt.Errorf("replica %d, expected 0 to %d", s.Replica, s.ReplicaCount-1)
	case (s.Checkpoint.Op == 0) != s.Checkpoint.Checksum.IsZero():
		return fmt.Errorf("checkpoint %s, expected op and checksum, or neither", s.Checkpoint)
	}
	return nil
}

// AppendBinary appends the 58 bytes of the state. The error is always nil.
func (s VsrState) AppendBinary(b []byte) ([]byte, error) { return s.append(b), nil }

func (s VsrState) append(b []byte) []byte {
	b = u128.Append(b, s.Cluster)
	b = append(b, byte(s.Replica), s.ReplicaCount)
	b = binary.LittleEndian.AppendUint32(b, uint32(s.View))
	b = binary.LittleEndian.AppendUint32(b, uint32(s.LogView))
	b = binary.LittleEndian.AppendUint64(b, uint64(s.CommitMax))
	b = binary.LittleEndian.AppendUint64(b, uint64(s.Checkpoint.Op))
	return u128.Append(b, s.Checkpoint.Checksum)
}

// UnmarshalBinary reads the state from exactly 58 bytes.
//
// It fails, and leaves s unchanged, for another length or an invalid state: a log view above the
// view, a replica number that is not below the count, or a checkpoint with only one of op and
// checksum.
func (s *VsrState) UnmarshalBinary(b []byte) error {
	if len(b) != StateBytes {
		return fmt.Errorf("decode state: %d bytes, expected %d", len(b), StateBytes)
	}
	read := VsrState{
		Cluster:      u128.Get[wire.ClusterID](b),
		Replica:      wire.ReplicaID(b[offsetReplica]),
		ReplicaCount: b[offsetReplicaCount],
		View:         wire.View(binary.LittleEndian.Uint32(b[offsetView:])),
		LogView:      wire.View(binary.LittleEndian.Uint32(b[offsetLogView:])),
		CommitMax:    wire.Op(binary.LittleEndian.Uint64(b[offsetCommitMax:])),
		Checkpoint: wire.PrepareID{
			Op:       wire.Op(binary.LittleEndian.Uint64(b[offsetCheckpointOp:])),
			Checksum: u128.Get[wire.Checksum](b[offsetCheckpointChecksum:]),
		},
	}
	if err := read.check(); err != nil {
		return fmt.Errorf("decode state: %w", err)
	}
	*s = read
	return nil
}
