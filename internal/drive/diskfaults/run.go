package diskfaults

import (
	"fmt"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/judge/diskeval"
	"github.com/viewstamp/viewstamp/internal/judge/diskimage"
)

// run is the one run of a system, from whose moments all cases begin.
type run struct {
	*cluster
	// recorder follows the victim's writes.
	recorder diskimage.Recorder
	// events has what the victim has done, for Disk.tla.
	events []diskeval.Event
	// prepares has all that were sent.
	prepares diskeval.Prepares
	// texts counts the texts that the clients have made.
	texts int
	// exist is set once the groups are created.
	exist bool

	// awaited is the moment that the run waits for, or nil.
	awaited *moment
	// atMoment is called at each moment, and atWork after each piece of the victim's disk work.
	atMoment func(name string)
	atWork   func()
	// atRisk is called where the next boot depends on how the victim ends, with the end to try.
	atRisk func(moment string, end *fault)
	// earlyWork counts down the first pieces of disk work after a restart.
	earlyWork int
}

// moment is a state of the victim at which the sweep tries each fault.
type moment struct {
	name string
	// isReached is asked after each piece of disk work, with the writes of that piece.
	isReached func([]diskimage.Write) bool
}

// newRun returns a run whose nodes are formatted and down.
func newRun(system *System) (*run, error) {
	c, err := newCluster(system)
	if err != nil {
		return nil, err
	}
	r := &run{cluster: c, prepares: diskeval.Prepares{}, atRisk: func(string, *fault) {}}
	r.recorder.Watch(c.nodes[victim].disk)
	c.observer = observer{
		worked:   r.worked,
		prepared: func(h *wire.PrepareHeader) { r.prepares[h.Checksum] = *h },
		event: func(group wire.GroupID, e *vsr.Event) {
			r.collect() // The boot of a group writes to the superblock.
			r.events = append(r.events, diskeval.Event{Group: group, Core: new(e.After)})
		},
	}
	return r, nil
}

// collect adds the victim's new writes to the events, and returns them.
func (r *run) collect() []diskimage.Write {
	writes := r.recorder.Collect(r.nodes[victim].disk)
	for i := range writes {
		r.events = append(r.events, diskeval.Event{Write: &writes[i]})
	}
	return writes
}

func (r *run) worked() {
	writes := r.collect()
	if m := r.awaited; m != nil && m.isReached(writes) {
		r.awaited = nil
		r.atMoment(m.name)
	}
	if r.earlyWork > 0 {
		r.earlyWork--
		r.atRisk("soon after a boot", kill())
	}
	r.atWork()
}

// play takes the cluster through all moments.
func (r *run) play() {
	busy := r.system.busy()
	r.begin()

	// Only two nodes get the quiet groups' writes, and have them all in their first WAL files.
	r.nodes[laggard].kill()
	r.write(2, r.allGroups()...)
	r.atMoment("after the first writes")
	r.writeUntil(moment{"with two WAL files, beside a node that lags", r.hasSyncedSecondFile}, busy)
	r.nodes[laggard].start()
	r.writeUntil(moment{"within a checkpoint", r.hasUnreferencedSnapshot}, busy)
	r.writeUntil(moment{"after a release", hasReleased}, busy)

	r.awaited = &moment{"within a view change", r.isChangingViews}
	r.leaveView(busy)
	r.awaited = &moment{"within the adoption of a log", r.hasUnconfirmedLogView}
	r.leaveView(busy)

	r.nodes[victim].kill()
	r.writeWhile(1, func(written int) bool { return written < opsBeyondTheLog }, busy)
	r.awaited = &moment{"within a state transfer", r.isTransferring}
	r.restart(nil)
	r.fetchListedOps()
	r.interruptCheckpoint()
	r.write(2, r.allGroups()...)
	r.pass(restTicks)
	r.atMoment("at rest")

	// The next restarts show only in the steps of Disk, and in the power losses after each of them.
	r.restart(powerLoss())
	r.write(3, r.allGroups()...)
	r.restart(r.corruptBatch(4))
	r.write(3, r.allGroups()...)
	r.pass(restTicks)
	r.write(1, busy)
	r.restart(r.corruptBatch(1)) // The boot erases this damage, so only its mark keeps the doubt.
	r.pass(restTicks)
	r.shutDown()
	r.restart(powerLoss())
}

// fetchListedOps lets the victim adopt the headers of some ops, and then fetch a checkpoint in
// place of their bodies. Until its next state record, only the snapshot stands for those ops.
func (r *run) fetchListedOps() {
	busy := r.system.busy()
	r.nodes[victim].kill()
	r.write(1, busy)
	before := r.image().Referenced(busy)
	r.losesRepairs = true
	r.start(nil)
	r.await("the victim lacks the bodies of its log", func() bool {
		host := r.nodes[victim].host(busy)
		return host != nil && len(host.State().Hollow) > 0
	})
	r.awaited = &moment{afterAFetch, func([]diskimage.Write) bool {
		return r.image().Referenced(busy) > before
	}}
	r.await("the peers have a checkpoint of those ops", func() bool {
		return r.nodes[caller].host(busy).Cover() && r.nodes[laggard].host(busy).Cover()
	})
	r.await("the victim has that checkpoint", func() bool { return r.awaited == nil })
	r.losesRepairs = false
	r.awaitReady()
}

// interruptCheckpoint lets the victim write a snapshot of its whole log, and restarts it before the
// superblock refers to that snapshot.
func (r *run) interruptCheckpoint() {
	busy, n := r.system.busy(), r.nodes[victim]
	r.write(1, busy)
	r.awaited = &moment{withACoveredLog, func(writes []diskimage.Write) bool {
		head := n.host(busy).Standing().Head
		if r.hasUnreferencedSnapshot(writes) && r.image().NewestSnapshot(busy).Op == head {
			n.refusal = errKilled // The node does no further work in this tick.
		}
		return n.refusal != nil
	}}
	r.pass(restTicks)
	if host := n.host(busy); host != nil { // A node of the library has begun the checkpoint by itself.
		host.Cover()
	}
	r.awaitMoment()
	r.restart(nil)
}

// The moments at which a boot depends most on the snapshot.
const (
	afterAFetch     = "between a fetched checkpoint and its state record"
	withACoveredLog = "within a checkpoint of its whole log"
)

// shutDown lets the victim record a clean shutdown, after which a power loss must cost no trust.
func (r *run) shutDown() {
	if r.failed() {
		return
	}
	if err := r.nodes[victim].boot.storage.MarkCleanShutdown(); err != nil {
		r.fail("%w", err)
	}
	r.collect()
	r.atRisk("after a clean shutdown", kill())
	r.atRisk("after a clean shutdown", powerLoss())
}

const (
	// opsBeyondTheLog are so many writes that the peers release what a node has missed meanwhile.
	opsBeyondTheLog = 80
	// restTicks is long enough for a node to write its segments and its sync marker.
	restTicks = 120
	// earlyWorkPieces is enough for each group to adopt a log. Until it has, a second boot must
	// keep the doubts of the first.
	earlyWorkPieces = 16
	// crowd is how many clients usually write to a group at the same time.
	crowd = 3
)

func (r *run) allGroups() (all []wire.GroupID) {
	for group := range wire.GroupID(r.system.groups) {
		all = append(all, group)
	}
	return all
}

// begin starts the nodes, and creates the groups.
func (r *run) begin() {
	for _, n := range r.nodes {
		n.start()
	}
	b := r.nodes[caller].boot
	r.await("the first group is ready", func() bool { return b.hosted[0].Unready() == "" })
	r.runTasks("the groups are created", b, 1, func() error { return b.software.setUp(b.lifetime) })
	r.awaitReady()
	r.exist = true
}

// writeWhile lets so many clients write to each of some groups. Each goes on while more allows.
func (r *run) writeWhile(clients int, more func(written int) bool, groups ...wire.GroupID) {
	b, started := r.nodes[caller].boot, 0
	r.runTasks("the writes are acknowledged", b, clients*len(groups), func() error {
		group := groups[started%len(groups)]
		started++
		write, err := b.software.writer(b.lifetime, group)
		for written := 0; err == nil && more(written); written++ {
			r.texts++
			text := fmt.Sprintf("<%d>%s", r.texts, strings.Repeat(".", textBytes))
			if err = write(text); err == nil {
				r.acknowledged[group] = append(r.acknowledged[group], text)
			}
		}
		return err
	})
}

// textBytes makes a prepare longer than one sector, and is short enough for the name of a stream.
const textBytes = 200

// write lets each client of some groups write so many times.
func (r *run) write(times int, groups ...wire.GroupID) {
	r.writeWhile(crowd, func(written int) bool { return written < times }, groups...)
}

// writeUntil lets the clients write to a group until a moment has come.
func (r *run) writeUntil(m moment, group wire.GroupID) {
	r.awaited = &m
	r.writeWhile(crowd, func(int) bool { return r.awaited != nil && !r.failed() }, group)
}

// awaitMoment waits for the awaited moment, and then for all nodes.
func (r *run) awaitMoment() {
	if r.awaited != nil {
		r.await("the victim is "+r.awaited.name, func() bool { return r.awaited == nil })
	}
	r.awaitReady()
}

// leaveView makes the primary of a group give up its view, with writes before and after.
func (r *run) leaveView(group wire.GroupID) {
	left := false
	r.writeWhile(crowd, func(written int) bool {
		for _, n := range r.nodes {
			if host := n.host(group); written == 1 && !left && host.Standing().Leads {
				host.LeaveView()
				left = true
			}
		}
		return written < 3
	}, group)
	r.awaitMoment()
}

// restart is start, and then waits for the awaited moment and for all nodes.
func (r *run) restart(f *fault) {
	r.start(f)
	r.awaitMoment()
}

// start kills the victim unless it is down, applies a fault unless that is nil, and starts it.
func (r *run) start(f *fault) {
	if r.failed() {
		return
	}
	n := r.nodes[victim]
	n.kill()
	r.collect()
	before := r.image()
	if f != nil {
		n.disk.Inject(nil) // The writes of the fault are not those of the node.
		if err := f.strike(n); err != nil {
			r.fail("%w", err)
		}
		r.recorder.Watch(n.disk)
	}
	disk := r.diskOf(r.cluster)
	r.excuseLosses(f, before, disk)
	r.observer.opened = func() {
		for _, w := range r.recorder.Collect(n.disk) {
			if w.Batch != nil {
				r.events = append(r.events,
					diskeval.Event{Restart: &diskeval.Restart{Disk: disk, Mark: w.Batch}})
			}
		}
	}
	n.start()
	r.earlyWork = earlyWorkPieces
	r.worked()
}

// corruptBatch returns a fault that makes a recent batch unreadable. The newest has age 1.
func (r *run) corruptBatch(age int) *fault {
	image := r.image()
	fates := r.recorder.Fates(image)
	batch := fates[max(len(fates)-age, 0)].Batch
	return &fault{batch.File, overwritten, -1, func() diskimage.Image {
		return diskimage.Image{batch.File: batch.Overwritten(image)}
	}}
}

func (r *run) image() diskimage.Image {
	return diskimage.Take(r.nodes[victim].disk, r.system.groups)
}

// diskOf describes the victim's disk in the run's cluster, or in a copy of it.
func (r *run) diskOf(c *cluster) *diskeval.Disk {
	image := diskimage.Take(c.nodes[victim].disk, r.system.groups)
	return &diskeval.Disk{Image: image, Fates: r.recorder.Fates(image), Cache: c.nodes[victim].kernel}
}

// hasSyncedSecondFile reports that the victim's WAL has a synced batch in a second file.
func (r *run) hasSyncedSecondFile(writes []diskimage.Write) bool {
	fates := r.recorder.Fates(r.image())
	return fates[0].File != fates[len(fates)-1].File && len(writes) > 0 && writes[len(writes)-1].Sync
}

func (r *run) hasUnreferencedSnapshot([]diskimage.Write) bool {
	image, busy := r.image(), r.system.busy()
	return image.Referenced(busy) > 0 && image.NewestSnapshot(busy).Op > image.Referenced(busy)
}

func hasReleased(writes []diskimage.Write) bool {
	return slices.ContainsFunc(writes, func(w diskimage.Write) bool { return w.ReleasedThrough > 0 })
}

// isChangingViews reports that the victim has stored a view in which it has no log yet.
func (r *run) isChangingViews([]diskimage.Write) bool {
	busy := r.system.busy()
	entry, _ := diskimage.EntryOf(r.image()[diskimage.Superblocks[0]], busy)
	return entry.View > r.nodes[victim].host(busy).Standing().LogView
}

// hasUnconfirmedLogView reports that the victim has just appended the state record of a new view.
func (r *run) hasUnconfirmedLogView(writes []diskimage.Write) bool {
	busy := r.system.busy()
	isNew := func(record diskimage.Record) bool {
		return record.Group == busy && record.Kind == diskimage.State &&
			record.LogView > r.nodes[victim].host(busy).Standing().LogView
	}
	return slices.ContainsFunc(writes, func(w diskimage.Write) bool {
		return w.Batch != nil && slices.ContainsFunc(w.Batch.Records, isNew)
	})
}

// isTransferring reports that the victim has written the snapshot of a peer, and not yet installed
// it.
func (r *run) isTransferring(writes []diskimage.Write) bool {
	host := r.nodes[victim].host(r.system.busy())
	return host != nil && host.Stop() == vsr.StopTransferring && r.hasUnreferencedSnapshot(writes)
}
