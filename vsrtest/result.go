package vsrtest

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"text/tabwriter"

	"github.com/viewstamp/viewstamp/internal/judge/states"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// Class says how serious a finding is.
type Class string

// The classes of findings.
const (
	Safety    Class = "safety violation"   // Clients can see a wrong result.
	Liveness  Class = "liveness violation" // The replicas make no progress although they could.
	Crash     Class = "crash"              // A node panicked, or its process ended, after init.
	Deviation Class = "deviation"          // A step that the paper's protocol does not allow.
)

// Finding is a broken rule.
type Finding struct {
	Class Class `json:"class"`
	// Rule is the rule's name, Requirement its text, and Section its place in "Viewstamped
	// Replication Revisited", or empty.
	Rule        string `json:"rule"`
	Requirement string `json:"requirement"`
	Section     string `json:"section"`
	// Step is the step that broke the rule, counted from 1. It is 0 for a lack of progress.
	Step int `json:"step"`
	// Message says what happened.
	Message string `json:"message"`
}

func finding(class Class, f *states.Finding) *Finding {
	if f == nil {
		return nil
	}
	return &Finding{class, f.Rule.Name, f.Rule.Text, f.Rule.Section, f.At, f.Message}
}

// String gives the class, the place, what happened and the rule.
func (f Finding) String() string {
	place := "in the fault-free phase"
	switch {
	case f.Step > 0:
		place = fmt.Sprintf("at step %d", f.Step)
	case f.inOutage():
		place = "in an outage"
	case f.Rule == expectRule.Name:
		place = "in a scenario"
	}
	rule := f.Rule
	if f.Section != "" {
		rule += " (paper, section " + f.Section + ")"
	}
	return fmt.Sprintf("%s %s: %s\n  rule %s: %s", f.Class, place, f.Message, rule, f.Requirement)
}

func (f Finding) inOutage() bool {
	return f.Rule == states.MinorityDown.Name || f.Rule == states.OneWayCut.Name
}

// Event is a step with the replica's answer.
type Event struct {
	Step  Step  `json:"step"`
	State State `json:"state"`
	// Sent holds the kinds of the messages, Replies the entries of the answered requests.
	Sent    []string `json:"sent,omitempty"`
	Replies []string `json:"replies,omitempty"`
}

func (e Event) output() string {
	words := lists.Map(e.Sent, states.Word)
	for _, entry := range e.Replies {
		if entry = "reply " + states.Word(entry); e.Step.LoseReplies {
			entry += " (lost)"
		}
		words = append(words, entry)
	}
	return strings.Join(words, ", ")
}

// row returns the cells of a step for [stepTable].
func (e Event) row(number int, state string) string {
	return fmt.Sprintf("  %d\t%d\t%v\t%s\t%s", number, e.Step.Replica, e.Step, state, e.output())
}

// stepTable aligns the rows that have cells, below a heading. It leaves any other row as it is.
func stepTable(rows []string) string {
	rows = append([]string{"  step\treplica\tinput\tstate afterwards\tsends"}, rows...)
	hasCells := func(row string) bool { return strings.Contains(row, "\t") }
	var aligned, b strings.Builder
	table := tabwriter.NewWriter(&aligned, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, strings.Join(lists.Filter(rows, hasCells), "\n"))
	_ = table.Flush() // A strings.Builder never fails.
	rest := aligned.String()
	for _, row := range rows {
		if hasCells(row) {
			row, rest, _ = strings.Cut(rest, "\n")
		}
		b.WriteString(strings.TrimRight(row, " ") + "\n")
	}
	return b.String()
}

// Failure is a finding with the run that shows it.
type Failure struct {
	Finding
	// Cause is a deviation earlier in the same run, or nil. It often points at the faulty handler.
	Cause    *Finding `json:"cause,omitempty"`
	Schedule Schedule `json:"schedule"`
	// Events has one element for each step of the schedule.
	Events []Event `json:"events"`
	// Afterwards holds the first steps of the outage and the fault-free phase that changed a replica's
	// state, and the steps that the report names. It is set if the failure is a lack of progress.
	Afterwards []Event `json:"afterwards,omitempty"`
	// Script names the scenario that the run began with, if any.
	Script string `json:"script,omitempty"`
	// StepsBefore is the number of steps before shrinking; 0 in a replay.
	StepsBefore int `json:"steps_before,omitempty"`
	// ShrinkError says why shrinking was abandoned, if it was.
	ShrinkError string `json:"shrink_error,omitempty"`

	// later has the step number of each element of Afterwards. clues holds the numbers of the steps
	// that Finding.Message mentions.
	later, clues []int
	// symptom is set if the failure is a stall, which is a lack of progress. It names the first stage
	// of the protocol that the replicas do not pass, and so tells different stalls apart.
	symptom string
	// starving is the replica that has not executed a request in a stall, or nil.
	starving *int
	// situation is set for an unmet expectation; see [cluster.situation].
	situation string
}

// rowsMax is the length of the longest run whose steps [Failure.String] prints in full.
const rowsMax = 80

// shows reports whether the table of [Failure.String] includes a step. For a long run, the table
// has the beginning, the end, the steps that lead to the first deviation, and the steps that the
// message names.
func (f *Failure) shows(step int) bool {
	const first, last, beforeCause = 10, 50, 15
	nearCause := f.Cause != nil && step <= f.Cause.Step && step > f.Cause.Step-beforeCause
	return len(f.Events) <= rowsMax || step <= first || step > len(f.Events)-last || nearCause ||
		slices.Contains(f.clues, step)
}

func (f *Failure) reachesFaultFreePhase() bool {
	return f.Schedule.Settle && !f.inOutage() && f.Rule != expectRule.Name
}

func (f *Failure) stateAt(step int) string {
	if f.Class == Crash && step == f.Step {
		return "crashed"
	}
	return f.Events[step-1].State.String()
}

// String gives the finding and a table of the steps.
func (f *Failure) String() string {
	var b strings.Builder
	fmt.Fprintln(&b, f.Finding)
	if f.Cause != nil {
		fmt.Fprintln(&b, "first", f.Cause)
	}
	fmt.Fprintf(&b, "\nseed %d", f.Schedule.Seed)
	if f.Script != "" {
		fmt.Fprintf(&b, " (directed schedule %s)", f.Script)
	}
	if fmt.Fprintf(&b, ", %d steps", len(f.Events)); f.StepsBefore > len(f.Events) {
		fmt.Fprintf(&b, ", shrunk from %d", f.StepsBefore)
	}
	b.WriteString("; a message that no step delivers is lost\n")
	var rows []string
	for i, e := range f.Events {
		if f.shows(i + 1) {
			rows = append(rows, e.row(i+1, f.stateAt(i+1)))
		} else if f.shows(i) {
			rows = append(rows, "  ...\t\t\t\t")
		}
	}
	for i, e := range f.Afterwards {
		number := "+"
		if i < len(f.later) {
			number += strconv.Itoa(f.later[i])
		}
		input, _, _ := strings.Cut(e.Step.String(), " (step")
		rows = append(rows, fmt.Sprintf("  %s\t%d\t%s\t%v\t%s", number, e.Step.Replica, input, e.State,
			e.output()))
	}
	b.WriteString(stepTable(rows))
	if len(f.Events) > rowsMax {
		b.WriteString("  (the saved schedule and the diagram have all steps)\n")
	}
	if o := f.Schedule.Outage; o != nil {
		fmt.Fprintf(&b, "  then %v: ticks, timeouts and repeated requests, no other message is lost\n", o)
	}
	if e := f.Schedule.Expect; e != nil {
		fmt.Fprintf(&b, "  then %v\n", e)
	}
	if f.reachesFaultFreePhase() {
		b.WriteString("  then the fault-free phase: ticks and repeated requests, no message is lost\n")
	}
	if len(f.Afterwards) > 0 {
		b.WriteString("  (the rows marked + are its first steps that changed a state, and any that " +
			"the message names)\n")
	}
	if f.ShrinkError != "" {
		fmt.Fprintln(&b, "not shrunk:", f.ShrinkError)
	}
	return b.String()
}

// Coverage says what the runs exercised. The replays that shorten (shrink) a failure are not
// counted.
type Coverage struct {
	Runs     int `json:"runs"`
	Directed int `json:"directed"` // Runs that have followed a scenario to its end.
	// NotReached counts the runs in which the replicas have left the scenario that they began with.
	NotReached int `json:"not_reached"`
	Steps      int `json:"steps"`
	// Committed counts ops. Compared counts executions that were compared with an earlier commit.
	Committed int `json:"committed"`
	Compared  int `json:"compared"`
	// ViewChanges counts started views, and Truncations logs that lost uncommitted ops. CatchUps
	// counts steps in which a backup gained several ops, and Recoveries completed recoveries.
	ViewChanges int `json:"view_changes"`
	Truncations int `json:"truncations"`
	CatchUps    int `json:"catch_ups"`
	Restarts    int `json:"restarts"`
	Recoveries  int `json:"recoveries"`
	// Lost and Duplicated count messages, Partitions the partitions of the network.
	Lost       int `json:"lost"`
	Duplicated int `json:"duplicated"`
	Partitions int `json:"partitions"`
	Replies    int `json:"replies"`
	// Outages counts the runs that checked progress with a minority down, and OneWayCuts those that
	// checked it under a one-way cut.
	Outages    int `json:"outages"`
	OneWayCuts int `json:"one_way_cuts"`
	// Damaged counts the restarts that lost a body, the end of a log or a disk.
	Damaged int `json:"damaged"`
	// Excused counts the outages that checked no progress, because the other replicas needed a body
	// or a vote from a replica that was down or cut off. Outages and OneWayCuts leave them out.
	Excused int `json:"excused"`
	// LongestLog is the highest op number, and HighestView the highest view, in any run.
	LongestLog  int `json:"longest_log"`
	HighestView int `json:"highest_view"`
	// NotTested names what the runs never reached.
	NotTested []string `json:"not_tested"`
	// NotChecked names each rule that the runs could not check, or only in part, with the reason.
	NotChecked []string `json:"not_checked"`
	// Delivered counts the delivered messages by kind.
	Delivered map[string]int `json:"delivered"`
	// Ignored has the counts of each rule of [Options.Ignore], sorted by name.
	Ignored []IgnoredRule `json:"ignored,omitempty"`
	// Scenarios has each scenario that was played, built in or not.
	Scenarios []ScenarioRuns `json:"scenarios,omitempty"`

	// listsScenarios is set if they are those of [Options.Scenarios].
	listsScenarios bool
	diskless       bool // A restart should lead to a recovery.
	replicas       int
	clients        int // The most that a run may have.
	// applied is set once a state has reported what its state machine applied.
	applied bool
	// safetyOnly is set if deviations are ignored.
	safetyOnly bool
	// damageKinds holds the kinds of damage that a state has shown, and ignored the optional fields
	// that had an unexpected JSON type. Each is sorted.
	damageKinds, ignored []string
	// unusedOffer is set if the nodes offer damage, and the options allow none.
	unusedOffer bool
	// heartbeat is the message kind of a primary's heartbeat. It is set only if the nodes have a
	// pre-vote, in which a replica asks the others before it leaves a view.
	heartbeat string
}

// Result is the outcome of [Run] or [Replay].
type Result struct {
	// Violation is a safety violation, a liveness violation or a crash, or nil.
	Violation *Failure `json:"violation,omitempty"`
	// Deviation is a run with a step that the protocol does not allow, but with no violation, or nil.
	Deviation *Failure `json:"deviation,omitempty"`
	// Failures has one failure for each distinct fault, if [Options.KeepGoing] is set.
	Failures []*Failure `json:"failures,omitempty"`
	// Undecided says why a run has no verdict, or is empty.
	Undecided string   `json:"undecided,omitempty"`
	Coverage  Coverage `json:"coverage"`
}

// Failure returns the violation, or else the deviation, or nil.
func (r Result) Failure() *Failure { return cmp.Or(r.Violation, r.Deviation) }

// Passed reports whether ops were committed and every run kept every rule.
func (r Result) Passed() bool {
	return r.Failure() == nil && r.Undecided == "" && r.Coverage.Committed > 0
}

// requireComparison marks a test as undecided if no op was executed by two replicas, because
// agreement was then never checked. That can happen without a failure only if the options ignore
// the rules of liveness.
func (r *Result) requireComparison() {
	if v := r.Coverage; r.Passed() && v.Compared == 0 && v.replicas > 1 {
		r.Undecided = "agreement: no op was executed by two replicas; repair the stall that is ignored"
	}
}

// add adds the counts of a finished run to the coverage. script is nil unless it began with a
// scenario.
func (r *Result) add(c *cluster, script *performance) {
	r.Undecided = cmp.Or(r.Undecided, c.undecided)
	v, counts := &r.Coverage, c.checker.Counts
	v.Runs++
	if script != nil {
		v.addPerformance(script)
	}
	v.diskless, v.safetyOnly = c.schedule.Recovery == Diskless, c.options.SafetyOnly
	v.countIgnored(c)
	v.replicas, v.clients = len(c.nodes), max(v.clients, c.clientLimit)
	v.LongestLog, v.HighestView = max(v.LongestLog, c.longestLog), max(v.HighestView, c.highestView)
	switch o := c.schedule.Outage; {
	case c.excused:
		v.Excused++
	case o.oneWay():
		v.OneWayCuts++
	case o != nil:
		v.Outages++
	}
	v.heartbeat = cmp.Or(c.heartbeat, v.heartbeat)
	v.unusedOffer = len(c.events) > 0 && len(c.offered) > 0 && !c.allowsDamage()
	v.Damaged += len(c.suffered)
	v.damageKinds = states.Union(v.damageKinds, c.suffered)
	v.ignored = states.Union(v.ignored, c.ignored)
	v.Steps += len(c.events)
	v.Committed += counts.Committed
	v.Compared += counts.Compared
	v.ViewChanges += counts.ViewChanges
	v.Truncations += counts.Truncations
	v.CatchUps += counts.CatchUps
	v.Restarts += counts.Restarts
	v.Recoveries += counts.Recoveries
	v.Lost += c.lost
	v.Duplicated += c.duplicated
	v.Partitions += c.partitions
	if v.Delivered == nil {
		v.Delivered = map[string]int{}
	}
	for _, e := range c.events {
		v.Replies += len(e.Replies)
		v.applied = v.applied || e.State.Applied != nil
		if e.Step.Type == Deliver {
			v.Delivered[e.Step.Kind]++
		}
	}
	v.NotTested, v.NotChecked = v.gaps(), v.uncheckedRules()
}

// String is the report: the failures, then the coverage.
func (r Result) String() string {
	var b strings.Builder
	for _, runs := range r.Coverage.Scenarios {
		if runs.Steps != "" {
			fmt.Fprintln(&b, runs.Steps)
		}
	}
	switch {
	case len(r.Failures) > 0:
		for i, f := range r.Failures {
			fmt.Fprintf(&b, "fault %d of %d: %v\n", i+1, len(r.Failures), f)
		}
	case r.Failure() != nil:
		fmt.Fprintln(&b, r.Failure())
		if r.Deviation != nil && r.Violation != nil && r.Violation.Cause == nil {
			fmt.Fprintf(&b, "seed %d also has a %v\n\n", r.Deviation.Schedule.Seed, r.Deviation.Finding)
		}
	}
	if r.Undecided != "" {
		fmt.Fprintf(&b, "no verdict for %s\n\n", r.Undecided)
	}
	return b.String() + r.Coverage.String()
}

func (v Coverage) gaps() []string {
	var never []string
	if v.ViewChanges == 0 {
		never = append(never, "view changes (none completed)")
	}
	if v.Restarts == 0 {
		never = append(never, "restarts (see --recovery)")
	} else if v.diskless && v.Recoveries == 0 {
		never = append(never, "recovery (none completed)")
	}
	if v.unusedOffer {
		never = append(never, `damage (the offer of "damage" was not used; it needs --recovery `+
			`durable and at least 3 replicas)`)
	} else if missing := v.missingDamage(); v.Restarts > 0 && !v.diskless && missing != "" {
		never = append(never, "the loss of "+missing+` (see "damage")`)
	}
	if v.Replies == 0 {
		never = append(never, "replies (none reported)")
	}
	if missing := v.missingKinds(); len(v.Scenarios) > 0 && !v.listsScenarios && len(missing) > 0 {
		never = append(never, `some directed schedules (no delivered message had the "kind" `+
			strings.Join(missing, " or ")+")")
	}
	// With up to five replicas, three outages for each replica cover every minority (see
	// cluster.minority).
	if v.Outages == 0 {
		never = append(never, "progress with a minority down")
	} else if v.Outages < 3*v.replicas {
		never = append(never, "progress with some minorities down (too few seeds)")
	}
	if v.OneWayCuts == 0 {
		never = append(never, "lasting one-way cuts (see --one-way)")
	}
	clients := fmt.Sprintf("more than %d clients", v.clients)
	if v.clients < clientsMax {
		clients += ` (see "max_clients")`
	}
	return append(never,
		fmt.Sprintf("logs beyond op %d and views beyond %d (see --steps)", v.LongestLog, v.HighestView),
		clients, "other group sizes (see --replicas)", "the results of operations")
}

// String is the coverage in a few lines. It also names what the runs never reached.
func (v Coverage) String() string {
	var kinds []string
	for _, kind := range slices.Sorted(maps.Keys(v.Delivered)) {
		kinds = append(kinds, fmt.Sprintf("%d %s", v.Delivered[kind], states.Word(kind)))
	}
	var b strings.Builder
	fmt.Fprintf(&b, "runs:       %d (%d directed), %d steps, longest log %d ops, highest view %d\n",
		v.Runs, v.Directed, v.Steps, v.LongestLog, v.HighestView)
	b.WriteString(v.describeScenarios())
	fmt.Fprintf(&b, "protocol:   %d ops committed, %d executions compared, %d view changes, "+
		"%d logs truncated, %d catch-ups, %d recoveries\n",
		v.Committed, v.Compared, v.ViewChanges, v.Truncations, v.CatchUps, v.Recoveries)
	fmt.Fprintf(&b, "faults:     %d messages lost, %d duplicated, %d partitions, %d restarts, "+
		"%d minorities down, %d lasting one-way cuts\n",
		v.Lost, v.Duplicated, v.Partitions, v.Restarts, v.Outages, v.OneWayCuts)
	if v.Damaged > 0 || v.Excused > 0 {
		fmt.Fprintf(&b, "damage:     %d restarts lost data; %d more outages were excused, because they "+
			"withheld a needed body or vote\n", v.Damaged, v.Excused)
	}
	fmt.Fprintf(&b, "delivered:  %s\n", cmp.Or(strings.Join(kinds, ", "), "nothing"))
	fmt.Fprintf(&b, "not tested: %s\n", strings.Join(v.gaps(), ", "))
	for _, rule := range v.NotChecked {
		fmt.Fprintf(&b, "unchecked:  %s\n", rule)
	}
	return b.String()
}
