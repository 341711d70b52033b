package verify

import (
	"context"
	"os"
	"slices"

	"github.com/viewstamp/viewstamp/internal/storage/checkpoint/checkpointtest"
	"github.com/viewstamp/viewstamp/internal/storage/faultmatrix"
	"github.com/viewstamp/viewstamp/internal/storage/superblock/superblocktest"
	"github.com/viewstamp/viewstamp/internal/storage/wal/waltest"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
)

// Figures of the fault matrix: how many acts were struck, in how many cases.
const (
	FigureSubjects = "subjects"
	FigureCases    = "cases"
)

// faultMatrixVariable asks for every case, as it does in tests.
const faultMatrixVariable = "VIEWSTAMP_FAULT_MATRIX"

// faultSeeds is how often a whole matrix tries what is left to chance.
const faultSeeds = 8

// FaultMatrix is the section that strikes storage operations: of the write-ahead log (append,
// state record, roll, release, room given away, boot), of the superblock (format, update, boot)
// and of a host with both, snapshots and segments (append, roll, checkpoint, retention, boot). It
// takes process or machine down and compares what comes back with what was acknowledged. Of the
// host's operations every so manieth is struck. All cases where VIEWSTAMP_FAULT_MATRIX is set. The
// check "faults" counts the cases of all; the others are minor ones.
func FaultMatrix(stride int) runner.Section {
	seeds := uint64(1)
	if os.Getenv(faultMatrixVariable) != "" {
		seeds, stride = faultSeeds, 1
	}
	var section runner.Section
	parts := slices.Concat(
		waltest.Subjects(faultmatrix.Unwrapped),
		superblocktest.Subjects(faultmatrix.Unwrapped),
	)
	for _, subject := range parts {
		section.Jobs = append(section.Jobs, faultJob(subject, seeds, min(stride, 3)))
	}
	for _, subject := range checkpointtest.Subjects(faultmatrix.Unwrapped) {
		section.Jobs = append(section.Jobs, faultJob(subject, seeds, stride))
	}
	section.Finish = func(_ context.Context, checks []runner.Check) []runner.Check {
		sum := runner.Check{
			Name:      "faults",
			Engine:    runner.EngineSim,
			Figures:   runner.Figures{FigureSubjects: float64(len(checks))},
			Reproduce: "viewstamp verify",
			Status:    runner.Judge(checks),
		}
		for i := range checks {
			checks[i].Minor = true
			sum.Seconds += checks[i].Seconds
			sum.Figures[FigureCases] += checks[i].Figures[FigureCases]
		}
		if sum.Status != runner.Passed {
			sum.Reason = firstReason(checks)
		}
		return append([]runner.Check{sum}, checks...)
	}
	return section
}

func faultJob(subject faultmatrix.Subject, seeds uint64, stride int) runner.Job {
	return planJob(
		"faults/"+subject.Name,
		runner.EngineSim,
		func(_ context.Context, c *runner.Check) error {
			r := faultmatrix.Run(subject, seeds, stride)
			c.Figures[FigureCases] = float64(r.Cases)
			switch {
			case len(r.Failures) > 0:
				c.Fail("%d of %d cases failed; the first is %s: %v",
					len(r.Failures), r.Cases, r.Failures[0].Case, r.Failures[0].Err)
			case r.Cases == 0:
				c.Fail("no cases, expected some: no fault was injected")
			default:
				c.Status = runner.Passed
			}
			return nil
		},
	)
}
