package nodes

import (
	"encoding/binary"
	"errors"
	"slices"

	"github.com/viewstamp/viewstamp/impl/datadir"
	"github.com/viewstamp/viewstamp/impl/wal"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// Ruins of the write-ahead log: of a disk that has only said that it flushed, and of records of
// another history.

// loseLogView takes all from the log since the log view in the superblock began, without a trace.
func (p *process) loseLogView() bool {
	view := p.s.check.groups[0].durable[p.id].LogView
	all, _ := rawLog(p.disk)
	i := slices.IndexFunc(all, func(b rawBatch) bool { return b.hasState(0, view, false) })
	return view > 0 && i > 0 && p.loseFrom(all[i].at)
}

// loseBatches leaves nothing in a log whose first files have been released.
func (p *process) loseBatches() bool {
	oldest := oldestFile(p.disk)
	return oldest != fileName(1) && p.loseFrom(batchPlace{path: oldest})
}

// loseFrom makes the log as if nothing had been written from a place on.
func (p *process) loseFrom(at batchPlace) bool {
	for _, name := range liveFiles(p.disk) {
		if name > at.path && p.disk.Remove(name) != nil {
			return false
		}
	}
	zeros := make([]byte, len(p.disk.Contents(at.path, false)))
	return p.overwrite(at.path, at.offset, zeros[at.offset:])
}

// overwrite changes a file behind the back of its process.
func (p *process) overwrite(name string, offset int64, content []byte) bool {
	f, err := p.disk.Open(name)
	if err != nil {
		return false
	}
	_, err = f.WriteAt(content, offset)
	return errors.Join(err, f.Sync(), f.Close()) == nil
}

// appendForked lets the log end with a prepare of the next op whose parent is not the head.
func (p *process) appendForked() bool {
	now := p.state(0)
	forked := &wire.Prepare{Header: wire.PrepareHeader{
		Cluster: ClusterID, View: now.LogView, Op: now.Head + 1, Parent: otherHistory,
		Client: wire.ClientID{Lo: 1}, Operation: wire.OperationRegister,
	}}
	forked.Seal()
	return p.appendRecord(wal.Record{Body: wire.Encode(forked), Head: wal.Head{
		Kind: wal.KindPrepare, Op: now.Head + 1, Checksum: forked.Header.Checksum, LogView: now.LogView,
	}})
}

// appendForkedBase lets the log end with the state record of an empty log over another prepare than
// the one that the snapshot covers.
func (p *process) appendForkedBase() bool {
	snapshot, _, ok := p.onlySnapshot(0)
	op := snapshot.Prepare.Op
	body := make([]byte, 32) // op and checksum of the base, and two counts
	binary.LittleEndian.PutUint64(body, uint64(op))
	binary.LittleEndian.PutUint64(body[8:], otherHistory.Lo)
	return ok && p.appendRecord(wal.Record{
		Body: body, Head: wal.Head{Kind: wal.KindState, Op: op, LogView: p.state(0).LogView},
	})
}

// appendRecord writes a record as a boot of its own would.
func (p *process) appendRecord(r wal.Record) bool {
	p.boot++
	options := p.storageOptions()
	config := wal.DefaultConfig(datadir.Log)
	config.Incarnation = wire.Uint128(options.Incarnation)
	config.Kernel, config.FileBytes = options.Kernel, options.Log.FileBytes
	log, _, err := wal.Open(p.disk, config)
	if err != nil {
		return false
	}
	_, err = log.Append(r)
	return errors.Join(err, log.Sync(), log.Close()) == nil
}
