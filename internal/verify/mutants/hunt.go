package mutants

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// The simulators.
const (
	// SimulatorCores is that of package internal/sim: real cores, whose disks keep what they say.
	SimulatorCores = "cores"
	// SimulatorNodes is that of package internal/sim/nodes: whole processes on disks that fail.
	SimulatorNodes = "nodes"
	// SimulatorWipes is that of cores, in groups of three and of five by turns, in which one replica
	// loses its disk in every run.
	SimulatorWipes = "wipes"
	// SimulatorRare is the same with what is rare: a disk that loses a part, slow checkpoints and
	// executions, questions for too much.
	SimulatorRare = "rare"
)

// simulators says which simulators run the code of a folder.
var simulators = []struct{ folder, names string }{
	{"impl/vsr/", SimulatorCores + "," + SimulatorRare + "," + SimulatorNodes},
	{"internal/storage/wal/", SimulatorNodes},
	{"internal/storage/superblock/", SimulatorNodes},
	{"internal/runtime/clienttable/", SimulatorNodes},
	{"internal/runtime/replica/", SimulatorNodes},
	{"internal/storage/checkpoint/", SimulatorNodes},
	{"internal/storage/segment/", SimulatorNodes},
	{"internal/runtime/statemachine/", SimulatorNodes},
	{"internal/broker/", SimulatorNodes},
	{"internal/runtime/groups/", SimulatorNodes},
	{"internal/runtime/placement/", SimulatorNodes},
	{"impl/client/session", SimulatorNodes},
	{"impl/wire/", SimulatorNodes},
}

// rulesOfLostDisks are about replicas whose disk is new (R16), or whose log is in doubt (R15).
var rulesOfLostDisks = []string{"R15", "R16"}

// Simulators returns the simulators that may find the mutant, with commas between them; empty if
// none runs its code.
func (p Patch) Simulators() string {
	for _, c := range p.Changes {
		for _, s := range simulators {
			if strings.HasPrefix(c.File, s.folder) {
				lost := func(rule string) bool { return slices.Contains(rulesOfLostDisks, rule) }
				if s.folder == "impl/vsr/" && slices.ContainsFunc(p.Rules, lost) {
					return SimulatorWipes + "," + s.names
				}
				return s.names
			}
		}
	}
	return ""
}

// Seeds is what a range of seeds of a simulator came to.
type Seeds struct {
	// Ran is how many of them ran.
	Ran uint64 `json:"ran"`
	// Failed is how many of them failed, where all ran ([Runner.Rate]).
	Failed uint64 `json:"failed"`
	// Seed is the first one that failed, or after which something has not been seen; 0 if there is
	// none. Simulator is the one that it failed in.
	Seed      uint64 `json:"seed"`
	Simulator string `json:"simulator"`
	// Failure says how it failed, or what all together have not seen; empty if nothing is wrong.
	Failure string `json:"failure"`
}

// Uncovered begins a failure that is of no single seed, but of all up to one.
const Uncovered = "coverage: no seed has seen "

// huntMax bounds the time of one hunt, the build left out: 2,000 seeds of three simulators can take
// an hour on a busy core.
const huntMax = 2 * time.Hour

// hunter is the program that is built with a mutant: a package of this tree.
const hunter = "./internal/verify/mutants/hunter"

// Hunt builds the simulators with a mutant, and looks for a seed up to seeds that fails only with
// it. It tries the seed that [SwarmFile] names first, and then all from 1 up. It waits while
// [AtOnceMax] others are tried.
//
// The verdict is Caught if a seed fails, or if all together have not seen what they should, and
// Survived if not.
func (r *Runner) Hunt(ctx context.Context, p Patch, seeds uint64) (Verdict, Seeds) {
	var found Seeds
	later := func() error { return nil } // Only the seed that fails is run without the patch.
	v := r.try(ctx, p, target{folder: hunter}, later, func(program string) (v Verdict, ran result) {
		if last, known := r.lastFind(p); known && last.Seed <= seeds {
			ran = r.hunt(ctx, last.Simulator, program, last.Seed, last.Seed)
			v, found = judgeHunt(ctx, ran)
		}
		if found.Failure == "" {
			ran = r.hunt(ctx, p.Simulators(), program, 1, seeds)
			v, found = judgeHunt(ctx, ran)
		}
		if v.Outcome != Caught {
			return v, ran
		}
		from := found.Seed
		if strings.HasPrefix(found.Failure, Uncovered) {
			from = 1
		}
		if err := r.huntsNothing(ctx, found.Simulator, from, found.Seed); err != nil {
			v, found = broken(ctx, fmt.Errorf("without the patch: %w", err)), Seeds{}
		}
		return v, ran
	})
	return v, found
}

// lastFind returns the seed and the simulator that found a mutant when the table was written. They
// only shorten the search, so a table that cannot be read is no error.
func (r *Runner) lastFind(p Patch) (last Seeds, known bool) {
	text, err := os.ReadFile(filepath.Join(r.root, filepath.FromSlash(SwarmFile)))
	if err != nil {
		return Seeds{}, false
	}
	table, err := ReadSwarm(string(text))
	last = table[p.Name]
	return last, err == nil && last.Failure != ""
}

func (r *Runner) hunt(ctx context.Context, names, program string, from, to uint64) result {
	return r.start(ctx, huntMax, r.root, program, names, fmt.Sprint(from), fmt.Sprint(to))
}

// judgeHunt says what a hunt has found.
func judgeHunt(ctx context.Context, ran result) (Verdict, Seeds) {
	var found Seeds
	switch err := json.Unmarshal([]byte(ran.output), &found); {
	case ctx.Err() != nil:
		return Verdict{Outcome: Ended, Reason: context.Cause(ctx).Error()}, Seeds{}
	case ran.late:
		return Verdict{
			Outcome: Ended, Reason: fmt.Sprintf("the seeds did not finish within %s", ran.limit),
		}, Seeds{}
	case ran.err != nil:
		return Verdict{Outcome: Broken, Reason: ran.err.Error()}, Seeds{}
	case err != nil:
		return Verdict{
			Outcome: Broken, Output: ran.output,
			Reason: fmt.Sprintf("the seeds end with status %d, expected a report; they print %q",
				ran.status, lastLine(ran.output)),
		}, Seeds{}
	case found.Failure == "":
		return Verdict{
			Outcome: Survived, Reason: fmt.Sprintf("it survived %d seeds", found.Ran),
		}, found
	}
	return Verdict{Outcome: Caught}, found
}

// huntsNothing says which of the seeds fails on the tree as it is. They are run once.
func (r *Runner) huntsNothing(ctx context.Context, names string, from, to uint64) error {
	command := fmt.Sprintf("%s %d %d", names, from, to)
	return r.unpatched(ctx, target{folder: hunter}, command, func(program string) error {
		v, found := judgeHunt(ctx, r.hunt(ctx, names, program, from, to))
		switch v.Outcome {
		case Survived:
		case Caught:
			return fmt.Errorf("seed %d of %s fails: %s", found.Seed, found.Simulator, found.Failure)
		case Elsewhere, Broken, Ended:
			return fmt.Errorf("run seeds: %s", v.Reason)
		}
		return nil
	})
}
