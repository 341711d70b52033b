package waltest

import (
	"bytes"
	"errors"
	"fmt"
	"slices"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/storage"
	"github.com/viewstamp/viewstamp/internal/storage/faultmatrix"
	"github.com/viewstamp/viewstamp/internal/storage/memdisk"
	"github.com/viewstamp/viewstamp/internal/storage/wal"
)

// After a crash, the right content of a log depends on which calls had returned. This file records
// what a caller appended, synced and released, and compares the recovered log with that record.

const (
	group = wire.GroupID(1)
	// other is a group that has no records before the crash. A boot that distrusts the log must
	// distrust it for this group too.
	other = wire.GroupID(9)

	fileBytes, filesMax, recordsMax = 16 << 10, 8, 1000
)

// config returns the log's configuration for a numbered start of the process. All starts have the
// same arbitrary Kernel, as if the machine had not been rebooted.
func config(boot uint64) wal.Config {
	return wal.Config{
		Directory: "wal", FileBytes: fileBytes, FilesMax: filesMax, RecordsMax: recordsMax,
		Incarnation: wire.Uint128{Lo: boot}, Kernel: wire.Uint128{Lo: 77},
	}
}

// prepare returns a prepare record whose body is unique to its group and op.
func prepare(group wire.GroupID, op wire.Op, size int) wal.Record {
	text := fmt.Appendf(nil, "%d/%d ", group, op)
	return wal.Record{Head: wal.Head{
		Kind: wal.KindPrepare, Group: group, Op: op, Checksum: wire.ChecksumOf(text),
	}, Body: bytes.Repeat(text, size/len(text)+1)[:size]}
}

// state returns a state record of a group whose log ends at head. doubt marks that log as
// untrusted.
func state(group wire.GroupID, head wire.Op, doubt bool) wal.Record {
	return wal.Record{Head: wal.Head{
		Kind: wal.KindState, Group: group, Op: head, InDoubt: doubt,
	}, Body: fmt.Appendf(nil, "headers of %d up to %d", group, head)}
}

// owner is the log's caller. It records what the log must contain.
type owner struct {
	disk storage.Disk
	log  *wal.Log
	// records are all records passed to the log, in order. written counts those for which Append has
	// returned, and synced those for which Sync has returned.
	records         []wal.Record
	written, synced int
	// released is the op up to which a release was asked for.
	released wire.Op
	// machine is set if the machine went down, and not only the process.
	machine bool
}

func (o *owner) append(records ...wal.Record) error {
	o.records = append(o.records, records...)
	if _, err := o.log.Append(records...); err != nil {
		return err
	}
	o.written = len(o.records)
	return nil
}

func (o *owner) store(records ...wal.Record) error {
	if err := o.append(records...); err != nil {
		return err
	}
	if err := o.log.Sync(); err != nil {
		return err
	}
	o.synced = o.written
	return nil
}

// fill appends and syncs n prepares of the given size, one in each batch.
func (o *owner) fill(n, size int) error {
	for range n {
		if err := o.store(prepare(group, wire.Op(len(o.records)+1), size)); err != nil {
			return err
		}
	}
	return nil
}

// kept returns how many records must have survived the crash.
func (o *owner) kept() int {
	if o.machine {
		return o.synced
	}
	return o.written
}

// check recovers the log after the crash and verifies it. It then appends a record, cuts the power,
// and verifies the log again. actionErr is the error of the action under test.
func (o *owner) check(disk *memdisk.Disk, actionErr error) error {
	if actionErr != nil && !errors.Is(actionErr, faultmatrix.ErrInjected) {
		return fmt.Errorf("the action failed with an error that was not injected: %w", actionErr)
	}
	log, report, err := wal.Open(disk, config(3))
	if err != nil {
		return err
	}
	if err := o.holds(log, report.Records); err != nil {
		return fmt.Errorf("%w; %s", err, report)
	}
	if _, err := log.Append(prepare(other, 1, 400)); err != nil {
		return fmt.Errorf("after a boot: %w", err)
	}
	if err := log.Sync(); err != nil {
		return fmt.Errorf("after a boot: %w", err)
	}
	disk.PowerLoss(memdisk.Nothing)
	return o.again(disk, report)
}

// again checks that a second boot finds the records that the first boot found, followed by the
// record that check has appended in between.
func (o *owner) again(disk *memdisk.Disk, first wal.Report) error {
	log, report, err := wal.Open(disk, config(4))
	if err != nil {
		return fmt.Errorf("second boot: %w", err)
	}
	n := len(report.Records) - 1
	switch {
	case n < 0 || report.Records[n].Group != other:
		return fmt.Errorf("second boot: the record in between is lost; %s", report)
	case n != len(first.Records) && o.released == 0:
		return fmt.Errorf("second boot: %d records, expected %d; %s and %s",
			n, len(first.Records), first, report)
	case first.Damaged && !report.Untrusted(other, true):
		return fmt.Errorf("second boot: the log is no longer untrusted; %s and %s", first, report)
	}
	// If the directory sync of a release failed, the whole release may be undone. The log then begins
	// with additional records.
	if err := o.holds(log, report.Records[:n]); err != nil {
		return fmt.Errorf("second boot: %w; %s", err, report)
	}
	return nil
}

// holds returns an error unless the records that a boot has found match those that were stored.
func (o *owner) holds(log *wal.Log, found []wal.Recovered) error {
	first := 0
	if len(found) > 0 {
		first = slices.IndexFunc(o.records, func(r wal.Record) bool {
			return r.Head == found[0].Head
		})
	}
	end := first + len(found)
	switch {
	case first < 0:
		return errors.New("found a record that was never stored")
	case first > 0 && o.released == 0:
		return errors.New("records are missing although no release was requested")
	case end < o.kept():
		return fmt.Errorf("%d records of %d are lost", o.kept()-end, o.kept())
	case end > len(o.records):
		return errors.New("there are more records than were stored")
	}
	for i, r := range found {
		if err := same(log, r, o.records[first+i], first+i < o.kept()); err != nil {
			return err
		}
	}
	return nil
}

// same returns an error unless a recovered record equals want. mustSurvive says that the record had
// to survive the crash. Otherwise its body may be missing.
func same(log *wal.Log, found wal.Recovered, want wal.Record, mustSurvive bool) error {
	switch {
	case found.Head != want.Head:
		return fmt.Errorf("op %d is where op %d was stored", found.Op, want.Op)
	case !found.Present && mustSurvive:
		return fmt.Errorf("the body of op %d is lost", want.Op)
	case !found.Present:
		return nil
	}
	body := found.Body
	if found.Kind == wal.KindPrepare {
		var err error
		if body, err = log.Read(found.Group, found.ID()); err != nil {
			return err
		}
	}
	if !bytes.Equal(body, want.Body) {
		return fmt.Errorf("op %d has another body", want.Op)
	}
	return nil
}
