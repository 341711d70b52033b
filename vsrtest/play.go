package vsrtest

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"math/bits"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/judge/states"
	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/internal/util/suggest"
)

const (
	// scenarioSeeds is the default number of seeds for each scenario. A seed changes only the random
	// choices of the nodes themselves.
	scenarioSeeds = 3
	// transferSeed is the seed that brings the scenarios on transfers with it. They follow the other
	// runs of a test that has this seed, so exactly one shard plays them.
	transferSeed = 1
	// transferCost bounds the cost of one such scenario, in steps, once transferPointsMin of its
	// points are tried. It keeps them all at a fraction of the cost of 200 seeds.
	transferCost, transferPointsMin = 4000, 3
)

// documentedKinds are the kinds of message in docs/conformance/scenarios.md. A scenario may name
// them even if an implementation sends none.
var documentedKinds = []string{
	"Prepare", "PrepareOK", "Commit", "StartViewChange", "DoViewChange", "StartView", "GetState",
	"NewState", "Recovery", "RecoveryResponse", "PreVote", "RequestCheckpoint", "CheckpointChunk",
	"ConfirmView", "ConfirmViewOK",
}

// playScenarios plays those of the options in place of the seeds' own runs.
func (s *search) playScenarios(newNode func() Node) (Result, error) {
	nodes := s.nodes
	s.result.Coverage.listsScenarios = true
	for i, scenario := range s.options.Scenarios {
		size := cmp.Or(scenario.Replicas, s.options.Replicas)
		for len(nodes) < size {
			nodes = append(nodes, newNode())
		}
		if size != len(s.nodes) { // What was found out about the nodes may depend on the size.
			s.timers, s.firstViews = nil, map[int]int{}
		}
		s.nodes = nodes[:size]
		for seed := range uint64(s.options.Seeds) {
			if err := s.sweep(scenario, s.options.FirstSeed+seed, math.MaxInt, i); err != nil {
				return s.result, err
			}
		}
		if s.hasEnded() {
			break
		}
		s.judge(scenario)
	}
	return s.conclude()
}

// playTransfers plays the built-in scenarios on transfers, whose expectations are no rules.
func (s *search) playTransfers(runs int) error {
	o := s.options
	hasSeed := o.FirstSeed <= transferSeed && o.FirstSeed+uint64(o.Seeds) > transferSeed
	hasFailed := s.result.Failure() != nil && !o.KeepGoing
	if !hasSeed || !s.reportsLogStart || len(s.nodes) < 3 || hasFailed {
		return nil
	}
	for _, scenario := range builtIn(transferFolder) {
		if scenario.Replicas > 0 && scenario.Replicas != len(s.nodes) {
			continue
		}
		scenario.moves = lists.Filter(scenario.moves, func(m move) bool { return m.verb() != verbExpect })
		if err := s.sweep(scenario, transferSeed, s.scaled(transferCost), runs); err != nil {
			return err
		}
	}
	return nil
}

func (s *search) hasEnded() bool {
	return s.broken != nil || s.result.Violation != nil && !s.options.KeepGoing
}

// sweep plays a scenario with one seed. If it has a move during, the first run counts the points of
// that move, and one run for each point follows while the budget lasts.
func (s *search) sweep(scenario Scenario, seed uint64, budget, progress int) error {
	points, spent := []int{wholeCatchUp}, 0
	for i := 0; i < len(points) && !s.hasEnded() && (spent < budget || i <= transferPointsMin); i++ {
		p := s.perform(scenario, seed, points[i])
		spent += p.cost
		if points[i] == wholeCatchUp && p.inputs > 0 && p.missed == "" {
			points = append(points, spread(p.inputs-1)...)
		}
		s.result.add(p.cluster, p)
		if s.options.Progress != nil {
			s.options.Progress(progress)
		}
		if f := p.failure(); f != nil {
			f.Script = scenario.Name
			s.follow(f)
		}
		if nodeErr, ok := errors.AsType[*NodeError](p.err); ok && s.result.Failure() == nil {
			return s.shrinkNodeError(nodeErr)
		}
	}
	return nil
}

// spread returns 1 to count in an order whose every beginning is spread over that range. For 7, it
// is 4, 2, 6, 1, 3, 5, 7.
func spread(count int) []int {
	points := lists.Span(1, count)
	slices.SortStableFunc(points, func(a, b int) int {
		return bits.TrailingZeros(uint(b)) - bits.TrailingZeros(uint(a))
	})
	return points
}

// judge makes the test undecided if the runs of a user's scenario have not shown what it is about.
func (s *search) judge(scenario Scenario) {
	runs := s.result.Coverage.runsOf(scenario.Name)
	switch {
	case runs.hasFailed:
	case runs.stalled != "":
		runs.Undecided = runs.stalled
	case runs.Reached == 0:
		runs.Undecided = runs.Missed
	default:
		runs.Undecided = s.unknownKind(scenario, runs.sent)
	}
	if runs.Undecided != "" && s.result.Undecided != "" {
		s.result.Undecided += "\n\nno verdict for "
	}
	s.result.Undecided += runs.Undecided
}

// unknownKind describes the first kind of message in a scenario that may be misspelt, or is "".
func (s *search) unknownKind(scenario Scenario, sent []string) string {
	known := states.Union(slices.Clone(sent), documentedKinds)
	for _, m := range scenario.moves {
		for _, kind := range m.kinds() {
			if !slices.Contains(known, kind) {
				return fmt.Sprintf(`%s:%d: %v: no replica has sent a message of the "kind" %s; the nearest `+
					"is %s", scenario.Name, m.line, m, kind, states.Word(suggest.Nearest(kind, known)))
			}
		}
	}
	return ""
}

// ScenarioRuns says how far the runs of one scenario have come.
type ScenarioRuns struct {
	Name string `json:"name"`
	// Runs counts its runs, and Reached those in which each move came about.
	Runs    int `json:"runs"`
	Reached int `json:"reached"`
	// Points counts the points of its move during, summed over the seeds. Each is one of the runs,
	// unless the scenario is built in and costs too much.
	Points int `json:"points,omitempty"`
	// Missed has the line and the replicas' states at which a run has first left the scenario.
	Missed string `json:"missed,omitempty"`
	// Notes names the moves that had no effect in some run, such as a failed elect.
	Notes []string `json:"notes,omitempty"`
	// Undecided says why a scenario of [Options.Scenarios] has no verdict, or is empty.
	Undecided string `json:"undecided,omitempty"`
	// Steps is the table of one run, if [Options.ShowSteps] is set. That is the first run that has
	// reached the end, or else the first that has not.
	Steps string `json:"steps,omitempty"`

	// stalled is Missed for the first run that has waited in vain after the move during.
	stalled   string
	hasFailed bool
	// sent has the kinds of all messages, sorted.
	sent []string
}

func (v *Coverage) runsOf(name string) *ScenarioRuns {
	i := slices.IndexFunc(v.Scenarios, func(r ScenarioRuns) bool { return r.Name == name })
	if i < 0 {
		i, v.Scenarios = len(v.Scenarios), append(v.Scenarios, ScenarioRuns{Name: name})
	}
	return &v.Scenarios[i]
}

// addPerformance counts a run that began with a scenario.
func (v *Coverage) addPerformance(p *performance) {
	r := v.runsOf(p.scenario.Name)
	r.hasFailed = r.hasFailed || p.options.reported(p.failure()) != nil
	if v.listsScenarios {
		for _, e := range p.events {
			r.sent = states.Union(r.sent, e.Sent)
		}
	}
	if p.point == wholeCatchUp && p.inputs > 0 && p.missed == "" {
		r.Points += p.inputs - 1
		return
	}
	r.Runs++
	r.Notes, r.Missed = lists.Unique(append(r.Notes, p.notes...)), cmp.Or(r.Missed, p.missed)
	if p.hasStalled {
		r.stalled = cmp.Or(r.stalled, p.missed)
	}
	if p.options.ShowSteps && v.listsScenarios && (r.Steps == "" || p.missed == "" && r.Reached == 0) {
		r.Steps = p.table()
	}
	if p.missed == "" {
		r.Reached++
		v.Directed++
	} else {
		v.NotReached++
	}
}

// table returns the steps of each move.
func (p *performance) table() string {
	title := fmt.Sprintf("%s, seed %d", p.scenario.Name, p.schedule.Seed)
	if p.point != wholeCatchUp {
		title += fmt.Sprintf(", point %d", p.point)
	}
	var rows []string
	begin := 0
	for i, end := range p.ends {
		if i > 0 {
			m := p.scenario.moves[i-1]
			rows = append(rows, fmt.Sprintf("line %d: %v", m.line, m))
		}
		for ; begin < end; begin++ {
			rows = append(rows, p.events[begin].row(begin+1, p.events[begin].State.String()))
		}
	}
	return title + "\n" + stepTable(rows)
}

// describeScenarios returns the lines of the report about the scenarios.
func (v Coverage) describeScenarios() string {
	if len(v.Scenarios) == 0 {
		return ""
	}
	var b strings.Builder
	if v.listsScenarios {
		for _, r := range v.Scenarios {
			fmt.Fprintf(&b, "scenario:   %s: %s\n", r.Name, r.reach())
			if r.Missed != "" && r.Undecided == "" {
				line, _, _ := strings.Cut(r.Missed, ":\n")
				fmt.Fprintf(&b, "  missed:   %s\n", line)
			}
			for _, note := range r.Notes {
				fmt.Fprintf(&b, "  note:     %s\n", note)
			}
		}
		return b.String()
	}
	missed := lists.Filter(v.Scenarios, func(r ScenarioRuns) bool { return r.Reached == 0 })
	fmt.Fprintf(&b, "scenarios:  %d of %d reached", len(v.Scenarios)-len(missed), len(v.Scenarios))
	swept := lists.Filter(v.Scenarios, func(r ScenarioRuns) bool { return r.Points > 0 })
	if len(swept) > 0 {
		fmt.Fprintf(&b, ", with %d of %d points of transfers",
			lists.Sum(swept, func(r ScenarioRuns) int { return r.Reached }),
			lists.Sum(swept, func(r ScenarioRuns) int { return r.Points }))
	}
	if len(missed) > 0 {
		fmt.Fprintf(&b, "; %d not reached: %s", len(missed),
			lists.Join(missed, ", ", func(r ScenarioRuns) string { return r.Name }))
	}
	return b.String() + "\n"
}

func (r ScenarioRuns) reach() string {
	if r.Points > 0 {
		return fmt.Sprintf("%d of %d points reached", r.Reached, r.Points)
	}
	return fmt.Sprintf("%d of %d runs reached its end", r.Reached, r.Runs)
}
