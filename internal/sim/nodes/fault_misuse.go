package nodes

import (
	"bytes"
	"errors"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/metadata"
	"github.com/viewstamp/viewstamp/internal/runtime/clienttable"
	"github.com/viewstamp/viewstamp/internal/storage"
	"github.com/viewstamp/viewstamp/internal/storage/superblock"
	"github.com/viewstamp/viewstamp/internal/util/u128"
)

// Each layer has guards against mistakes of the layer above. No fault of a disk or a link makes a
// correct host reach them, so they would never be tested. The simulator therefore acts as a faulty
// caller, on the state that a run has produced.

// The events that Result.Misuses counts.
const (
	misuseStaleUpdate = "stale_update"
	misuseFlippedBit  = "flipped_before_seal"
	misuseRelease     = "hasty_release"
	misuseFailedFlush = "use_after_failed_flush"
	misuseFlood       = "flood_of_copies"
)

var misuseNames = []string{
	misuseStaleUpdate, misuseFlippedBit, misuseRelease, misuseFailedFlush, misuseFlood,
}

// checkStaleUpdate repeats an old update of the superblock, which must be refused. The rest of the
// run then shows that it has changed nothing (R1, R2, R17).
func (p *process) checkStaleUpdate(stale superblock.GroupState) {
	if stale.ReplicaCount == 0 || p.s.options.Calm {
		return // There was no earlier update, or the run has no faults.
	}
	p.s.result.Misuses[misuseStaleUpdate]++
	var back *superblock.RegressionError
	// A full disk may stop the write earlier, as it completes an update that has failed.
	err := p.storage.Identify(stale)
	if !errors.As(err, &back) && !errors.Is(err, storage.ErrFull) {
		p.s.fail(FailMonotone, "process %d, group %d: its superblock does not refuse to go back to "+
			"view %d, log view %d, checkpoint %d: %v", p.ID, stale.Group, stale.View, stale.LogView,
			stale.Checkpoint.Op, err)
	}
}

// checkRefusedRestore restores the metadata from a valid client table and an invalid state. That
// must change neither, or the replica would go on with parts of two checkpoints (R17).
func (p *process) checkRefusedRestore() {
	sessions := p.sessions(metadataGroup)
	if _, ok := sessions.Machine().(*metadataMachine); !ok {
		return
	}
	before := sessions.Checksum()
	empty := clienttable.New(sessions.Table().Config()).AppendSnapshot(nil)
	if sessions.RestoreParts([]byte("no snapshot"), empty) == nil || sessions.Checksum() != before {
		p.s.fail(FailState, "process %d: an invalid snapshot has changed its metadata", p.ID)
	}
}

// flippedBits is how many bits of the metadata's snapshot are tried after a run has passed. Each
// costs a restore.
const flippedBits = 16

// flipSnapshotBits flips a bit in the metadata's snapshot before its checksum is computed, as
// faulty memory could. A state machine must refuse such a snapshot, or encode exactly the same
// bytes again. Otherwise its next checkpoint would differ from that of the replica which sent it
// (R17, R21).
func (p *process) flipSnapshotBits() {
	const sealBytes = 16
	own, ok := p.sessions(metadataGroup).Machine().(*metadataMachine)
	if !ok {
		return
	}
	snapshot, chance := own.AppendSnapshot(nil), p.s.random.space
	for range flippedBits {
		flipped := bytes.Clone(snapshot[:len(snapshot)-sealBytes])
		at := chance.IntN(len(flipped))
		flipped[at] ^= 1 << chance.IntN(8)
		flipped = u128.Append(flipped, wire.ChecksumOf(flipped))
		p.s.result.Misuses[misuseFlippedBit]++
		m := metadata.New(metadata.DefaultLimits())
		if m.Restore(flipped) == nil && !bytes.Equal(m.AppendSnapshot(nil), flipped) {
			p.s.fail(FailState, "process %d: accepted a metadata snapshot with a flipped bit in "+
				"byte %d, and encodes it differently", p.ID, at)
		}
	}
}
