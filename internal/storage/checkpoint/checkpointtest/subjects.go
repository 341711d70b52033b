package checkpointtest

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"path"

	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/storage"
	"github.com/viewstamp/viewstamp/internal/storage/datadir"
	"github.com/viewstamp/viewstamp/internal/storage/faultmatrix"
	"github.com/viewstamp/viewstamp/internal/storage/memdisk"
)

// run is one host, together with the state that the test expects of it.
type run struct {
	*host
	// appended is each group's highest op that was passed to the log, and durable its highest synced
	// op.
	appended, durable map[wire.GroupID]wire.Op
	// before has each group's checkpoint from before the action under test. wanted has the checkpoints
	// that the action tries to take.
	before, wanted map[wire.GroupID]wire.Op
}

// ops stores and executes n further ops in each group.
func (r *run) ops(n int) error {
	for range n {
		for _, group := range []wire.GroupID{metadata, partition} {
			op := r.executed[group] + 1
			r.appended[group] = op
			if err := r.store(group, op); err != nil {
				return err
			}
			r.durable[group] = op
			if err := r.execute(group, op, bodyOf(group, op)); err != nil {
				return err
			}
		}
	}
	return nil
}

func (r *run) take() error {
	maps.Copy(r.wanted, r.executed)
	return r.host.take()
}

type act struct {
	name string
	do   func(*run) error
}

// Mutants returns actions that take the steps of a checkpoint in a wrong order. Pairing is the step
// that makes the superblock refer to the new snapshot. One action releases the log before that
// step, and the other deletes segments before it. The fault matrix must detect each.
func Mutants() []faultmatrix.Subject {
	after := func(wrong func(*run) error) func(*run) error {
		return func(r *run) error {
			if err := multierr.Combine(r.ops(14), wrong(r)); err != nil {
				return err
			}
			return r.take()
		}
	}
	return subjects(faultmatrix.Unwrapped, []act{
		{"release_before_pairing", after(func(r *run) error { return r.release(r.executed) })},
		{"trim_before_pairing", after(func(r *run) error { return r.segments.Trim() })},
	})
}

// Subjects returns the actions into which the fault matrix injects faults.
func Subjects(wrap faultmatrix.Wrap) []faultmatrix.Subject {
	return subjects(wrap, []act{
		{"append", func(r *run) error { return multierr.Combine(r.ops(1), r.segments.Sync()) }},
		{"roll", func(r *run) error { return multierr.Combine(r.ops(6), r.segments.Sync()) }},
		{"checkpoint", (*run).take},
		{"retention", func(r *run) error {
			if err := r.ops(14); err != nil {
				return err
			}
			return r.take()
		}},
		{"boot", func(r *run) error {
			var err error
			r.host, err = boot(r.disk, 2)
			return err
		}},
	})
}

func subjects(wrap faultmatrix.Wrap, acts []act) []faultmatrix.Subject {
	all := make([]faultmatrix.Subject, 0, len(acts))
	for _, s := range acts {
		all = append(all, faultmatrix.Subject{
			Name: "host/" + s.name, TornBytes: 75,
			New: func(disk *memdisk.Disk) (faultmatrix.Trial, error) {
				return trial(disk, wrap(disk), s.do)
			},
		})
	}
	return all
}

// trial prepares a host with a checkpoint and ops above it. The action uses disk, which wraps raw.
// The check uses raw itself.
func trial(raw *memdisk.Disk, disk storage.Disk, act func(*run) error) (faultmatrix.Trial, error) {
	h, err := boot(disk, 1)
	if err != nil {
		return faultmatrix.Trial{}, err
	}
	r := &run{
		host: h, appended: map[wire.GroupID]wire.Op{}, durable: map[wire.GroupID]wire.Op{},
		before: map[wire.GroupID]wire.Op{}, wanted: map[wire.GroupID]wire.Op{},
	}
	if err := multierr.Combine(r.ops(20), r.take(), r.ops(5)); err != nil {
		return faultmatrix.Trial{}, err
	}
	r.before, r.wanted = r.wanted, map[wire.GroupID]wire.Op{}
	return faultmatrix.Trial{
		Act:   func() error { return act(r) },
		Check: func(acted error) error { return r.check(raw, acted) },
	}, nil
}

// check boots the host after the crash. The host must have executed all synced ops, and have
// started from the old checkpoint or the new one. If the action has succeeded, only the new one
// will do. A second boot, after a power loss that discards all unsynced data, must reach the same
// ops. acted is the error of the action.
func (r *run) check(disk *memdisk.Disk, acted error) error {
	if acted != nil && !errors.Is(acted, faultmatrix.ErrInjected) {
		return fmt.Errorf("the action under test failed with another error: %w", acted)
	}
	h, err := boot(disk, 3)
	if err != nil {
		return err
	}
	for _, group := range []wire.GroupID{metadata, partition} {
		got := h.executed[group]
		if got < r.durable[group] || got > r.appended[group] {
			return fmt.Errorf("group %d has executed %d ops, expected %d to %d",
				group, got, r.durable[group], r.appended[group])
		}
		found, wanted := h.booted[group], r.wanted[group]
		if found != r.before[group] && found != wanted || acted == nil && wanted > 0 && found != wanted {
			return fmt.Errorf("group %d boots from checkpoint %d, expected %d or %d",
				group, found, r.before[group], wanted)
		}
	}
	disk.PowerLoss(memdisk.Nothing)
	again, err := boot(disk, 4)
	if err != nil {
		return fmt.Errorf("second boot: %w", err)
	}
	for group, op := range h.executed {
		if again.executed[group] != op {
			return fmt.Errorf("group %d: a second boot has executed %d, expected %d",
				group, again.executed[group], op)
		}
	}
	return again.same()
}

// same compares a host with one that did the same ops and never crashed: its state, and all
// files of its groups once both have taken a checkpoint.
func (h *host) same() error {
	disk := memdisk.New(0)
	twin, err := boot(disk, 1)
	if err != nil {
		return err
	}
	for _, group := range []wire.GroupID{metadata, partition} {
		for op := wire.Op(1); op <= h.executed[group]; op++ {
			if err := twin.execute(group, op, bodyOf(group, op)); err != nil {
				return err
			}
		}
	}
	if twin.fold != h.fold {
		return errors.New("the metadata differ from those of a replica that did not crash")
	}
	if err := multierr.Combine(h.take(), twin.take()); err != nil {
		return err
	}
	for _, directory := range []string{
		directorySegments, datadir.Snapshots(metadata), datadir.Snapshots(partition),
	} {
		if err := sameFiles(h.disk, twin.disk, directory); err != nil {
			return err
		}
	}
	return nil
}

func sameFiles(a, b storage.Disk, directory string) error {
	namesA, errA := a.List(directory)
	namesB, errB := b.List(directory)
	if err := multierr.Combine(errA, errB); err != nil {
		return err
	}
	if fmt.Sprint(namesA) != fmt.Sprint(namesB) {
		return fmt.Errorf("%s has %v, but a replica that did not crash has %v",
			directory, namesA, namesB)
	}
	for _, name := range namesA {
		x, errX := storage.ReadFile(a, path.Join(directory, name))
		y, errY := storage.ReadFile(b, path.Join(directory, name))
		if err := multierr.Combine(errX, errY); err != nil {
			return err
		}
		if !bytes.Equal(x, y) {
			return fmt.Errorf("%s/%s differs from that of a replica that did not crash",
				directory, name)
		}
	}
	return nil
}
