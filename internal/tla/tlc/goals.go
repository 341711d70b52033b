package tlc

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/tla/tlccfg"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// Goal is a definition of the root module that some state or step should satisfy.
type Goal struct {
	Name string
	// IsAction says that it is about a step.
	IsAction bool
}

// Each goal gets an invariant or an action property that is always true. It prints the goal's
// number when the goal first holds, and notes that in a register. To get a run there, one more
// formula follows, which is false once after each new hit. TLC prints the run, and its option
// -continue lets the search go on. A goal's own formula cannot be the false one, because TLC tests
// no further invariant in a state that breaks one.
//
// The registers are far above those that a spec would use. Tick differs at each use, so a step that
// changes nothing is tested too.
//
// TLC tests its invariants and action properties also after a step that an ACTION_CONSTRAINT
// forbids. Under such a constraint, the action property of a goal therefore tests the constraint
// too, and the invariant of a goal tests only the initial states. Versions of TLC give those the
// level 0 or 1, so IsInitial keeps the first level that it has seen.
const (
	watchedModule = "ViewstampWatched"
	watchName     = "ViewstampWatch"
	watchModule   = "ViewstampWatches"
	watchText     = "---- MODULE " + watchModule + ` ----
EXTENDS Naturals, TLC
Ticks == 60000
Hits == 60001
Shown == 60002
SecondLevel == 60003
HitsOf(g) == 60004 + g
Reset(n) == \A i \in Ticks..HitsOf(n) : TLCSet(i, 0)
Count(i) == TLCSet(i, TLCGet(i) + 1)
Tick(i) == IF Count(i) THEN TLCGet(i) ELSE 0
IsInitial == IF TLCGet(SecondLevel) = 0 THEN TLCSet(SecondLevel, TLCGet("level") + 1)
             ELSE TLCGet("level") < TLCGet(SecondLevel)
IsOpen(g) == TLCGet(HitsOf(g)) = 0
Hit(g) == Count(HitsOf(g)) /\ Count(Hits) /\ PrintT(<<"` + watchName + `", g>>)
AllShown(n) == IF TLCGet(Shown) = TLCGet(Hits) THEN TRUE
               ELSE ~(TLCSet(Shown, TLCGet(Hits)) /\ (TLCGet(Hits) = n => TLCSet("exit", TRUE)))
====
`
	// firstGoalLine is the line of the watching module that tests the first goal. Each has one line.
	firstGoalLine = 5
)

var (
	hitLine     = regexp.MustCompile(`^<<"` + watchName + `", (\d+)>>`)
	watchLine   = regexp.MustCompile(`[Ll]ine (\d+), col[^\n]* (?:in|of module) ` + watchedModule)
	watchFailed = regexp.MustCompile(`Evaluating (?:invariant|action property) ` + watchName +
		`(\d+)\w* failed\. ?`)
	watchPlace = regexp.MustCompile(watchedModule + `\.tla:\d+: | ?line \d+, col \d+ to line \d+, ` +
		`col \d+ of module ` + watchedModule)
)

// showsRuns reports whether each goal gets a run. Several workers would mix their runs up.
func (j Job) showsRuns() bool { return j.SeeksGoals && j.workers() == 1 }

// watched returns the job with the modules and the cfg that [Job.Goals] needs.
func (j Job) watched() Job {
	if len(j.Goals) == 0 {
		return j
	}
	text := fmt.Sprintf("ViewstampW == INSTANCE %s\nASSUME ViewstampW!Reset(%d)", watchModule,
		len(j.Goals))
	j.lazy = slices.Clone(j.lazy)
	watch := func(suffix any, formula string, isAction bool) {
		name, keyword := fmt.Sprint(watchName, suffix), tlccfg.Invariant
		if isAction {
			formula, keyword = "[]["+formula+"]_(ViewstampW!Tick(ViewstampW!Ticks))", tlccfg.Property
		}
		text += " " + name + " == " + formula
		j.Config += "\n" + keyword + " " + name + "\n"
		j.lazy = append(j.lazy, name)
	}
	constraints := tlccfg.Parse(j.Config).Names("ACTION_CONSTRAINT")
	for i, goal := range j.Goals {
		text += "\n"
		switch {
		case goal.IsAction:
			watch(i, hitIf(i, append([]string{goal.Name}, constraints...)...), true)
		case len(constraints) == 0:
			watch(i, hitIf(i, goal.Name), false)
		default:
			watch(i, hitIf(i, "ViewstampW!IsInitial", goal.Name), false)
			watch(fmt.Sprint(i, "After"), hitIf(i, append([]string{goal.Name + "'"}, constraints...)...),
				true)
		}
	}
	if j.showsRuns() {
		text += "\n"
		allShown := fmt.Sprintf("ViewstampW!AllShown(%d)", len(j.Goals))
		watch("States", allShown, false)
		isAction := func(goal Goal) bool { return goal.IsAction }
		if len(constraints) > 0 || slices.ContainsFunc(j.Goals, isAction) {
			watch("Steps", allShown, true)
		}
	}
	j = j.extended(watchedModule, text, lists.Map(j.Goals, func(g Goal) string { return g.Name })...)
	j.Files[watchModule+".tla"] = []byte(watchText)
	return j
}

// hitIf returns a formula that notes the first hit of a goal if all conditions hold.
func hitIf(goal int, conditions ...string) string {
	formula := fmt.Sprintf("ViewstampW!Hit(%d)", goal)
	for _, condition := range slices.Backward(conditions) {
		formula = fmt.Sprintf("IF %s THEN (%s) ELSE TRUE", condition, formula)
	}
	return fmt.Sprintf("IF ViewstampW!IsOpen(%d) THEN (%s) ELSE TRUE", goal, formula)
}

// errAllReached ends a search by several workers, each of which knows only its own hits.
var errAllReached = errors.New("each goal is reached")

// goalListener takes what TLC says about goals out of its output.
type goalListener struct {
	listener
	job  Job
	stop func(cause error)
	// reached is [Outcome.Reached].
	reached map[string][]TraceStep
	// fresh names the goals whose run comes next, and current those whose run TLC is printing.
	fresh, current []string
}

func (g *goalListener) onLine(line string) {
	match := hitLine.FindStringSubmatch(line)
	if match == nil || parseCount(match[1]) >= len(g.job.Goals) {
		g.listener.onLine(line)
		return
	}
	goal := g.job.Goals[parseCount(match[1])]
	if _, isKnown := g.reached[goal.Name]; isKnown {
		return
	}
	g.reached[goal.Name], g.fresh = nil, append(g.fresh, goal.Name)
	if g.job.OnGoal != nil {
		g.job.OnGoal(goal)
	}
	if g.job.SeeksGoals && !g.job.showsRuns() && len(g.reached) == len(g.job.Goals) {
		g.stop(errAllReached)
	}
}

func (g *goalListener) onMessage(m message) {
	header, state, _ := strings.Cut(m.text, "\n")
	isViolation := slices.Contains(
		[]int{codeInvariantViolated, codeActionProperty, codeInvariantInitial}, m.code)
	switch {
	case isViolation && g.job.showsRuns():
		g.current, g.fresh = g.fresh, nil
		if m.code == codeInvariantInitial {
			g.extendRuns("", state)
		}
	case g.current != nil && m.code == codeState:
		g.extendRuns(stepAction(header), state)
	case g.current != nil && m.code == codeTraceFollows:
	default:
		if m.severity == severityError { // The states that follow lead to an error.
			g.current = nil
		}
		g.listener.onMessage(m)
	}
}

func (g *goalListener) extendRuns(action, state string) {
	for _, name := range g.current {
		g.reached[name] = append(g.reached[name], newStep(action, state))
	}
}

// GoalError says that a goal has no value in some state or step, or is no predicate.
type GoalError struct {
	Goal Goal
	// Message is TLC's reason.
	Message string
}

// Error returns TLC's reason.
func (e *GoalError) Error() string { return e.Message }

// blameGoal returns a *[GoalError] in place of a failure that has occurred within a goal. TLC names
// the formula that has failed, or the expressions that it was evaluating.
func (j Job) blameGoal(failure *RunError) error {
	said, i := failure.Message+"\n"+failure.Detail, -1
	if match := watchFailed.FindStringSubmatch(said); match != nil {
		i = parseCount(match[1])
	} else if match := watchLine.FindStringSubmatch(said); match != nil {
		i = parseCount(match[1]) - firstGoalLine
	}
	if failure.BadInput || i < 0 || i >= len(j.Goals) {
		return failure
	}
	message := watchFailed.ReplaceAllString(failure.Message, "")
	return &GoalError{Goal: j.Goals[i], Message: watchPlace.ReplaceAllString(message, "")}
}
