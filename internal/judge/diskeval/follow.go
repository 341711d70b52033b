package diskeval

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/judge/diskimage"
	"github.com/viewstamp/viewstamp/internal/tla/eval"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// A comparison of boots cannot see what a host has failed to write. Suppose that a host reports a
// view as stored, and never stores it. Each boot then reads the disk correctly. So the writes of a
// running host must be steps of Disk too.

// Event is one thing that a node has done. Only one of its kinds is set.
type Event struct {
	// Write is a write of the running node.
	Write *diskimage.Write
	// Restart is a crash and the following boot.
	Restart *Restart
	// Core is the state of the replica of Group, after one of its steps.
	Core *vsr.State
	// Group goes with Core.
	Group wire.GroupID
}

// Restart is a crash, and the recovery of the WAL after it.
type Restart struct {
	// Disk is what the crash and any fault have left.
	Disk *Disk
	// Mark is the batch that the boot has written.
	Mark *diskimage.Batch
}

// follower takes the steps of one group in the text.
type follower struct {
	*text
	group wire.GroupID
	state eval.State
	// taken counts the steps by their actions.
	taken map[string]int
	// ends has the last place of each batch, by its sequence number.
	ends map[int]int
	// others counts the batches of other groups whose steps are not taken yet; see [follower.append].
	others int
	// snapshot is the op of the newest snapshot that the node has written.
	snapshot int
	// referenced is the op of the newest snapshot that both superblocks refer to.
	referenced int
}

// Follow requires that the events of a node are a behaviour of Disk for one persisted group. They
// must begin with a formatted disk. It returns how often it has taken each action.
func (j *Judge) Follow(
	prepares Prepares, events []Event, group wire.GroupID,
) (taken map[string]int, err error) {
	f := &follower{
		text: j.newText(prepares, group), group: group, taken: map[string]int{}, ends: map[int]int{},
	}
	failure := f.Try(func() {
		f.state = f.initial(placesFor(events))
		err = f.runOtherReplicas(events)
		for i := 0; i < len(events) && err == nil; i++ {
			if err = f.follow(&events[i]); err != nil {
				err = fmt.Errorf("event %d: %w", i, err)
			}
		}
	})
	if err = cmp.Or(failure, err); err != nil {
		return f.taken, fmt.Errorf("the writes of group %d are no steps of Disk: %w", group, err)
	}
	return f.taken, nil
}

// placesFor returns an upper bound on the places that the events fill.
func placesFor(events []Event) int {
	return 1 + lists.Sum(events, func(e Event) int {
		switch {
		case e.Write != nil && e.Write.Batch != nil:
			return max(1, len(e.Write.Batch.Records))
		case e.Restart != nil:
			return 1
		}
		return 0
	})
}

func (f *follower) follow(e *Event) error {
	switch w := e.Write; {
	case e.Restart != nil:
		return f.restart(e.Restart)
	case e.Core != nil && e.Group == f.group:
		return f.checkCore(e.Core)
	case w == nil:
	case w.Batch != nil:
		return f.append(w.Batch)
	case w.Sync:
		f.appendOthers()
		f.take("Sync")
		f.complete()
	case w.Snapshot > 0 && w.Group == f.group:
		f.snapshot = int(w.Snapshot)
		f.complete()
	case w.Copy > 0:
		return f.storeCopy(w.Copy, w.Superblock)
	case w.ReleasedThrough > 0:
		return f.release(f.ends[w.ReleasedThrough])
	}
	return nil
}

// take takes a step if it is enabled, and reports whether it was.
func (f *follower) take(action string, args ...int) bool {
	return f.takeWith(action, lists.Map(args, eval.Int)...)
}

func (f *follower) takeWith(action string, args ...eval.Value) bool {
	next := f.step(f.state, action, args...)
	if next != nil {
		f.state = next
		f.taken[action]++
	}
	return next != nil
}

// get returns a variable, or a field of it.
func (f *follower) get(variable string, fields ...string) eval.Value {
	v := f.state[f.variable(variable)]
	for _, name := range fields {
		v = f.field(v, name)
	}
	return v
}

func (f *follower) number(variable string, fields ...string) int {
	return f.Number(f.get(variable, fields...))
}

// cached returns a field of the batch at a place.
func (f *follower) cached(place int, name string) eval.Value {
	return f.field(f.At(f.get("cache"), eval.Int(place)), name)
}

// length returns that of a log.
func (f *follower) length(log eval.Value) int { return int(f.prepares[f.heads[log]].Op) }

// complete tells the core of its writes as early as the text allows. It then takes the steps of
// a checkpoint that have had to wait for that.
func (f *follower) complete() {
	f.take("Complete")
	if f.snapshot > f.length(f.get("snapshot")) {
		f.take("WriteSnapshot", f.snapshot)
	}
	if f.referenced > f.length(f.get("checkpoint")) && f.referenced == f.length(f.get("snapshot")) {
		f.take("WriteReference")
		f.take("TakeCheckpoint", f.referenced)
	}
}

// checkReference requires that the node has written the reference that the text has. Only a boot
// lets the text get ahead; see [follower.restart].
func (f *follower) checkReference() error {
	if op := f.length(f.get("reference")); op > f.referenced {
		return fmt.Errorf("the group starts from the snapshot of op %d, but the superblock refers to "+
			"op %d", op, f.referenced)
	}
	return nil
}

// append takes the steps of a batch.
//
// In the text, the host reports a stored view only when its whole WAL is synced. A real host does
// not wait for the batches of other groups. Those change nothing for this group, so their steps are
// put off until the next step that needs their places.
func (f *follower) append(b *diskimage.Batch) error {
	own := lists.Filter(b.Records, func(r diskimage.Record) bool { return r.Group == f.group })
	if f.ends[b.Through] > f.number("synced") {
		return fmt.Errorf("batch %d calls batch %d synced too early", b.Sequence, b.Through)
	}
	if b.Cache == diskimage.Sealed {
		if f.appendOthers(); !f.take("WriteSeal") {
			return fmt.Errorf("no step writes the seal in batch %d", b.Sequence)
		}
	} else if len(own) == 0 {
		f.others++
	} else {
		f.appendOthers()
	}
	for i := range own {
		if err := f.checkReference(); err != nil {
			return err
		}
		if r := &own[i]; !f.write(r) {
			return fmt.Errorf("no step writes the %s of op %d in batch %d, with log view %d, while "+
				"appending is %s and pending is %s", r.Kind, f.prepares[r.Head].Op, b.Sequence, r.LogView,
				f.Text(f.get("appending")), f.Text(f.get("pending", "kind")))
		}
		if f.replicated {
			f.complete()
		}
	}
	f.ends[b.Sequence] = f.number("written") + f.others
	return nil
}

func (f *follower) appendOthers() {
	for ; f.others > 0; f.others-- {
		f.take("WriteOther")
	}
}

// write takes the step of one record, and reports whether the text then has that record.
func (f *follower) write(r *diskimage.Record) bool {
	h, ok := f.prepares[r.Head], false
	repeats := int(r.LogView) == f.number("held", "log_view") &&
		f.log(r.Head) == f.get("held", "log") && eval.Bool(r.Untrusted) == f.get("held", "doubt")
	switch {
	case r.Kind == diskimage.Fill:
		return f.take("WriteFill", int(h.View), int(h.Op))
	case r.Kind == diskimage.Prepare:
		ok = f.take("WritePrepare", int(h.Commit))
	case repeats:
		ok = f.take("RepeatState")
	default:
		ok = f.take("WriteState", int(r.LogView), int(h.Op), int(r.Base))
	}
	at := f.number("written")
	return ok && f.cached(at, "log") == f.log(r.Head) &&
		f.cached(at, "log_view") == eval.Int(int(r.LogView)) &&
		f.cached(at, "doubt") == eval.Bool(r.Untrusted)
}

// storeCopy takes the steps of a new copy of the superblock.
func (f *follower) storeCopy(k int, superblock []byte) error {
	entry, _ := diskimage.EntryOf(superblock, f.group)
	if view := int(entry.View); eval.Int(view) != f.At(f.get("copies"), eval.Int(k)) {
		f.take("LeaveView", view) // It is not enabled if that view is pending already.
		if f.number("pending", "view") != view || !f.take("WriteCopy", k) {
			return fmt.Errorf("no step stores view %d", view)
		}
	}
	if k == len(diskimage.Superblocks) {
		f.referenced = int(entry.Checkpoint)
	}
	if f.referenced > f.snapshot {
		return fmt.Errorf("no step refers to op %d, which has no snapshot", f.referenced)
	}
	f.complete()
	return nil
}

// release takes the steps that release all places up to one.
func (f *follower) release(through int) error {
	state := min(f.number("told"), f.number("synced"))
	for state > through && f.cached(state, "kind") != f.String("state") {
		state--
	}
	for first := f.number("first"); first <= through; first++ {
		ok := f.take("Release", state)
		for copied := f.number("told"); !ok && copied > first; copied-- {
			ok = f.cached(copied, "log") == f.cached(first, "log") && f.take("ReleaseMoved", state, copied)
		}
		if !ok {
			return fmt.Errorf("no step releases place %d, which has a %s of op %d, while the checkpoint "+
				"has op %d", first, f.Text(f.cached(first, "kind")), f.length(f.cached(first, "log")),
				f.length(f.get("checkpoint")))
		}
	}
	return nil
}

// restart takes the steps of a crash, of the damage that follows it, and of the boot.
//
// A group boots later than the WAL, which may take other groups' batches meanwhile. So the text
// writes a missing reference at once, and the node must do so before the group's first event or
// record.
func (f *follower) restart(r *Restart) error {
	f.appendOthers()
	f.take("Crash")
	if r.Disk.Cache != r.Disk.Fates[len(r.Disk.Fates)-1].Cache {
		f.take("ChangeCache")
	}
	doubt := r.Mark.Untrusted
	for _, fate := range r.Disk.Fates {
		doubt = doubt || fate.Sequence == r.Mark.Sequence-1 && f.changesCache(fate.Batch, r.Mark)
		places := placesOf(fate, f.group)
		for i, p := range places {
			f.damage(f.ends[fate.Sequence]-len(places)+1+i, p.health)
		}
	}
	end := f.ends[r.Mark.Sequence-1]
	for ok := f.take("Open"); ok && f.number("written") < end; {
		ok = f.take("Accept") || f.take("Skip")
	}
	if f.number("written") != end || !f.takeWith("Mark", eval.Bool(doubt)) {
		return fmt.Errorf("no boot writes batch %d as its mark, with untrusted %t", r.Mark.Sequence,
			r.Mark.Untrusted)
	}
	f.take("Erase")
	f.take("WriteReference") // It is not enabled unless a checkpoint was interrupted.
	f.take("Serve")
	f.ends[r.Mark.Sequence] = f.number("written")
	return nil
}

// damage takes the step that gives a place the health which it has on the real disk.
func (f *follower) damage(place int, health diskimage.Health) {
	switch how := f.String(string(health)); {
	case f.cached(place, "health") == how || health == diskimage.Whole:
	case health == diskimage.Empty && place > f.number("synced"):
		f.take("LoseWrite", place)
	case health == diskimage.Empty:
		f.take("Zero", place, place)
	default:
		f.takeWith("Rot", eval.Int(place), how)
	}
}

// checkCore requires that the core has no view, log or stored op that the text has not told it of.
func (f *follower) checkCore(core *vsr.State) error {
	view, logView := f.number("view"), f.number("held", "log_view")
	op := max(f.length(f.get("held", "log")), f.length(f.get("checkpoint")))
	if int(core.View) > view || int(core.LogView) > logView ||
		int(core.LogView) == logView && int(core.Contiguous) > op {
		return fmt.Errorf("the core has view %d, log view %d and op %d, but the disk has confirmed only "+
			"view %d, log view %d and op %d", core.View, core.LogView, core.Contiguous, view, logView, op)
	}
	return f.checkReference()
}

// runOtherReplicas starts all views of the run, and prepares and commits their ops. Those steps
// only make logs available, so they can all come first.
func (f *follower) runOtherReplicas(events []Event) error {
	tips := map[wire.View]wire.Checksum{}
	note := func(view wire.View, head wire.Checksum) {
		if f.prepares[head].Op >= f.prepares[tips[view]].Op {
			tips[view] = head
		}
	}
	for head, h := range f.prepares {
		if h.Group == f.group {
			note(h.View, head)
		}
	}
	for _, e := range events {
		if e.Write == nil || e.Write.Batch == nil {
			continue
		}
		for _, r := range e.Write.Batch.Records {
			if r.Group == f.group && r.Kind == diskimage.State {
				note(r.LogView, r.Head)
			}
		}
	}
	for _, view := range slices.Sorted(maps.Keys(tips)) {
		if !f.runView(view, tips[view]) {
			return fmt.Errorf("no steps give view %d its log", view)
		}
	}
	return nil
}

// runView starts a view, and takes it to the log that ends with a prepare.
func (f *follower) runView(view wire.View, tip wire.Checksum) bool {
	start := f.prepares[tip]
	for start.Op > 0 && start.View == view {
		start = f.prepares[start.Parent]
	}
	ok := view == 0 || f.take("StartView", int(view), int(start.View), int(start.Op))
	for op := start.Op; ok && op < f.prepares[tip].Op; op++ {
		ok = f.take("PrepareInView", int(view))
	}
	for range f.prepares[tip].Op {
		f.take("CommitInView", int(view))
	}
	return ok && f.At(f.get("tips"), eval.Int(int(view))) == f.log(tip)
}
