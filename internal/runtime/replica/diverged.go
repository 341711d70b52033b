package replica

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/storage/advice"
	"github.com/viewstamp/viewstamp/internal/storage/datadir"
)

// After more faults than the protocol tolerates, such as disks restored from an older copy, a group
// can go on without an op that was committed. A replica that detects this never drops the op
// silently (R7):
//
//   - If it has not executed the op, it copies its prepares to a file in datadir.SetAside, and then
//     follows the group.
//   - If it has executed the op, its state differs from the group's. It halts: it keeps its state,
//     answers local reads, and exchanges no message. A marker file keeps it halted after a restart.

const (
	suffixPrepares, suffixHalted = ".prepares", ".halted"
	// suffixDiffers ends the name of the marker file of [Host.HaltAsDiffering].
	suffixDiffers = "-differs" + suffixHalted
	// unverifiedMax bounds the length of divergence.unverified.
	unverifiedMax = 4
	// rivalOffersMax is the number of offers (see rivalView) after which a replica in status normal
	// halts. The replica asks for the refused log again at most once in a view-change interval, so
	// three offers take about a second.
	rivalOffersMax = 3
)

// divergence is what a host tracks to detect that its group has lost a committed op.
type divergence struct {
	// unverified has committed ops that this replica had before it adopted a new view's log. The known
	// headers of the new log begin above those ops, so they do not show yet whether the group has kept
	// them.
	unverified []vsr.Displaced
	// refused is the core's count of logs that it has refused because they lack a committed op.
	refused uint64
	// warned is set once the refusal of a later view's log has been logged.
	warned bool
	// rival is the later view whose log this replica has last refused in status normal.
	rival rivalView
	// differs reports that the replica is halted because its state differs from its peers' state.
	differs bool
}

// rivalView is the evidence that another part of the group runs a view without an op that this
// replica has executed.
//
// Suppose that nodes 0 and 4 still follow view 0, and the others run view 1 without op 9. Both
// sides would stay ready, each with its own data. But one stray StartView must not halt a working
// replica (R20), and neither must its duplicates. An offer is a StartView whose log lacks the op.
// An offer counts towards halting only if, since the previous offer, another kind of message has
// shown that the rival view is running.
type rivalView struct {
	// view is the view of the last offer.
	view wire.View
	// running is set if another message of that view, or of a later one, has followed its last offer.
	running bool
	// offers counts the offers that arrived while running was set.
	offers int
}

// SetAside lists the files in which this directory records lost ops, relative to the directory. An
// operator removes them.
func (s *Storage) SetAside() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.setAside)
}

func (s *Storage) findSetAside() error {
	names, err := s.disk.List(datadir.SetAside)
	for _, name := range names {
		if strings.HasSuffix(name, suffixPrepares) || strings.HasSuffix(name, suffixHalted) {
			s.setAside = append(s.setAside, path.Join(datadir.SetAside, name))
		}
	}
	return err
}

func asideName(group wire.GroupID, rest string) string {
	return fmt.Sprintf("%s/group-%d%s", datadir.SetAside, group, rest)
}

// writeAside durably writes the frames of the readable prepares to a new file, and returns their
// number. If the file already exists, it is complete: writeAside leaves it unchanged, and returns
// len(ids).
func (s *Storage) writeAside(name string, group wire.GroupID, ids []wire.PrepareID) (int, error) {
	if slices.Contains(s.SetAside(), name) {
		return len(ids), nil
	}
	temporary := name + ".tmp"
	_ = s.disk.Remove(temporary) // A crash may have left this file, and Create would then fail.
	f, err := s.disk.Create(temporary)
	if err != nil {
		return 0, err
	}
	written, offset := 0, int64(0)
	for i := 0; i < len(ids) && err == nil; i++ {
		if frame, readErr := s.log.Read(group, ids[i]); readErr == nil {
			_, err = f.WriteAt(frame, offset)
			written, offset = written+1, offset+int64(len(frame))
		}
	}
	if err = multierr.Combine(err, f.Sync(), f.Close()); err != nil {
		return 0, multierr.Append(err, s.disk.Remove(temporary))
	}
	if err := s.disk.Rename(temporary, name); err != nil {
		return 0, err
	}
	s.mu.Lock()
	s.setAside = append(s.setAside, name)
	s.mu.Unlock()
	return written, s.disk.SyncDir(datadir.SetAside)
}

// checkAdoption checks the log that the core is about to store in place of its own. If the new log
// lacks committed ops, it first saves their prepares. It reports false if saving them has failed.
// The new log must then not be stored. A core with deliberate defects (Config.Core) is not checked.
func (h *Host) checkAdoption() bool {
	d, fate, adopts := h.core.Displaced()
	if !adopts || h.config.Core != 0 {
		return true
	}
	if fate != vsr.FateUnknown {
		return h.recordLoss(&d, fate)
	}
	if len(h.divergence.unverified) < unverifiedMax {
		h.divergence.unverified = append(h.divergence.unverified, d)
	}
	return true
}

// askForViewStart asks the primary for the log with which its view began, if some ops are
// unverified. That log is the most likely to begin low enough for a comparison with those ops.
// Repair may never reach them, because a state transfer can skip their part of the log.
func (h *Host) askForViewStart() {
	summary := h.core.Standing()
	if len(h.divergence.unverified) > 0 && summary.Status == vsr.StatusNormal && !summary.Leads &&
		summary.View >= h.divergence.unverified[0].Before {
		h.sendTo(summary.Primary, &wire.RequestStartView{
			Cluster: h.storage.options.Cluster, Group: h.config.Group, View: summary.View,
			Replica: h.config.Replica,
		})
	}
}

// checkDivergence runs after each step of the core, and looks for evidence of a lost committed op.
func (h *Host) checkDivergence(in vsr.Input) {
	v := &h.divergence
	received, _ := in.(vsr.Receive)
	start, _ := received.Message.(*wire.StartView)
	switch m := received.Message; {
	case v.rival.view <= h.core.View():
		v.rival = rivalView{}
	case m != nil && start == nil && m.InView() >= v.rival.view:
		v.rival.running = true
	}
	if refused := h.core.Refused(vsr.RefuseDivergence); refused > v.refused {
		v.refused = refused
		// A tick brings no log from a peer, so a refusal in a tick concerns this replica's own merge.
		_, merging := in.(vsr.Tick)
		h.refusedLog(merging, start)
	}
	if len(v.unverified) == 0 {
		return
	}
	v.unverified = slices.DeleteFunc(v.unverified, func(d vsr.Displaced) bool {
		fate := h.core.FateOf(&d)
		if fate == vsr.FateUnknown && start != nil && start.View == h.core.View() {
			fate = d.FateIn(start)
		}
		if fate == vsr.FateUnknown && h.phase.is(halted) {
			fate = vsr.FateLost // The replica has halted at a lost op, and these ops follow it.
		}
		h.recordLoss(&d, fate)
		return fate != vsr.FateUnknown
	})
}

// refusedLog handles the core's refusal of a log that lacks a committed op. merging is set if this
// replica has merged that log itself, as primary-elect. start is the StartView that carried the
// log, or nil.
func (h *Host) refusedLog(merging bool, start *wire.StartView) {
	switch {
	case merging: // No view starts with that log; watchOutage reports it.
	case start == nil || h.core.Stop() == vsr.StopNotNormal:
		h.halt()
	default:
		h.refusedRival(start)
	}
}

// refusedRival counts a log that a replica in status normal has refused, and halts after
// rivalOffersMax counted offers.
func (h *Host) refusedRival(start *wire.StartView) {
	rival := &h.divergence.rival
	if rival.running {
		rival.offers++
	}
	rival.view, rival.running = start.View, false
	switch {
	case rival.offers >= rivalOffersMax:
		h.halt()
	case !h.divergence.warned:
		h.divergence.warned = true
		h.config.Log.Error("refused the log of a later view, which lacks ops that this replica has "+
			"executed; was a disk restored from an older copy?", "group", h.config.Group,
			"view", start.View, "from", start.Replica)
	}
}

// recordLoss saves and logs the ops of d if they are lost. It reports false if saving failed.
func (h *Host) recordLoss(d *vsr.Displaced, fate vsr.Fate) bool {
	if fate != vsr.FateLost && fate != vsr.FateExecutedLost {
		return true
	}
	group := h.config.Group
	name := asideName(group, fmt.Sprintf("-view-%d-op-%d%s", d.LogView, d.Committed(), suffixPrepares))
	kept, err := h.storage.writeAside(name, group, d.Prepares)
	if err != nil {
		h.storage.breakDown(fmt.Errorf("group %d continued without committed op %d, and this "+
			"replica's copy could not be set aside; free disk space and restart: %w",
			group, d.Committed(), err))
		return false
	}
	h.config.Log.Error("acknowledged writes are lost: the group continued without ops that "+
		"this replica knows to be committed; was a disk restored from an older copy? The prepares "+
		"are kept in a file",
		"group", group, "committed_op", d.Committed(), "prepares", kept, "file", name)
	if fate == vsr.FateExecutedLost {
		h.halt()
	}
	return true
}

// halt takes the replica out of its group, because the group has lost ops that it has executed.
func (h *Host) halt() {
	h.haltWith(suffixHalted, "acknowledged writes are lost: the group continued without ops that "+
		"this replica has executed", "Its data directory may have the only copy of those writes, so "+
		"keep it; see 'After a loss' in docs/broker/troubleshoot.md")
}

// HaltAsDiffering permanently takes this replica out of its group, because its state differs from
// its peers' state after the same ops (R33).
func (h *Host) HaltAsDiffering() {
	h.haltAsDiffering()
	h.run()
}

func (h *Host) haltAsDiffering() {
	h.divergence.differs = h.divergence.differs || !h.phase.is(halted)
	h.haltWith(suffixDiffers, "the state of this replica differs from that of the other voters",
		"Check the machine, and "+advice.ReplaceDirectory)
}

// Differs reports that the replica is halted by [Host.HaltAsDiffering], in this boot or an earlier
// one. Its state must not be read.
func (h *Host) Differs() bool { return h.divergence.differs }

// haltWith halts the replica, and creates the marker file whose name ends in suffix.
func (h *Host) haltWith(suffix, cause, remedy string) {
	if h.phase.is(halted) {
		return
	}
	h.phase |= halted
	name := asideName(h.config.Group, suffix)
	if _, err := h.storage.writeAside(name, h.config.Group, nil); err != nil {
		h.storage.breakDown(fmt.Errorf("halt diverged group %d: %w", h.config.Group, err))
	}
	if h.core.Standing().Leads {
		h.inputs = append(h.inputs, vsr.LeaveView{}) // It must refuse requests from now on.
	}
	h.config.Log.Error(cause+". The replica is halted and keeps its data. "+remedy,
		"group", h.config.Group, "executed_op", h.core.Standing().CommitMin, "file", name)
}
