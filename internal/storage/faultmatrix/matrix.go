package faultmatrix

import (
	"errors"
	"fmt"

	"github.com/viewstamp/viewstamp/internal/storage"
	"github.com/viewstamp/viewstamp/internal/storage/memdisk"
)

// ErrInjected is the error of an operation into which the matrix has injected a fault.
var ErrInjected = errors.New("fault injected by the fault matrix")

// Trial is one run of the action under test, on its own disk.
type Trial struct {
	// Act is the action under test. Without a fault it must succeed.
	Act func() error
	// Crashed, if not nil, is called before Check. machine is true if the machine went down, and not
	// only the process, so that unsynced data may be lost.
	Crashed func(machine bool)
	// Check verifies the state after the crash. It gets the error that Act returned.
	Check func(actErr error) error
}

// Subject is an action that the matrix tests. New prepares a disk and returns the trial on it; an
// error means that the preparation itself did not work.
type Subject struct {
	Name string
	New  func(disk *memdisk.Disk) (Trial, error)
	// TornBytes is how many bytes at the start of a torn write take effect.
	TornBytes int
}

// Wrap wraps the disk under test, so that a test can add a defect and check that the matrix detects
// it.
type Wrap func(*memdisk.Disk) storage.Disk

// Unwrapped is the [Wrap] that returns the disk unchanged.
func Unwrapped(d *memdisk.Disk) storage.Disk { return d }

// Case is one combination of subject, fault, crash, disk operation and seed.
type Case struct {
	Subject, Fault, Crash string
	Operation             int
	Seed                  uint64
}

// String names the case in one line.
func (c Case) String() string {
	return fmt.Sprintf("%s: operation %d %s, then %s, seed %d",
		c.Subject, c.Operation, c.Fault, c.Crash, c.Seed)
}

// Result has the number of cases that were run, and the failures among them.
type Result struct {
	Cases    int
	Failures []Failure
}

// Failure is a case that went wrong.
type Failure struct {
	Case
	Err error
}

// crash is one way in which the process ends after the fault. apply does its damage to the disk.
// machine is set if the machine goes down too, and not only the process.
type crash struct {
	name    string
	apply   func(*memdisk.Disk)
	machine bool
	random  bool // The seed decides which unsynced data is lost.
}

var crashes = []crash{
	{"kill", (*memdisk.Disk).Kill, false, false},
	{
		"power loss of all unsynced", func(d *memdisk.Disk) { d.PowerLoss(memdisk.Nothing) },
		true, false,
	},
	{
		"power loss of nothing", func(d *memdisk.Disk) { d.PowerLoss(memdisk.Everything) },
		true, false,
	},
	{"power loss", func(d *memdisk.Disk) { d.PowerLoss(nil) }, true, true},
}

// Run tries all cases, and repeats each random one with the given number of seeds. A stride of n
// injects faults into every n-th disk operation only.
func Run(s Subject, seeds uint64, stride int) Result {
	var r Result
	for _, fault := range []struct {
		name  string
		fault memdisk.Fault
	}{
		{"fails before", memdisk.Fault{Err: ErrInjected}},
		{"fails after", memdisk.Fault{Err: ErrInjected, After: true}},
		{"is torn", memdisk.Fault{Err: ErrInjected, Bytes: s.TornBytes}},
	} {
		for _, crash := range crashes {
			for seed := range seeds {
				if seed > 0 && !crash.random {
					break
				}
				c := Case{Subject: s.Name, Fault: fault.name, Crash: crash.name, Seed: seed}
				r.row(s, c, fault.fault, crash, stride)
			}
		}
	}
	return r
}

// row runs the action once for each of its disk operations. Each run injects the fault into that
// operation, crashes, and checks the disk. With a stride above 1 it skips operations. The loop ends
// when the action finishes before it reaches the chosen operation.
func (r *Result) row(
	s Subject, c Case, fault memdisk.Fault, crash crash, stride int,
) {
	for ; ; c.Operation += stride {
		disk := memdisk.New(c.Seed)
		trial, err := s.New(disk)
		if err != nil {
			r.Failures = append(r.Failures, Failure{c, fmt.Errorf("prepare: %w", err)})
			return
		}
		injected := false
		n := 0
		disk.Inject(func(memdisk.Operation) *memdisk.Fault {
			n++
			if n-1 != c.Operation {
				return nil
			}
			injected = true
			return &fault
		})
		// During the action, a file that is closed before its sync loses its unsynced writes, as it can
		// on Linux.
		disk.EvictOnClose(true)
		actErr := trial.Act()
		disk.EvictOnClose(false)
		disk.Inject(nil)
		if !injected {
			if actErr != nil {
				r.Failures = append(r.Failures, Failure{c, fmt.Errorf("without a fault: %w", actErr)})
			}
			return
		}
		r.Cases++
		crash.apply(disk)
		if trial.Crashed != nil {
			trial.Crashed(crash.machine)
		}
		if err := trial.Check(actErr); err != nil {
			r.Failures = append(r.Failures, Failure{c, err})
		}
	}
}
