package verify

import (
	"github.com/viewstamp/viewstamp/internal/drive/partitiondrive"
	"github.com/viewstamp/viewstamp/internal/storage/wal"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
)

// Keys of Check.Figures of the jobs that follow walks.
const (
	FigureWalks      = "walks"
	FigureSteps      = "steps"
	FigureRecoveries = "recoveries"
	FigureReads      = "reads"
	FigureTorn       = "torn"
)

// Partitions is the job that drives write-ahead logs along random walks of the model of
// PartitionLog.tla, so many at each bound: kills and power losses of one replica, a quorum, all.
// A recovery that cuts to the frontier, iggy#4632, must be found.
func Partitions(walks uint64) runner.Job {
	type counts = partitiondrive.Counts
	return walksJob("partitions/walks", walks, comparison[partitiondrive.Bound, counts]{
		bounds: partitiondrive.Large(),
		follow: func(b partitiondrive.Bound, seed uint64) (counts, error) {
			return partitiondrive.FollowWalk(b, wal.RecoverVerified, seed)
		},
		defect: "a recovery that cuts to the frontier",
		defective: func(b partitiondrive.Bound, seed uint64) (counts, error) {
			return partitiondrive.FollowWalk(b, wal.RecoverToFrontier, seed)
		},
		counted: func(sum counts, f runner.Figures) string {
			f[FigureSteps], f[FigureRecoveries] = float64(sum.Steps), float64(sum.Boots)
			f[FigureReads], f[FigureTorn] = float64(sum.Reads), float64(sum.Torn)
			if sum.Boots == 0 || sum.Torn == 0 {
				return "boots and torn batches"
			}
			return ""
		},
	})
}
