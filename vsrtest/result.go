package vsrtest

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/viewstamp/viewstamp/internal/lists"
	"github.com/viewstamp/viewstamp/internal/states"
)

// Class says how grave a finding is.
type Class string

// The classes of findings.
const (
	Safety    Class = "safety violation"   // Clients can see a wrong result.
	Liveness  Class = "liveness violation" // The replicas make no progress without faults.
	Deviation Class = "deviation"          // A step that the paper's protocol does not allow.
)

// Finding is a broken rule.
type Finding struct {
	Class Class `json:"class"`
	// Rule is the rule's name, Requirement its text, and Section its place in "Viewstamped
	// Replication Revisited".
	Rule        string `json:"rule"`
	Requirement string `json:"requirement"`
	Section     string `json:"section"`
	// Step is the step that broke the rule, counted from 1. It is 0 for missing progress.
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
	if f.Step > 0 {
		place = fmt.Sprintf("at step %d", f.Step)
	}
	return fmt.Sprintf("%s %s: %s\n  rule %s (paper, section %s): %s", f.Class, place, f.Message,
		f.Rule, f.Section, f.Requirement)
}

// Event is a step with the replica's answer.
type Event struct {
	Step  Step  `json:"step"`
	State State `json:"state"`
	// Sent holds the kinds of the messages, Replies the entries of the answered requests.
	Sent    []string `json:"sent,omitempty"`
	Replies []string `json:"replies,omitempty"`
}

// output describes what the replica sent.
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

// Failure is a finding with the run that shows it.
type Failure struct {
	Finding
	// Cause is a deviation earlier in the same run, or nil. It often points at the faulty handler.
	Cause    *Finding `json:"cause,omitempty"`
	Schedule Schedule `json:"schedule"`
	// Events has one element for each step of the schedule.
	Events []Event `json:"events"`
	// Afterwards holds the first steps of the fault-free phase that changed a replica's state, if
	// the failure is in that phase.
	Afterwards []Event `json:"afterwards,omitempty"`
	// Script names the directed schedule that the run began with, if any.
	Script string `json:"script,omitempty"`
	// StepsBefore is the number of steps before shrinking; 0 in a replay.
	StepsBefore int `json:"steps_before,omitempty"`
	// ShrinkError says why shrinking was abandoned, if it was.
	ShrinkError string `json:"shrink_error,omitempty"`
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
	var rows strings.Builder
	table := tabwriter.NewWriter(&rows, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "  step\treplica\tinput\tstate afterwards\tsends")
	for i, e := range f.Events {
		fmt.Fprintf(table, "  %d\t%d\t%v\t%v\t%s\n", i+1, e.Step.Replica, e.Step, e.State, e.output())
	}
	for _, e := range f.Afterwards {
		input, _, _ := strings.Cut(e.Step.String(), " (step")
		fmt.Fprintf(table, "  +\t%d\t%s\t%v\t%s\n", e.Step.Replica, input, e.State, e.output())
	}
	_ = table.Flush() // A strings.Builder takes everything.
	for row := range strings.Lines(rows.String()) {
		b.WriteString(strings.TrimRight(row, " \n") + "\n")
	}
	if f.Schedule.Settle {
		b.WriteString("  then the fault-free phase: ticks and repeated requests, no message is lost\n")
	}
	if len(f.Afterwards) > 0 {
		b.WriteString("  (the rows marked + are its first steps that changed a state)\n")
	}
	if f.ShrinkError != "" {
		fmt.Fprintln(&b, "not shrunk:", f.ShrinkError)
	}
	return b.String()
}

// Coverage says what the runs exercised. Runs played for shrinking are not counted.
type Coverage struct {
	Runs     int `json:"runs"`
	Directed int `json:"directed"` // Runs that began with a directed schedule.
	Steps    int `json:"steps"`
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
	// Delivered counts the delivered messages by kind.
	Delivered map[string]int `json:"delivered"`

	diskless bool // A restart should lead to a recovery.
}

// Result is the outcome of [Run] or [Replay].
type Result struct {
	// Violation is a safety or liveness violation, or nil.
	Violation *Failure `json:"violation,omitempty"`
	// Deviation is a run that left the spec without a violation, or nil.
	Deviation *Failure `json:"deviation,omitempty"`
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

func (r *Result) add(c *cluster, directed bool) {
	r.Undecided = cmp.Or(r.Undecided, c.undecided)
	v, counts := &r.Coverage, c.checker.Counts
	if v.Runs++; directed {
		v.Directed++
	}
	v.diskless = c.schedule.Recovery == Diskless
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
		if v.Replies += len(e.Replies); e.Step.Type == Deliver {
			v.Delivered[e.Step.Kind]++
		}
	}
}

// String is the report: the failures, then the coverage.
func (r Result) String() string {
	var b strings.Builder
	if r.Violation != nil {
		fmt.Fprintln(&b, r.Violation)
	}
	if r.Deviation != nil && r.Violation == nil {
		fmt.Fprintln(&b, r.Deviation)
	} else if r.Deviation != nil && r.Violation.Cause == nil {
		fmt.Fprintf(&b, "seed %d also has a %v\n\n", r.Deviation.Schedule.Seed, r.Deviation.Finding)
	}
	if r.Undecided != "" {
		fmt.Fprintf(&b, "no verdict for %s\n\n", r.Undecided)
	}
	return b.String() + r.Coverage.String()
}

// String is the coverage in a few lines. It also names what the runs never reached.
func (v Coverage) String() string {
	var kinds, never []string
	for _, kind := range slices.Sorted(maps.Keys(v.Delivered)) {
		kinds = append(kinds, fmt.Sprintf("%d %s", v.Delivered[kind], states.Word(kind)))
	}
	if v.ViewChanges == 0 {
		never = append(never, "view changes (none completed)")
	}
	if v.Restarts == 0 {
		never = append(never, "restarts (see --recovery)")
	} else if v.diskless && v.Recoveries == 0 {
		never = append(never, "recovery (none completed)")
	}
	if v.Replies == 0 {
		never = append(never, "replies (none reported)")
	}
	if missing := v.missingKinds(); v.Directed > 0 && len(missing) > 0 {
		never = append(never, `some directed schedules (no delivered message had the "kind" `+
			strings.Join(missing, " or ")+")")
	}
	text := fmt.Sprintf(`runs:       %d (%d directed), %d steps
protocol:   %d ops committed, %d executions compared, %d view changes, %d logs truncated, %s
faults:     %d messages lost, %d duplicated, %d partitions, %d restarts
delivered:  %s
`, v.Runs, v.Directed, v.Steps, v.Committed, v.Compared, v.ViewChanges, v.Truncations,
		fmt.Sprintf("%d catch-ups, %d recoveries", v.CatchUps, v.Recoveries),
		v.Lost, v.Duplicated, v.Partitions, v.Restarts, cmp.Or(strings.Join(kinds, ", "), "nothing"))
	if len(never) > 0 {
		text += "not tested: " + strings.Join(never, ", ") + "\n"
	}
	return text
}
