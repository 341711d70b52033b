package vsrtest_test

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// snapshot is a checkpoint of the state machine.
type snapshot struct {
	ID        wire.PrepareID
	Timestamp uint64
	Applied   []string
}

// coreDisk is what the core has asked its host to store.
type coreDisk struct {
	view wire.View
	// record is the newest state record, with the prepares that have extended it.
	record vsr.StateRecord
	// recorded is the number of the record's own headers.
	recorded int
	// begun is the head of the log with which the replica entered its log view.
	begun    wire.Op
	bodies   map[wire.PrepareID]*wire.Prepare
	faulty   []wire.PrepareID
	snapshot snapshot
	fetched  []byte
}

func newCoreDisk() coreDisk { return coreDisk{bodies: map[wire.PrepareID]*wire.Prepare{}} }

// carryOut does the reads and writes of an output, and returns their completions.
func (d *coreDisk) carryOut(out *vsr.Output) (done []vsr.Input) {
	for _, store := range out.StorePrepares {
		h := &store.Prepare.Header
		if d.bodies[h.ID()] = store.Prepare; !store.Fill {
			d.record.Headers = append(d.record.Headers, *h)
		}
		done = append(done, vsr.PrepareStored{ID: h.ID()})
	}
	if r := out.StoreState; r != nil {
		if r.LogView != d.record.LogView {
			d.begun = r.Base.Op + wire.Op(len(r.Headers))
		}
		d.record = *r
		d.record.Headers, d.recorded = slices.Clone(r.Headers), len(r.Headers)
		done = append(done, vsr.StateStored{LogView: r.LogView})
	}
	if s := out.StoreSuperblock; s != nil {
		d.view = s.View
		done = append(done, vsr.SuperblockStored{Superblock: *s})
	}
	for _, read := range out.Reads {
		answer := vsr.PreparesRead{To: read.To}
		for _, id := range read.IDs {
			answer.Prepares = append(answer.Prepares, d.bodies[id])
		}
		done = append(done, answer)
	}
	if out.Release > 0 {
		maps.DeleteFunc(d.bodies, func(id wire.PrepareID, _ *wire.Prepare) bool {
			return id.Op <= out.Release
		})
	}
	return append(done, d.transfer(out)...)
}

// transfer moves a snapshot in one chunk.
func (d *coreDisk) transfer(out *vsr.Output) (done []vsr.Input) {
	for _, read := range out.ReadChunks {
		answer := vsr.ChunkRead{ReadChunk: read}
		if read.Checkpoint == d.snapshot.ID && read.Offset == 0 {
			answer.Data, _ = json.Marshal(d.snapshot) // Numbers and strings always encode.
			answer.Snapshot, answer.Total = d.snapshot.ID.Checksum, uint64(len(answer.Data))
		}
		done = append(done, answer)
	}
	if chunk := out.StoreChunk; chunk != nil {
		d.fetched = chunk.Data
		done = append(done, vsr.ChunkStored{Checkpoint: chunk.Checkpoint, Offset: chunk.Total})
	}
	if out.InstallCheckpoint != nil {
		d.snapshot = snapshot{}
		if err := json.Unmarshal(d.fetched, &d.snapshot); err != nil {
			panic(err)
		}
		done = append(done, vsr.CheckpointInstalled{ID: d.snapshot.ID, Timestamp: d.snapshot.Timestamp})
	}
	return done
}

func (d *coreDisk) damage(kind string, op wire.Op) {
	r := &d.record
	switch kind {
	case "body":
		for id := range d.bodies {
			if id.Op == op {
				delete(d.bodies, id)
				d.faulty = append(d.faulty, id)
			}
		}
	case "tail":
		maps.DeleteFunc(d.bodies, func(id wire.PrepareID, _ *wire.Prepare) bool { return id.Op >= op })
		if op <= max(d.begun, r.Base.Op) { // The log view goes with the log that it began with.
			*r, d.begun = vsr.StateRecord{Base: d.snapshot.ID}, 0
		}
		r.Headers = slices.DeleteFunc(r.Headers, func(h wire.PrepareHeader) bool { return h.Op >= op })
		r.Untrusted, d.recorded = true, min(d.recorded, len(r.Headers))
	case "disk":
		*d = newCoreDisk()
		d.record.Untrusted, d.record.Wiped = true, true
	}
}

func (d *coreDisk) recovered() vsr.Recovered {
	r := &d.record
	found := vsr.Recovered{
		View: d.view, LogView: r.LogView, Base: d.snapshot.ID, Timestamp: d.snapshot.Timestamp,
		LogBase: r.Base, Headers: slices.Clone(r.Headers), Untrusted: r.Untrusted, Wiped: r.Wiped,
		Faulty: d.faulty, Doubtful: r.Doubtful,
	}
	for id, p := range d.bodies {
		found.Stored = append(found.Stored, id)
		if !slices.ContainsFunc(r.Headers, func(h wire.PrepareHeader) bool { return h.ID() == id }) {
			found.Unplaced = append(found.Unplaced, p.Header)
		}
	}
	slices.SortFunc(found.Stored, comparePrepares)
	slices.SortFunc(found.Unplaced, func(a, b wire.PrepareHeader) int {
		return comparePrepares(a.ID(), b.ID())
	})
	return found
}

func comparePrepares(a, b wire.PrepareID) int {
	return cmp.Or(cmp.Compare(a.Op, b.Op), cmp.Compare(a.Checksum.Lo, b.Checksum.Lo))
}
