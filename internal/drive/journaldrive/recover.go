package journaldrive

import (
	"cmp"
	"fmt"

	"github.com/viewstamp/viewstamp/internal/drive"
	model "github.com/viewstamp/viewstamp/internal/models/journal"
	"github.com/viewstamp/viewstamp/model/explore"
)

// past is what the code's own boots have left behind that the model has no variable for.
type past struct {
	// seen are the slots behind the end at the last boot: the code has cleared them since.
	seen [model.SlotsMax]model.Batch
	// beneath: below the torn batch in the slot lies a misdirected one.
	beneath [model.SlotsMax]bool
	// kept is the newest batch at the last boot, which wrote one of its own behind it: that says
	// that all before it was flushed. proven are those that were the newest at some boot.
	kept   uint8
	proven [model.SlotsMax]bool
	// litter: leftovers that no boot has cleared.
	litter bool
	// marked: a boot's mark of doubt, which counts until a newer state record is there.
	marked bool
	// restarted: the kernel has, since the newest state record. powerLost: since the last boot.
	restarted, powerLost bool
}

// log is what a replay of the records amounts to.
type log struct {
	LogView uint8
	Headers []uint8
	Bodies  model.Entries
}

// replay is what a replica makes of the records that a recovery hands to it: JournalBoot!Replay.
func (m *Machine) replay(records []Recovered) (log, error) {
	var l log
	unknown := m.observer.Unknown()
	pad := func(to int) {
		for len(l.Headers) < to {
			l.Headers = append(l.Headers, unknown)
		}
	}
	for _, r := range records {
		switch {
		case r.Group != group:
		case r.Kind == kindState:
			if len(r.Body) == 0 || !r.Present {
				return l, fmt.Errorf("state record of batch %d has no content", r.Sequence)
			}
			from := int(r.Body[0])
			l.LogView = uint8(r.LogView)
			l.Headers = l.Headers[:min(from, len(l.Headers))]
			pad(from)
			l.Headers = append(l.Headers, r.Body[1:]...)
		default:
			entry, err := entryOf(r.ID())
			if err != nil {
				return l, err
			}
			if r.Present {
				l.Bodies |= 1 << entry
			}
			if uint8(r.LogView) != l.LogView {
				continue
			}
			views := entry.Views()
			op := len(views)
			if op > len(l.Headers) || l.Headers[op-1] == unknown {
				pad(op)
				l.Headers[op-1] = views[op-1]
			}
		}
	}
	return l, nil
}

// recover boots the code and compares what it finds with the model, from s to t.
func (m *Machine) recover(s, t *state) error {
	m.Recoveries++
	said, refused, err := m.openSuperblock()
	if err != nil {
		return failed("boot", err)
	}
	if want := t.Status == model.Refused; want != refused {
		return drive.Differ("boot is refused", want, refused)
	}
	if refused {
		m.Refusals++
		return nil
	}
	found, err := m.openLog()
	if err != nil {
		return failed("boot", err)
	}
	l, err := m.replay(found.Records)
	if err != nil {
		return failed("replay", err)
	}
	want := m.expect(s)
	m.cut(want.state.Written + 1)
	if err := cmp.Or(
		compareLog(&want.state, l, uint8(said.View), uint8(said.LogView)),
		m.read(want.state.BodiesWritten),
		m.compareDamage(want, found),
	); err != nil {
		return err
	}
	if want.further || want.state.Written != t.Written {
		return errFurther
	}
	return m.compareTrust(t, found.Doubt)
}

func compareLog(t *state, l log, view, logView uint8) error {
	return cmp.Or(
		drive.Unequal("view in the superblock", t.Superblock.View, view),
		drive.Unequal("log view in the superblock", t.Superblock.LogView, logView),
		drive.Unequal("log view", t.LogView, max(logView, l.LogView)),
		drive.Unequal("view", t.View, max(view, l.LogView)),
		drive.Unequal("log is lost", t.LogLost, logView > l.LogView),
		drive.Unequal("headers", t.Headers.Views(), l.Headers),
		drive.Unequal("bodies", t.BodiesWritten, l.Bodies),
	)
}

// compareDamage compares what was not adopted, and the doubt about it.
func (m *Machine) compareDamage(want expected, found Found) error {
	if want.reasons != 0 {
		m.Discards++
	}
	got := found.Reasons
	if want.litter && got.has(staleRecycled) {
		want.reasons.add(staleRecycled)
	}
	if got != want.reasons {
		return drive.Differ("reasons", want.reasons, got)
	}
	if found.Doubt != want.doubt {
		return drive.Differ("doubt", want.doubt, found.Doubt)
	}
	if want.doubt {
		m.Doubts++
	}
	return nil
}

// compareTrust compares the code's doubt with the spec's. Where the code trusts a log and the spec
// does not, all that the spec promises must hold all the same.
func (m *Machine) compareTrust(t *state, doubt bool) error {
	if doubt && !t.InDoubt {
		return drive.Differ("doubt", false, true)
	}
	if t.InDoubt && !doubt {
		m.Trusting++
		trusting := *t
		trusting.InDoubt = false
		if v := explore.FirstViolation(model.Journal(m.config), Path{{State: trusting}}); v != nil {
			return drive.Differ("trust in the log", v.Property, v.Reason)
		}
	}
	return nil
}
