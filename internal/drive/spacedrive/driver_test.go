package spacedrive_test

import (
	"errors"
	"fmt"
	"slices"

	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/impl/wire"
	model "github.com/viewstamp/viewstamp/internal/models/logspace"
	"github.com/viewstamp/viewstamp/internal/storage/memdisk"
	"github.com/viewstamp/viewstamp/internal/storage/wal"
)

// A batch of one record with a body of bodyBytes has slotBytes.
const slotBytes, bodyBytes = 2048, 1500

// node is a production log under a host that follows the model.
type node struct {
	model.Config
	log *wal.Log
	// prelude reports that the log still has the files from before the model's first record.
	prelude bool
	asked   [model.GroupsMax + 1]model.Asks
	counts  *counts
}

// counts are what the logs have done.
type counts struct{ refused, released, moved int }

func record(x model.Record) wal.Record {
	r := wal.Record{Body: make([]byte, bodyBytes)}
	r.Group, r.Kind = wire.GroupID(x.Group), wal.KindState
	if !x.IsState {
		r.Kind, r.Op, r.Checksum = wal.KindPrepare, wire.Op(x.Op), wire.Checksum{Lo: uint64(x.Op)}
	}
	return r
}

// newNode opens a log whose next record begins a file, and that has had a state record of each
// group, as the model assumes.
func newNode(c model.Config, sum *counts) (*node, error) {
	size := int64(c.Room * slotBytes)
	log, _, err := wal.Open(memdisk.New(1), wal.Config{
		Directory: "wal", FileBytes: size, FilesMax: c.Files, RecordsMax: 1 << 20,
		Incarnation: wire.Uint128{Lo: 1},
	})
	n := &node{Config: c, log: log, prelude: true, counts: sum}
	for i := 0; err == nil; i++ {
		if _, at, bytes := log.NewestPlace(); i > c.Groups && at+bytes+slotBytes > size {
			break
		}
		_, err = log.Append(record(model.Record{Group: uint8(i%(c.Groups+1) + 1), IsState: true}))
		err = multierr.Combine(err, n.releasePrelude())
	}
	return n, err
}

func (n *node) releasePrelude() error {
	all := map[wire.GroupID]wire.Op{}
	for g := 1; g <= n.Groups+1; g++ {
		all[wire.GroupID(g)] = wal.Gone
	}
	_, err := n.log.Release(all)
	return err
}

// checkpoints is what a host tells the log in a state of the model.
//
// The model reserves space for the state record of a deleted group, and the log does not. An extra
// group, which has no record but its first, takes that space from the deletion on.
func (n *node) checkpoints(s *model.State) map[wire.GroupID]wire.Op {
	extra := wire.GroupID(n.Groups + 1)
	all := map[wire.GroupID]wire.Op{extra: wal.Gone}
	for g := 1; g <= n.Groups; g++ {
		switch x := s.Group[g]; {
		case !x.Gone:
			all[wire.GroupID(g)] = wire.Op(x.Released)
		case int(s.Group[1].Released) >= n.Removal:
			all[wire.GroupID(g)], all[extra] = wal.Gone, 0
		default: // The deletion is not durable yet.
			all[wire.GroupID(g)] = 0
		}
	}
	return all
}

// needs is what the log needs of each group for its oldest file, if it is short of space.
func (n *node) needs(s *model.State) (asks [model.GroupsMax + 1]model.Asks) {
	if !n.log.Pressed() {
		return asks
	}
	blocking := n.log.Blocking(n.checkpoints(s))
	for g := 1; g <= n.Groups; g++ {
		need := blocking[wire.GroupID(g)]
		hosted := g != 2 || int(s.Group[1].Commit) >= n.Creation
		if !s.Group[g].Gone {
			asks[g] = model.Asks(need)
		}
		if need != (wal.Need{}) && (s.Group[g].Gone || !hosted) {
			asks[1].Checkpoint = true
		}
	}
	return asks
}

// write appends and syncs a record, and reports whether the log took it.
func (n *node) write(x model.Record, s *model.State) (bool, error) {
	_, err := n.log.Append(record(x))
	if errors.Is(err, wal.ErrFull) && x.IsState && n.needs(s)[x.Group] != (model.Asks{}) {
		_, err = n.log.AppendAwaited(record(x))
	}
	if errors.Is(err, wal.ErrFull) {
		n.counts.refused++
		return false, nil
	}
	if n.prelude {
		n.prelude, err = false, multierr.Combine(err, n.releasePrelude())
	}
	return true, multierr.Combine(err, n.log.Sync())
}

// look releases and moves files as far as the log says, and notes what it asks of the groups.
func (n *node) look(s *model.State) error {
	checkpoints := n.checkpoints(s)
	for first := true; ; first = false {
		released, err := n.log.Release(checkpoints)
		n.counts.released += released
		if err != nil {
			return err
		}
		if released == 0 && !first || !n.log.Tight(checkpoints) {
			break
		}
		moved, err := n.log.Move(checkpoints)
		n.counts.moved += moved
		if err != nil {
			return err
		}
	}
	n.asked = n.needs(s)
	for g := 1; g <= n.Groups; g++ {
		if n.asked[g] == (model.Asks{}) && !s.Group[g].Gone && n.log.Brimming() &&
			!n.log.Sparse(checkpoints) {
			n.asked[g].Checkpoint = true
		}
	}
	return nil
}

// take lets the log do what the model did in one step.
func (n *node) take(a model.Action, before, after *model.State) error {
	was, is := before.Group[a.Group], after.Group[a.Group]
	files, x := n.log.Files(), model.Record{Group: a.Group, Op: is.Stored}
	switch {
	case a.Kind == model.WriteState:
		x = model.Record{Group: a.Group, IsState: true}
	case is.Stored > was.Stored:
	case a.Kind == model.Prepare, a.Kind == model.Refuse, after.Group[2].Gone != before.Group[2].Gone:
		return n.look(after)
	case a.Kind == model.Tick:
		n.asked[a.Group] = is.Asked // The host has acted on it.
		return nil
	default:
		return nil
	}
	if took, err := n.write(x, before); err != nil || !took {
		return multierr.Combine(err, fmt.Errorf("the log does not take %+v", x))
	}
	if x.IsState || n.log.Files() > files {
		return n.look(after)
	}
	return nil
}

// compare returns the first difference from a state of the model with these enabled actions.
func (n *node) compare(s *model.State, enabled []model.Action) error {
	if n.log.Files() != int(s.Files.Count) {
		return fmt.Errorf("the log has %d files, the model %d", n.log.Files(), s.Files.Count)
	}
	for g := uint8(1); int(g) <= n.Groups; g++ {
		x := s.Group[g]
		if n.asked[g] != x.Asked {
			return fmt.Errorf("the log asks group %d for %+v, the model for %+v", g, n.asked[g], x.Asked)
		}
		for op := uint8(1); op <= x.Stored; op++ {
			r := model.Record{Group: g, Op: op}
			_, err := n.log.Read(wire.GroupID(g), record(r).ID())
			has := slices.ContainsFunc(s.Files.Each[:], func(f model.File) bool {
				return slices.Contains(f[:], r)
			})
			if has != (err == nil) {
				return fmt.Errorf("the model has %+v: %t; reading it: %w", r, has, err)
			}
		}
		var refused []model.Record
		if x.Stored < x.Head && !slices.Contains(enabled, model.Action{Kind: model.StoreHeld, Group: g}) {
			refused = append(refused, model.Record{Group: g, Op: x.Stored + 1})
		}
		if x.Owes && !slices.Contains(enabled, model.Action{Kind: model.WriteState, Group: g}) {
			refused = append(refused, model.Record{Group: g, IsState: true})
		}
		for _, r := range refused {
			if took, err := n.write(r, s); took || err != nil {
				return multierr.Combine(err, fmt.Errorf("the log takes %+v, which the model refuses", r))
			}
		}
	}
	return nil
}
