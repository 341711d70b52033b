package superblocktest

import (
	"errors"
	"fmt"
	"path"
	"reflect"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/storage"
	"github.com/viewstamp/viewstamp/internal/storage/faultmatrix"
	"github.com/viewstamp/viewstamp/internal/storage/memdisk"
	"github.com/viewstamp/viewstamp/internal/storage/superblock"
)

const (
	directory = "node"
	// before is the number of updates that precede the action under test. tornBytes is how much of a
	// torn write takes effect. damagedAt is the offset of the byte that is corrupted in a damaged
	// copy.
	before    = 2
	tornBytes = 75
	damagedAt = 20
)

var cluster = wire.ClusterID{Lo: 7}

// state returns the state of the only group after the given update.
func state(update int) superblock.GroupState {
	view := wire.View(update)
	return superblock.GroupState{Group: 1, VsrState: superblock.VsrState{
		Cluster: cluster, Replica: 2, ReplicaCount: 3, View: view, LogView: view / 2,
	}}
}

// record returns the expected record after the given number of updates. Format has used sequence
// number 1.
func record(updates int) superblock.Record {
	r := superblock.Record{Sequence: uint64(updates) + 1, Cluster: cluster}
	if updates > 0 {
		r.Groups = []superblock.GroupState{state(updates)}
	}
	return r
}

// Subjects returns the actions into which the fault matrix injects faults.
func Subjects(wrap faultmatrix.Wrap) []faultmatrix.Subject {
	update := func(d storage.Disk) error {
		s, err := superblock.Open(d, directory, cluster)
		if err != nil {
			return err
		}
		return s.Write(state(before + 1))
	}
	boot := func(d storage.Disk) error {
		_, err := superblock.Open(d, directory, cluster)
		return err
	}
	all := []faultmatrix.Subject{{
		Name: "superblock/the first format", TornBytes: tornBytes,
		New: func(disk *memdisk.Disk) (faultmatrix.Trial, error) {
			return faultmatrix.Trial{
				Act: func() error {
					_, err := superblock.Format(wrap(disk), directory, cluster)
					return err
				},
				Check: func(actErr error) error { return checkFormat(disk, actErr) },
			}, nil
		},
	}}
	for _, s := range []struct {
		name    string
		act     act
		updates int
	}{
		{"an update", act{do: update}, 1},
		{"an update over a damaged first copy", act{do: update, damaged: superblock.FileA}, 1},
		{"an update over a damaged second copy", act{do: update, damaged: superblock.FileB}, 1},
		{"a boot over a damaged first copy", act{do: boot, damaged: superblock.FileA}, 0},
		{"a boot over a damaged second copy", act{do: boot, damaged: superblock.FileB}, 0},
	} {
		s.act.wrap, s.act.after = wrap, before+s.updates
		all = append(all, faultmatrix.Subject{
			Name: "superblock/" + s.name, TornBytes: tornBytes, New: s.act.trial,
		})
	}
	return all
}

// act is an action on a superblock into which faults are injected.
type act struct {
	do      func(storage.Disk) error
	damaged string // The copy to corrupt before the action, or "".
	after   int    // The number of updates once the action has succeeded.
	wrap    faultmatrix.Wrap
}

func (a act) trial(disk *memdisk.Disk) (faultmatrix.Trial, error) {
	if err := fill(disk, before); err != nil {
		return faultmatrix.Trial{}, err
	}
	if a.damaged != "" {
		if err := disk.FlipBits(path.Join(directory, a.damaged), damagedAt, 1); err != nil {
			return faultmatrix.Trial{}, err
		}
	}
	return faultmatrix.Trial{
		Act:   func() error { return a.do(a.wrap(disk)) },
		Check: func(actErr error) error { return a.check(disk, actErr) },
	}, nil
}

func fill(disk storage.Disk, updates int) error {
	s, err := superblock.Format(disk, directory, cluster)
	if err != nil {
		return err
	}
	for n := range updates {
		if err := s.Write(state(n + 1)); err != nil {
			return err
		}
	}
	return nil
}

func (a act) check(disk *memdisk.Disk, actErr error) error {
	if actErr != nil && !errors.Is(actErr, faultmatrix.ErrInjected) {
		return fmt.Errorf("the action failed with an error that was not injected: %w", actErr)
	}
	outcome, err := superblock.Read(disk, directory)
	if err != nil {
		return err
	}
	present, ok := outcome.(superblock.Present)
	if !ok {
		return fmt.Errorf("the outcome is %T %v, expected a record", outcome, outcome)
	}
	s, err := superblock.Open(disk, directory, cluster)
	if err != nil {
		return err
	}
	updates := int(s.Record().Sequence) - 1
	switch {
	case !reflect.DeepEqual(present.Record, s.Record()):
		return errors.New("Read and Open returned different records")
	case updates != before && updates != a.after, !reflect.DeepEqual(record(updates), s.Record()):
		return fmt.Errorf("there are %d updates, expected %d or %d", updates, before, a.after)
	case actErr == nil && updates != a.after:
		return errors.New("a complete update is lost")
	}
	return again(disk, s.Record())
}

// again checks that the record that Open returned survives a further power loss and a damaged copy.
func again(disk *memdisk.Disk, opened superblock.Record) error {
	disk.PowerLoss(memdisk.Nothing)
	for _, file := range []string{superblock.FileA, superblock.FileB} {
		if err := disk.FlipBits(path.Join(directory, file), damagedAt, 1); err != nil {
			return err
		}
		s, err := superblock.Open(disk, directory, cluster)
		if err != nil {
			return fmt.Errorf("second boot: %w", err)
		}
		if !reflect.DeepEqual(opened, s.Record()) {
			return errors.New("the record that Open returned is lost when one copy is damaged")
		}
	}
	return nil
}

// checkFormat verifies a directory after a crash in the first Format. The directory must be either
// empty, so that it can be formatted again, or formatted and usable.
func checkFormat(disk *memdisk.Disk, actErr error) error {
	outcome, err := superblock.Read(disk, directory)
	if err != nil {
		return err
	}
	switch found := outcome.(type) {
	case superblock.Empty:
		if actErr == nil {
			return errors.New("the directory is formatted, but its superblock reads as empty")
		}
		return fill(disk, 1)
	case superblock.Present:
		s, err := superblock.Open(disk, directory, cluster)
		if err != nil {
			return err
		}
		return s.Write(state(1))
	case superblock.Unreadable:
		return found
	}
	return errors.New("no outcome")
}
