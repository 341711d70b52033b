package nodes

import (
	"encoding/binary"
	"slices"

	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/sim/nodes/walread"
	"github.com/viewstamp/viewstamp/internal/sim/testbed"
	"github.com/viewstamp/viewstamp/internal/storage/datadir"
	"github.com/viewstamp/viewstamp/internal/storage/memdisk"
	"github.com/viewstamp/viewstamp/internal/storage/wal"
	"github.com/viewstamp/viewstamp/internal/storage/witness"
)

// These kinds of final damage strike the WAL. They imitate a disk that lied about its syncs, and
// records from another history.

// loseLogView erases the WAL without a trace, from the first state record of the superblock's log
// view on. Half of the time it also removes the witness, which would otherwise show the loss.
func (p *process) loseLogView() bool {
	view := p.s.check.groups[0].durable[p.ID].LogView
	all, _ := walread.Log(p.Disk)
	i := slices.IndexFunc(all, func(b walread.Batch) bool { return b.HasState(0, view) })
	if view == 0 || i <= 0 || !p.loseFrom(all[i].At) {
		return false
	}
	if p.s.random.timing.Chance(1, 2) {
		_ = p.Disk.Remove(witness.Path) // A fault may have removed it already.
	}
	return true
}

// corruptLastState ends the WAL with a corrupt state record. The witness does not know that batch,
// as after a power loss, so the WAL alone must notice the damage and keep the evidence (R15).
func (p *process) corruptLastState() bool {
	if !p.appendState(wire.PrepareID{}) {
		return false
	}
	all, _ := walread.Log(p.Disk)
	last := &all[len(all)-1]
	p.flipBit(last.At.Path, last.Records[0].Offset)
	p.interruptRecoveries()
	return true
}

// interruptRecoveries opens the WAL again and again, and kills the process before its first write,
// then before its second, and so on.
func (p *process) interruptRecoveries() {
	const writesMax = 4
	for allowed := range writesMax {
		writes := 0
		p.Disk.Inject(func(o memdisk.Operation) *memdisk.Fault {
			if o.Kind == memdisk.OperationWrite {
				writes++
			}
			if writes > allowed {
				return &memdisk.Fault{Err: testbed.ErrInjected}
			}
			return nil
		})
		_, _, _ = p.openLog() // The boot after the damage is checked, and not these.
		p.Disk.Inject(nil)
		p.Disk.Kill()
	}
}

// appendWipedMark appends the record with which release 42e5bda marked a new disk. Corruption of
// later records can expose it. The replica has since entered a view, so it must not count as wiped.
func (p *process) appendWipedMark() bool {
	const emptyStateBytes = 32
	mark := wal.Record{
		Head: wal.Head{Kind: wal.KindState, InDoubt: true}, Body: make([]byte, emptyStateBytes),
	}
	return p.s.check.groups[0].durable[p.ID].View > 0 && p.appendRecord(mark)
}

// loseBatches erases all batches of a WAL that has released its first files. The WAL must notice
// that by itself, because an older directory has no witness. Half of the time it is therefore
// opened once without one.
func (p *process) loseBatches() bool {
	oldest := walread.OldestFile(p.Disk)
	if oldest == walread.FileName(1) || !p.loseFrom(walread.Place{Path: oldest}) {
		return false
	}
	if p.s.random.timing.Chance(1, 2) {
		if _, report, err := p.openLog(); err == nil && !report.Damaged {
			p.s.fail(FailBoot, "process %d: its WAL has lost all batches, and reports no damage", p.ID)
		}
	}
	return true
}

// loseFrom erases the WAL from a place on, as if nothing had been written there.
func (p *process) loseFrom(at walread.Place) bool {
	for _, name := range walread.LiveFiles(p.Disk) {
		if name > at.Path && p.Disk.Remove(name) != nil {
			return false
		}
	}
	zeros := make([]byte, len(p.Disk.Contents(at.Path, false)))
	return p.overwrite(at.Path, at.Offset, zeros[at.Offset:])
}

// overwrite writes and syncs bytes of a file, bypassing the process. It reports success.
func (p *process) overwrite(name string, offset int64, content []byte) bool {
	f, err := p.Disk.Open(name)
	if err != nil {
		return false
	}
	_, err = f.WriteAt(content, offset)
	return multierr.Combine(err, f.Sync(), f.Close()) == nil
}

// forked returns a prepare of the first group whose parent belongs to another history.
func (p *process) forked(op wire.Op) *wire.Prepare {
	forked := &wire.Prepare{Header: wire.PrepareHeader{
		Cluster: ClusterID, View: p.state(0).LogView, Op: op, Parent: otherHistory,
		Client: wire.ClientID{Lo: 1}, Operation: wire.OperationRegister,
	}}
	forked.Seal()
	return forked
}

// appendForked appends a prepare for the next op whose parent is not the log's head.
func (p *process) appendForked() bool {
	forked := p.forked(p.state(0).Head + 1)
	h := &forked.Header
	return p.appendRecord(wal.Record{Body: wire.Encode(forked), Head: wal.Head{
		Kind: wal.KindPrepare, Op: h.Op, Checksum: h.Checksum, LogView: h.View,
	}})
}

// appendForkedBase appends the state record of an empty log, whose base has the snapshot's op but
// another checksum.
func (p *process) appendForkedBase() bool {
	snapshot, _, ok := p.onlySnapshot(0)
	return ok && p.appendState(wire.PrepareID{Op: snapshot.Prepare.Op, Checksum: otherHistory})
}

// appendGap appends a state record that lacks the op directly after its base.
func (p *process) appendGap() bool {
	snapshot, _, ok := p.onlySnapshot(0)
	return ok && p.appendState(snapshot.Prepare, p.forked(snapshot.Prepare.Op+2).Header)
}

// appendState writes a state record of the first group, by the format that package replica
// documents.
func (p *process) appendState(base wire.PrepareID, headers ...wire.PrepareHeader) bool {
	var body []byte
	for _, word := range []uint64{
		uint64(base.Op), base.Checksum.Lo, base.Checksum.Hi, uint64(len(headers)),
	} {
		body = binary.LittleEndian.AppendUint64(body, word)
	}
	head := wal.Head{Kind: wal.KindState, Op: base.Op, LogView: p.state(0).LogView}
	for i := range headers {
		body, head.Op = wire.AppendPrepareHeader(body, &headers[i]), headers[i].Op
	}
	return p.appendRecord(wal.Record{Body: body, Head: head})
}

// openLog opens the WAL as a new boot would, but without hosts and with a server's limits.
func (p *process) openLog() (*wal.Log, wal.Report, error) {
	return p.openLogOf(wal.DefaultConfig(datadir.Log).RecordsMax)
}

// openLogOf is openLog with a limit for the records in the index.
func (p *process) openLogOf(records int) (*wal.Log, wal.Report, error) {
	p.Boot++
	options := p.storageOptions()
	config := wal.DefaultConfig(datadir.Log)
	config.Incarnation = wire.Uint128(options.Incarnation)
	config.Kernel, config.FileBytes = options.Kernel, options.Log.FileBytes
	config.RecordsMax, config.BeginningPath = records, witness.BeginningPath
	return wal.Open(p.Disk, config)
}

// appendRecord opens the WAL, and appends and syncs one record. It reports success.
func (p *process) appendRecord(r wal.Record) bool {
	log, _, err := p.openLog()
	if err != nil {
		return false
	}
	_, err = log.Append(r)
	return multierr.Combine(err, log.Sync(), log.Close()) == nil
}
