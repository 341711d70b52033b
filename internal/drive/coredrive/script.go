package coredrive

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/viewstamp/viewstamp/internal/judge/corerun"
	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/model/core"
)

// A script names the action and the replica of each step, and leaves the choices open. It is a run
// of CoreRuns.tla, or a mutant's counterexample. This file searches its behaviours, depth first,
// for one that the hosts follow. A host cannot be forked, so the search goes back by playing the
// earlier steps again.

// Outcome is how the play of a script has ended.
type Outcome uint8

const (
	// Followed means that the hosts have taken every step of a correct script.
	Followed Outcome = iota + 1
	// Refused means that they have taken every step before the bad step of a mutant, and not that.
	Refused
	// Stuck means that no input has made them take an earlier step.
	Stuck
	// Rejected means that the run has failed, as [Result].Failure says.
	Rejected
)

// Attempt is the behaviour of a script in which the hosts have got furthest.
type Attempt struct {
	// Outcome is how it has ended.
	Outcome Outcome
	// Steps are the steps of the script that the hosts have taken.
	Steps []Taken
	// Next is the step that follows those, unless the script has ended. For [Refused] it is the bad
	// step.
	Next string
	// Objection is why Core does not take that step. It is empty unless that is the bad step.
	Objection string
	// Instead is set if the hosts take the action of the bad step, but only as Core allows it.
	Instead bool
	// Run has the steps that the hosts were asked for. [Play] repeats the attempt with it.
	Run Run
	// Failure is that of the run, for [Rejected].
	Failure string
}

// position is a node of the script that agrees with all steps so far.
type position struct {
	// node is that node.
	node *corerun.Node
	// owed has a bit for each required case that no step has taken yet.
	owed uint
}

// branch is one way for the hosts to go on. It stands for all edges that hosts cannot tell apart.
type branch struct {
	Taken

	// objection is that of its edges.
	objection string
	// steps are the ways to ask for it. Only a Restart has several.
	steps []Step
	// commit is the commit number of a LearnCommit.
	commit core.Op
	// next has the ends of its edges.
	next []position
}

// progress is what the hosts have done so far.
type progress struct {
	// asked are the steps that they were asked for.
	asked []Step
	// matched are the steps of the script that they have taken.
	matched []Taken
	// ahead are the steps that they have taken before the script came to them.
	ahead []Taken
}

// follower searches the behaviours of one script.
type follower struct {
	// settings is the run without steps.
	settings Run
	// required are the cases that the behaviour must take.
	required []string
	// excluded is a case that it must not take, or "".
	excluded string
	// viable has, for some positions, whether a behaviour from there takes the owed cases.
	viable map[position]bool
	// hosts have played the steps in played.
	hosts *cluster
	// played are the steps that hosts were asked for.
	played []Step
	// best is the attempt that has got furthest.
	best Attempt
}

// Follow plays a script on correct hosts, or on hosts with the defect that [DefectOf] names.
//
// Errors: Core itself cannot complete the script, or ctx has ended.
func Follow(ctx context.Context, script *corerun.Run, defect string) (Attempt, error) {
	f := &follower{
		required: requiredCases[script.Name], excluded: excludedCase[script.Name],
		viable: map[position]bool{},
	}
	first := position{script.Start(), 1<<len(f.required) - 1}
	if !f.isViable(first) {
		return Attempt{}, fmt.Errorf("play run %s: no behaviour of Core completes it and takes the "+
			"cases %v", script.Name, f.required)
	}
	f.settings = settingsOf(script, first.node.State.Config)
	f.settings.Defect = defect
	f.hosts = start(&f.settings)
	defer func() { f.hosts.stop() }()
	f.follow(ctx, []position{first}, progress{ahead: slices.Clone(f.hosts.taken)})
	return f.best, ctx.Err()
}

func settingsOf(script *corerun.Run, constants *core.Config) Run {
	run := Run{
		Replicas: script.Replicas, Replicated: constants.Replicated, Checkpoints: script.Checkpoints,
	}
	if len(constants.Voters) > 1 || constants.VotersOf(0).Count() < script.Replicas {
		for _, first := range slices.Sorted(maps.Keys(constants.Voters)) {
			run.Voters = append(run.Voters, constants.Voters[first])
		}
	}
	return run
}

// after returns the position after an edge. It has no node if the edge is excluded.
func (f *follower) after(from position, e *corerun.Edge) position {
	if slices.Contains(e.Cases, f.excluded) {
		return position{}
	}
	for i, name := range f.required {
		if slices.Contains(e.Cases, name) {
			from.owed &^= 1 << i
		}
	}
	return position{e.To, from.owed}
}

func (f *follower) isViable(at position) bool {
	viable, known := f.viable[at]
	if !known && at.node != nil {
		viable = at.owed == 0 || slices.ContainsFunc(at.node.Next, func(e corerun.Edge) bool {
			return f.isViable(f.after(at, &e))
		})
		f.viable[at] = viable
	}
	return viable
}

// branchesAt returns the ways to go on from some positions.
func (f *follower) branchesAt(positions []position) (all []*branch) {
	for _, at := range positions {
		for i := range at.node.Next {
			e := &at.node.Next[i]
			next := f.after(at, e)
			if !f.isViable(next) {
				continue
			}
			b := newBranch(at.node.State, e)
			j := slices.IndexFunc(all, func(other *branch) bool {
				return other.Taken == b.Taken && (other.objection == "") == (b.objection == "")
			})
			if j < 0 {
				j, all = len(all), append(all, b)
			}
			if !slices.Contains(all[j].next, next) {
				all[j].next = append(all[j].next, next)
			}
		}
	}
	return all
}

func newBranch(before *core.State, e *corerun.Edge) *branch {
	n := numbering{before.Config}
	b := &branch{Taken: n.taken(&e.Step), objection: e.Objection, commit: e.Commit}
	b.steps = []Step{{Choice: b.Choice}}
	if r := &before.Replicas[e.Replica]; e.Kind == core.Restart {
		b.steps = lists.Map(n.crashes(r, e.Report, r.Faults), func(crash Crash) Step {
			return Step{b.Choice, crash}
		})
	}
	return b
}

// follow plays the rest of a script. It reports whether the search is over.
func (f *follower) follow(ctx context.Context, at []position, p progress) bool {
	branches := f.branchesAt(at)
	if branches == nil {
		return f.conclude(p)
	}
	if bad := lists.Filter(branches, func(b *branch) bool { return b.objection != "" }); bad != nil {
		f.refuse(bad, p)
		return true
	}
	if f.best.Outcome == 0 || len(p.matched) > len(f.best.Steps) {
		f.end(Stuck, p).Next = branches[0].String()
	}
	// A step that was asked for one branch can take another, which is then not tried again.
	isTried, isAsked := map[Taken]bool{}, map[string]bool{}
	for _, wanted := range branches {
		for _, step := range wanted.steps {
			if isAsked[step.String()] || isTried[wanted.Taken] {
				continue
			}
			isAsked[step.String()] = true
			next, b := f.take(p, wanted, &step, branches)
			if f.isOver(ctx, next, wanted) {
				return true
			}
			if b == nil || isTried[b.Taken] {
				continue
			}
			if isTried[b.Taken] = true; f.follow(ctx, b.next, next) {
				return true
			}
		}
	}
	return false
}

// take asks for a step, unless the hosts need no input for the wanted branch. It returns the branch
// that they have taken, or nil. On the way to it they may take only minor steps.
func (f *follower) take(
	p progress, wanted *branch, step *Step, branches []*branch,
) (progress, *branch) {
	f.goTo(p.asked)
	commit := f.hosts.nodes[step.Replica].model().CommitMax
	switch early := slices.Index(p.ahead, wanted.Taken); {
	case early >= 0:
		p.ahead = slices.Delete(slices.Clone(p.ahead), early, early+1)
	case wanted.Kind == core.Damage: // The boot or the read that shows the fault also causes it.
	case wanted.Kind == core.LearnCommit && commit >= wanted.commit: // It has come with a log.
	default:
		taken := f.ask(step).Taken
		p.asked = slices.Clone(f.played)
		at := slices.IndexFunc(taken, func(t Taken) bool {
			return t.Choice == step.Choice || !t.isMinor()
		})
		i := slices.IndexFunc(branches, func(b *branch) bool { return at >= 0 && b.Taken == taken[at] })
		if i < 0 {
			return p, nil
		}
		p.ahead, wanted = slices.Concat(p.ahead, taken[:at], taken[at+1:]), branches[i]
	}
	p.matched = append(slices.Clip(p.matched), wanted.Taken)
	return p, wanted
}

func (f *follower) ask(step *Step) Played {
	f.played = append(f.played, *step)
	return f.hosts.play(step)
}

// goTo brings the hosts into the state after some steps, which they have played before.
func (f *follower) goTo(steps []Step) {
	if len(f.played) == len(steps) { // The search goes depth first, so they are the same steps.
		return
	}
	f.hosts.stop()
	f.hosts, f.played = start(&f.settings), nil
	for i := range steps {
		f.ask(&steps[i])
	}
}

// end makes the present attempt the best one, and returns it.
func (f *follower) end(outcome Outcome, p progress) *Attempt {
	f.best = Attempt{Outcome: outcome, Steps: p.matched, Run: f.settings}
	f.best.Run.Steps = p.asked
	return &f.best
}

// isOver ends the search if the hosts have failed, or if its time is up.
func (f *follower) isOver(ctx context.Context, p progress, at *branch) bool {
	if f.hosts.failure != "" {
		f.end(Rejected, p).Next = at.String()
		f.best.Failure = f.hosts.failure
	}
	return f.hosts.failure != "" || ctx.Err() != nil
}

// conclude ends the play of a correct script, unless the hosts have missed a required case. A step
// leaves out some choices, so they can have taken another case than the model.
func (f *follower) conclude(p progress) bool {
	f.goTo(p.asked)
	for _, name := range f.required {
		if f.hosts.cases[name] == 0 {
			f.end(Stuck, p).Next = "a step of the case " + name
			return false
		}
	}
	f.end(Followed, p)
	f.settle()
	return true
}

// refuse asks for a bad step in each of its ways. The hosts must not take it as the mutant does. A
// defect may show only later, so they are then asked for the rest of the script.
func (f *follower) refuse(bad []*branch, p progress) {
	isAsked := map[string]bool{}
	var first Attempt
	for _, b := range bad {
		for _, step := range b.steps {
			if isAsked[step.String()] {
				continue
			}
			isAsked[step.String()] = true
			f.goTo(p.asked)
			instead := f.ask(&step).IsTaken || slices.Contains(p.ahead, b.Taken)
			for rest := f.branchesAt(b.next); rest != nil; rest = f.branchesAt(rest[0].next) {
				if rest[0].Kind != core.Damage {
					f.ask(&rest[0].steps[0])
				}
			}
			a := f.end(Refused, p)
			a.Next, a.Objection, a.Instead, a.Run.Steps = b.String(), b.objection, instead, f.played
			if f.settle(); a.Outcome == Rejected {
				return
			}
			if first.Outcome == 0 {
				first = *a
			}
		}
	}
	f.best = first
}

// settle gives the hosts a fair network after the best attempt.
func (f *follower) settle() {
	if f.hosts.settle(); f.hosts.failure != "" {
		f.best.Outcome, f.best.Failure = Rejected, f.hosts.failure
	}
}
