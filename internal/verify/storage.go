package verify

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/viewstamp/viewstamp/internal/drive/journaldrive"
	disk "github.com/viewstamp/viewstamp/internal/storage"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
)

// Keys of Check.Figures of the storage jobs.
const (
	FigureEdges      = "edges"
	FigureWalks      = "walks"
	FigureSteps      = "steps"
	FigureRecoveries = "recoveries"
	FigureSnapshots  = "snapshots"
	FigureReleases   = "releases"
	FigureMoves      = "moves"
	// FigureTrusting counts the recoveries whose log the code trusts and the spec does not.
	FigureTrusting = "trusting"
)

// StorageSizes say how much of the storage is compared with spec/Journal.tla.
type StorageSizes struct {
	// EdgesStride is which of the paths over a graph are followed: every so manieth.
	EdgesStride int
	// DeepStride is the same for graphs that are too large for every edge; 0: none of them.
	DeepStride int
	// Walks is the number of random walks at each large bound, without checkpoints, with them, and
	// of several groups, Recordings that of the runs that the model must explain.
	Walks, Recordings uint64
}

// recordedBoots is how often the process of a recording boots.
const recordedBoots = 6

// Storage are the jobs that drive write-ahead log and superblock along the model's paths, and
// have the model explain what they do by themselves.
func Storage(sizes StorageSizes) []runner.Job {
	return []runner.Job{
		storageJob("storage/edges", runner.EngineReplay, sizes, followEdges),
		storageJob("storage/walks", runner.EngineReplay, sizes, followEach(journaldrive.Large(),
			journaldrive.FollowWalk, journaldrive.Production, FigureTrusting)),
		storageJob("storage/checkpoints", runner.EngineReplay, sizes, followEach(journaldrive.Kept(),
			journaldrive.FollowKept, journaldrive.Production,
			FigureTrusting, FigureSnapshots, FigureReleases)),
		storageJob("storage/groups", runner.EngineReplay, sizes, followEach(journaldrive.GroupsBounds(),
			journaldrive.FollowGroups, journaldrive.ProductionGroups, FigureReleases, FigureMoves)),
		storageJob("storage/recorded", runner.EngineConform, sizes, explainRecordings),
		storageJob("storage/recorded-groups", runner.EngineConform, sizes, explainGroups),
		storageControl(),
	}
}

// lazyLog is a log with a defect: it flushes nothing.
type lazyLog struct{ journaldrive.Log }

// Sync does nothing.
func (lazyLog) Sync() error { return nil }

// lazyGroupsLog is the same of several groups.
type lazyGroupsLog struct{ journaldrive.GroupsLog }

// Sync does nothing.
func (lazyGroupsLog) Sync() error { return nil }

func lazyGroups(
	d disk.Disk,
	boot journaldrive.Boot,
) (journaldrive.GroupsLog, journaldrive.GroupsFound, error) {
	l, found, err := journaldrive.ProductionGroups(d, boot)
	return lazyGroupsLog{l}, found, err
}

// storageControl is the negative control: both directions must find a log that flushes nothing.
func storageControl() runner.Job {
	const seeds = 20
	lazy := func(d disk.Disk, boot journaldrive.Boot) (journaldrive.Log, journaldrive.Found, error) {
		l, found, err := journaldrive.Production(d, boot)
		return lazyLog{l}, found, err
	}
	ways := map[string]func(seed uint64) error{
		"walk": func(seed uint64) error {
			_, err := journaldrive.FollowWalk(journaldrive.Large()[0], lazy, seed)
			return err
		},
		"recording": func(seed uint64) error {
			r, err := journaldrive.NewRecording(lazy, true, seed, recordedBoots)
			if err == nil {
				_, err = journaldrive.Explain(r)
			}
			return err
		},
		"recording of groups": func(seed uint64) error {
			b := journaldrive.GroupsRecordingBounds()[0]
			r, _, err := journaldrive.NewGroupsRecording(b.Config, lazyGroups, seed, recordedBoots)
			if err == nil {
				_, err = journaldrive.ExplainGroups(b.Config, r)
			}
			return err
		},
	}
	return planJob(
		"control/storage",
		runner.EngineConform,
		func(_ context.Context, c *runner.Check) error {
			c.Status = runner.Passed
			for _, name := range slices.Sorted(maps.Keys(ways)) {
				rejected := 0.0
				for seed := range uint64(seeds) {
					if ways[name](seed) != nil {
						rejected++
					}
				}
				if rejected == 0 {
					c.Fail("a WAL that never syncs was not caught by any %s of %d", name, seeds)
				}
				c.Figures[runner.FigureRejected] += rejected
			}
			return nil
		},
	)
}

func storageJob(
	name, engine string, sizes StorageSizes,
	run func(context.Context, *runner.Check, StorageSizes) error,
) runner.Job {
	job := runner.Job{Name: name, Engine: engine, Reproduce: "viewstamp verify"}
	job.Run = func(ctx context.Context) []runner.Check {
		c := job.Empty()
		c.Status = runner.Passed
		err := run(ctx, &c, sizes)
		switch {
		case ctx.Err() != nil:
			return []runner.Check{runner.Errored(job.Name, job.Engine, job.Reproduce, ctx.Err())}
		case err != nil:
			c.Fail("%v", err)
		case c.Figures[FigureRecoveries] == 0:
			c.FailVacuous("recoveries")
		}
		return []runner.Check{c}
	}
	return job
}

// addStorage adds the steps, the recoveries and the extra figures to a check.
func addStorage(c *runner.Check, n journaldrive.Counts, extra ...string) {
	counts := map[string]int{
		FigureSteps: n.Steps, FigureRecoveries: n.Recoveries, FigureEdges: n.Edges,
		FigureTrusting: n.Trusting, FigureSnapshots: n.Snapshots, FigureReleases: n.Releases,
		FigureMoves: n.Moves,
	}
	for _, key := range append([]string{FigureSteps, FigureRecoveries}, extra...) {
		c.Figures[key] += float64(counts[key])
	}
}

func followEdges(ctx context.Context, c *runner.Check, sizes StorageSizes) error {
	follow := func(bounds []journaldrive.Bound, stride int) error {
		for _, b := range bounds {
			counts, err := journaldrive.FollowEdges(ctx, b, journaldrive.Production, stride)
			addStorage(c, counts, FigureEdges, FigureTrusting)
			if err != nil {
				return err
			}
		}
		return nil
	}
	if err := follow(journaldrive.Graphs(), sizes.EdgesStride); err != nil || sizes.DeepStride == 0 {
		return err
	}
	return follow(journaldrive.Deep(), sizes.DeepStride)
}

// followEach returns the work that follows walks at each bound. extra is passed to addStorage.
func followEach[B, M any](
	bounds []B, follow func(B, M, uint64) (journaldrive.Counts, error), maker M, extra ...string,
) func(context.Context, *runner.Check, StorageSizes) error {
	return func(ctx context.Context, c *runner.Check, sizes StorageSizes) error {
		for _, b := range bounds {
			for seed := uint64(0); seed < sizes.Walks && ctx.Err() == nil; seed++ {
				counts, err := follow(b, maker, seed)
				addStorage(c, counts, extra...)
				if err != nil {
					return err
				}
				c.Figures[FigureWalks]++
			}
		}
		if slices.Contains(extra, FigureMoves) && c.Figures[FigureMoves] == 0 {
			c.FailVacuous(FigureMoves)
		}
		return nil
	}
}

func explainRecordings(ctx context.Context, c *runner.Check, sizes StorageSizes) error {
	for seed := uint64(0); seed < sizes.Recordings && ctx.Err() == nil; seed++ {
		r, err := journaldrive.NewRecording(journaldrive.Production, seed%2 == 0, seed, recordedBoots)
		if err != nil {
			return err
		}
		done, err := journaldrive.Explain(r)
		if err != nil {
			return err
		}
		c.Figures[runner.FigureTraces]++
		c.Figures[runner.FigureEvents] += float64(done.Lines)
		c.Figures[FigureRecoveries] += float64(done.Boots)
		c.Figures[FigureTrusting] += float64(done.Trusting)
	}
	return nil
}

// explainGroups has the model explain runs with checkpoints and releases, of several groups.
func explainGroups(ctx context.Context, c *runner.Check, sizes StorageSizes) error {
	for _, b := range journaldrive.GroupsRecordingBounds() {
		for seed := uint64(0); seed < sizes.Recordings && ctx.Err() == nil; seed++ {
			r, counts, err := journaldrive.NewGroupsRecording(
				b.Config, journaldrive.ProductionGroups, seed, recordedBoots)
			if err != nil {
				return err
			}
			done, err := journaldrive.ExplainGroups(b.Config, r)
			if err != nil {
				return fmt.Errorf("recording %d of %s: %w", seed, b.Name, err)
			}
			c.Figures[runner.FigureTraces]++
			c.Figures[runner.FigureEvents] += float64(done.Lines)
			c.Figures[FigureRecoveries] += float64(done.Boots)
			c.Figures[FigureSnapshots] += float64(counts.Snapshots)
			c.Figures[FigureReleases] += float64(counts.Releases)
			c.Figures[FigureMoves] += float64(counts.Moves)
		}
	}
	for _, needed := range []string{FigureSnapshots, FigureReleases, FigureMoves} {
		if c.Figures[needed] == 0 {
			c.FailVacuous(needed)
		}
	}
	return nil
}
