package coredrive

import (
	"fmt"
	"slices"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/runtime/record"
	"github.com/viewstamp/viewstamp/internal/runtime/replica"
	"github.com/viewstamp/viewstamp/internal/sim/nodes/walread"
	"github.com/viewstamp/viewstamp/internal/storage/datadir"
	"github.com/viewstamp/viewstamp/internal/storage/memdisk"
	"github.com/viewstamp/viewstamp/internal/storage/wal"
	"github.com/viewstamp/viewstamp/model/core"
	"github.com/viewstamp/viewstamp/traces"
)

// This file carries out a [Crash] on a node's disk. It tells the validator exactly which prepares
// each fault can have destroyed, so a boot that loses any other is rejected.

// restart crashes the node, unless it is down, and boots it.
func (n *node) restart(crash *Crash) {
	if n.host != nil {
		n.land(crash)
		if crash.Power != KeepsPower {
			n.losePower(crash)
		}
		if crash.corruptsWAL() {
			n.corruptWAL(crash)
		}
		if crash.LostSnapshot {
			n.corruptSnapshots()
		}
		n.kill()
	} else if crash.damages() || crash.Power != KeepsPower {
		n.miss("has an empty disk")
	}
	n.boot(false)
}

// miss notes that a fault of the current step finds nothing to strike at this node.
func (n *node) miss(why string) { n.missed = fmt.Sprintf("r%d %s", n.id, why) }

// bootCopy boots a copy of the disk, as if the process were killed now. The run goes on without it.
func (n *node) bootCopy() {
	if n.failure != "" {
		return
	}
	c := &cluster{run: n.run, members: n.members, judge: n.judge.Clone()}
	twin := &node{cluster: c, id: n.id, disk: n.disk.Clone(0), boots: n.boots, kernel: n.kernel}
	defer twin.discard()
	if twin.boot(false); c.failure != "" {
		n.fail("if r%d is killed after this step, %s", n.id, c.failure)
	}
}

// land lets the writes in flight reach the disk. The host gets only those completions without which
// it would not begin the next write.
func (n *node) land(crash *Crash) {
	pending := n.model().Pending
	isPending := func() bool { return n.model().Pending == pending }
	switch crash.Landed {
	case LandsNothing:
	case LandsAppends:
		n.work(replica.WALQueue)
	case LandsWAL:
		n.workOff(replica.WALQueue)
	case LandsSuperblock:
		for n.workOff(replica.WALQueue); isPending() && !n.storage.Ready(replica.StateQueue) &&
			n.complete(); {
			n.workOff(replica.WALQueue)
		}
		n.workOff(replica.StateQueue)
	}
	if crash.Marker {
		for range replica.RestTicks {
			n.storage.Tick()
		}
		n.workOff(replica.WALQueue)
	}
}

// strike tells the validator of a fault, and of the prepares that it can have destroyed.
func (n *node) strike(fault string, prepares []string) {
	if fault != traces.FaultCache || n.run.Replicated {
		n.victims |= core.Only(n.id)
	}
	e := record.Fault(n.id, fault)
	e.Choices = &traces.Choices{Faulty: prepares}
	n.validate(e)
}

// batches reads the node's WAL.
func (n *node) batches() []walread.Batch {
	batches, _ := walread.Log(n.disk)
	return batches
}

// preparesOf returns the checksums of the prepares in some batches, as a trace writes them.
func preparesOf(batches []walread.Batch) (checksums []string) {
	for _, b := range batches {
		for _, x := range b.Records {
			if x.Kind == wal.KindPrepare {
				checksums = append(checksums, wire.Uint128(x.Identity).String())
			}
		}
	}
	return checksums
}

func (n *node) isRecordOf(x *walread.Record, name Name) bool {
	return x.Kind == wal.KindPrepare && x.Bytes > 0 && x.Identity == n.checksums[name]
}

// losePower loses the page cache, and with it the sectors that the crash names.
func (n *node) losePower(crash *Crash) {
	batches := n.batches()
	first := slices.IndexFunc(batches, func(b walread.Batch) bool {
		_, isSynced := walread.ReadBatch(b.At.Path, n.disk.Contents(b.At.Path, true), b.At.Offset)
		return !isSynced && slices.ContainsFunc(b.Records, func(x walread.Record) bool {
			return n.isRecordOf(&x, crash.Torn)
		})
	})
	var exposed []string
	survives := memdisk.Everything
	// A prepare that is synced already survives, and that may be what the run shows.
	torn := wire.Uint128(n.checksums[crash.Torn]).String()
	if crash.Power != TearsNothing && !slices.Contains(preparesOf(batches), torn) {
		n.miss("has no record of op " + crash.Torn.String())
	}
	if first >= 0 && crash.Power != TearsNothing {
		earlier, at := preparesOf(batches[:first]), batches[first].At
		exposed = slices.DeleteFunc(preparesOf(batches[first:]), func(checksum string) bool {
			return slices.Contains(earlier, checksum)
		})
		survives = func(u memdisk.Unsynced) bool {
			offset := u.Sector * memdisk.SectorBytes
			return u.Kind != memdisk.UnsyncedSector || u.Path != at.Path || offset < at.Offset ||
				crash.Power == TearsBatch && offset >= at.Offset+at.Bytes ||
				crash.Power == TearsSector && offset != at.Offset
		}
	}
	n.disk.PowerLoss(survives)
	n.kernel++
	n.strike(traces.FaultCache, exposed)
}

func (n *node) corruptWAL(crash *Crash) {
	var exposed []string
	batches := n.batches()
	if crash.LostView != 0 {
		exposed = n.corruptStates(batches, crash.LostView)
	}
	for _, corruption := range crash.Corrupt {
		exposed = append(exposed, n.corruptPrepare(batches, corruption)...)
	}
	if last := len(batches) - 1; crash.Garbage && last >= 0 {
		n.flip(batches[last].At.Path, batches[last].At.Offset+batches[last].At.Bytes)
	}
	n.strike(traces.FaultLog, exposed)
}

// corruptStates corrupts the state records from a log view on, and returns the prepares that this
// can destroy.
func (n *node) corruptStates(batches []walread.Batch, from core.View) (exposed []string) {
	found := false
	for i := range batches {
		if batches[i].HasState(group, wire.View(from)) {
			found = true
			exposed = append(exposed, n.corruptIndexes(batches, i)...)
		}
	}
	if !found {
		n.miss("has no state record of log view " + viewText(from) + " or above")
	}
	return exposed
}

// corruptPrepare corrupts each copy of a prepare, and returns the prepares that this can destroy.
func (n *node) corruptPrepare(batches []walread.Batch, c Corruption) (exposed []string) {
	for i, b := range batches {
		for _, x := range b.Records {
			if !n.isRecordOf(&x, c.Name) {
				continue
			}
			switch c.Part {
			case PartBody:
				n.flip(b.At.Path, x.Offset+x.Bytes-1)
			case PartHeader:
				n.flip(b.At.Path, x.Offset)
			case PartBatch:
				exposed = append(exposed, n.corruptIndexes(batches, i)...)
			}
			exposed = append(exposed, wire.Uint128(x.Identity).String())
		}
	}
	if len(exposed) == 0 {
		n.miss("has no record of op " + c.String())
	}
	return exposed
}

// corruptIndexes corrupts both indexes of a batch, and returns the prepares that this can destroy.
// The log ends at that batch, unless a later batch records that it was synced.
func (n *node) corruptIndexes(batches []walread.Batch, i int) []string {
	const sequenceOffset = 8
	at := batches[i].At
	n.flip(at.Path, at.Offset+sequenceOffset)
	n.flip(at.Path, at.Offset+at.Bytes-1)
	return preparesOf(batches[i:])
}

func (n *node) corruptSnapshots() {
	const headerOffset = 40
	directory := datadir.Snapshots(group)
	names, err := n.disk.List(directory)
	must(err)
	if len(names) == 0 {
		n.miss("has no snapshot")
	}
	for _, name := range names {
		if path := directory + "/" + name; len(n.disk.Contents(path, false)) > headerOffset {
			n.flip(path, headerOffset)
		}
	}
	n.strike(traces.FaultSnapshot, nil)
}

// flip corrupts one byte. Each call flips other bits, so that a second call does not undo the
// first.
func (n *node) flip(path string, offset int64) {
	n.flips++
	must(n.disk.FlipBits(path, offset, byte(1+n.flips%255)))
}
