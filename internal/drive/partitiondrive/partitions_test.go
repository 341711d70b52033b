package partitiondrive_test

import (
	"context"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/drive"
	"github.com/viewstamp/viewstamp/internal/drive/partitiondrive"
	model "github.com/viewstamp/viewstamp/internal/models/partitionlog"
	"github.com/viewstamp/viewstamp/internal/storage/wal"
)

func TestTheLogsFollowEdgesOfSmallGraphs(t *testing.T) {
	t.Parallel()
	for _, b := range partitiondrive.Graphs() {
		t.Run(b.Name, func(t *testing.T) {
			t.Parallel()
			sum, err := partitiondrive.FollowEdges(context.Background(), b, wal.RecoverVerified, 11)
			require.NoError(t, err)
			t.Logf("%+v", sum)
			assert.Positive(t, sum.Reads)
			assert.Positive(t, sum.Torn)
			assert.Positive(t, sum.Doubts)
		})
	}
}

func TestTheLogsFollowRandomWalks(t *testing.T) {
	t.Parallel()
	const walks = 50
	for _, b := range partitiondrive.Large() {
		t.Run(b.Name, func(t *testing.T) {
			t.Parallel()
			var sum partitiondrive.Counts
			for seed := range uint64(walks) {
				b.Config.Detaches = seed%2 == 1
				counts, err := partitiondrive.FollowWalk(b, wal.RecoverVerified, seed)
				require.NoError(t, err)
				drive.Add(&sum, counts)
			}
			t.Logf("%+v", sum)
			assert.Greater(t, sum.Boots, walks)
			assert.Greater(t, sum.Torn, walks/10)
			assert.Greater(t, sum.Doubts, walks/10)
		})
	}
}

// A log with a defect is found: iggy#4632.
func TestARecoveryThatCutsToTheFrontierIsFound(t *testing.T) {
	t.Parallel()
	for seed := range uint64(50) {
		for _, b := range partitiondrive.Large() {
			if _, err := partitiondrive.FollowWalk(b, wal.RecoverToFrontier, seed); err != nil {
				var mismatch *drive.Mismatch
				require.ErrorAs(t, err, &mismatch)
				assert.Contains(t, mismatch.What, "the log of the")
				t.Log(err)
				return
			}
		}
	}
	assert.Fail(t, "the defect was not found")
}

// notOfTheDisk are the mutants whose defect is a vote or a promise: the logs do as they are told.
var notOfTheDisk = map[model.Bug]bool{
	model.FirstNotLongest: true, model.OneSurvivorIsEnough: true, model.NackAfterRestart: true,
	model.AcknowledgedInMemory: true, model.PolicyOfFirstRecord: true,
}

// A defect of the model's disk or recovery is told apart from the logs that run.
func TestEveryMutantOfTheDiskIsToldApart(t *testing.T) {
	t.Parallel()
	const walks = 200
	for _, bug := range model.Bugs() {
		t.Run(string(bug), func(t *testing.T) {
			t.Parallel()
			for seed := range uint64(walks) {
				for _, b := range partitiondrive.Large() {
					b.Config.Bugs, b.Config.Detaches = []model.Bug{bug}, bug == model.TrustSameBoot
					_, err := partitiondrive.FollowWalk(b, wal.RecoverVerified, seed)
					if notOfTheDisk[bug] {
						require.NoError(t, err)
					} else if err != nil {
						t.Log(err)
						return
					}
				}
				if notOfTheDisk[bug] && seed == walks/20 {
					return
				}
			}
			assert.Fail(t, "the mutant was followed")
		})
	}
}
