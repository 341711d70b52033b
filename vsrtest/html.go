package vsrtest

import (
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/viewstamp/viewstamp/internal/judge/states"
	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/internal/web"
)

// page is the data of the trace page, which internal/web/trace.js describes. That page also draws
// the traces of whole clusters. A test has one group and fixed members, so Groups has one element,
// and Founders (the number of initial members) equals Replicas.
type page struct {
	Replicas   int            `json:"replicas"`
	Founders   int            `json:"founders"`
	Offset     int            `json:"offset"`
	Groups     []string       `json:"groups"`
	Fields     []string       `json:"fields"`
	Events     [][]any        `json:"events"`
	Messages   [][]any        `json:"messages"`
	Failures   []pageFailure  `json:"failures"`
	Tested     []pageStep     `json:"tested"`
	References map[string]any `json:"references"`
}

// pageFailure is a finding that the page marks. Step is its row, counted from 1.
type pageFailure struct {
	Step  int    `json:"step"`
	Title string `json:"title"`
	Why   string `json:"why"`
	// AtEnd reports that the failure comes after the drawn steps, so none of them is marked.
	AtEnd bool `json:"atEnd"`
	// Lane is the replica that makes no progress, or nil.
	Lane *int `json:"lane,omitempty"`
}

// pageStep is the data of one step that internal/web/tested.js reads. IsLater marks a later step:
// one of the outage or the fault-free phase, which follow the schedule's own steps.
type pageStep struct {
	Number   int    `json:"number"`
	IsLater  bool   `json:"isLater"`
	Sentence string `json:"sentence"`
	Head     int    `json:"head"`
	Hollow   []int  `json:"hollow"`
	// Entries has the ops whose entries differ from those of the replica's previous drawn step.
	Entries map[int]string `json:"entries"`
}

// clientLane is the diagram's lane for all clients, as the sender or receiver of a message.
const clientLane = -1

// WriteHTML draws the failure as a sequence diagram on one page that needs no other file. For the
// selected step, the page shows each replica's log.
func (f *Failure) WriteHTML(w io.Writer) error {
	p := page{
		Replicas: f.Schedule.Replicas, Founders: f.Schedule.Replicas, Groups: []string{"0"},
		Events: [][]any{}, Messages: [][]any{}, Tested: []pageStep{}, References: map[string]any{},
		Fields: []string{
			"status", "view", "log", "commit", "executed", "log_start", "applied", "hollow",
			"unstored", "untrusted",
		},
	}
	rowOf := map[int]int{} // Only some of the later steps have a row.
	latest := map[int]State{}
	for i, e := range slices.Concat(f.Events, f.Afterwards) {
		step := pageStep{Number: i + 1, IsLater: i >= len(f.Events)}
		if later := i - len(f.Events); step.IsLater && later < len(f.later) {
			step.Number = f.later[later]
		}
		rowOf[step.Number] = i + 1
		p.addMessages(e, i+1, rowOf[e.Step.SentAt])
		p.addStep(step, e, latest[e.Step.Replica], f.Class == Crash && step.Number == f.Step)
		latest[e.Step.Replica] = e.State
	}
	p.addFailure(f.Finding, fmt.Sprintf("%s: %s", f.Class, f.Rule), rowOf)
	p.Failures[0].Lane = f.starving
	if f.Cause != nil {
		p.addFailure(*f.Cause, "first deviation: "+f.Cause.Rule, rowOf)
	}
	return web.WriteTracePage(w, p.Failures[0].Title, f.about(), p)
}

// about is the line under the page's heading.
func (f *Failure) about() string {
	text := fmt.Sprintf("seed %d, %s", f.Schedule.Seed, web.Counted(len(f.Events), "step"))
	if o := f.Schedule.Outage; o != nil {
		text += fmt.Sprintf(", then %v", o)
	}
	if e := f.Schedule.Expect; e != nil {
		text += fmt.Sprintf(", then %v", e)
	}
	if f.reachesFaultFreePhase() {
		text += ", then the fault-free phase"
	}
	if len(f.Afterwards) > 0 {
		text += "; the steps with + are the first later ones that changed a state, and any that " +
			"the failure names"
	}
	return text
}

// addFailure marks a finding on the page. rowOf maps the numbers of the drawn steps to their rows.
func (p *page) addFailure(found Finding, title string, rowOf map[int]int) {
	failure := pageFailure{Step: rowOf[found.Step], Title: title, Why: found.String()}
	if failure.Step == 0 {
		failure.Step, failure.AtEnd = len(p.Events), true
	}
	p.Failures = append(p.Failures, failure)
}

// addMessages adds the arrows of a step. An arrow has the sender's lane, the receiver's lane, the
// row in which it is sent, the row in which it arrives, and a label. A row is 0 if that end is not
// drawn as a step.
func (p *page) addMessages(e Event, row, sentRow int) {
	s := e.Step
	switch s.Type {
	case Deliver:
		p.Messages = append(p.Messages, []any{s.From, s.Replica, sentRow, row, states.Word(s.Kind)})
	case Request:
		p.Messages = append(p.Messages, []any{clientLane, s.Replica, 0, row, s.String()})
	}
	if s.LoseReplies {
		return
	}
	for _, entry := range e.Replies {
		text := "reply " + states.Word(entry)
		p.Messages = append(p.Messages, []any{s.Replica, clientLane, row, 0, text})
	}
}

// addStep adds the row of a step. before is the replica's state in its previous row.
func (p *page) addStep(step pageStep, e Event, before State, crashed bool) {
	action := e.Step.String()
	deed := "handles a " + action
	switch e.Step.Type {
	case Deliver:
		action = states.Word(e.Step.Kind)
		deed = fmt.Sprintf("receives %s from r%d", action, e.Step.From)
	case Request:
		deed = "receives " + action
	}
	step.Sentence = fmt.Sprintf("r%d %s", e.Step.Replica, deed)
	fields := fieldsOf(e.State)
	switch sent := e.output(); {
	case crashed:
		step.Sentence += ", and crashes."
		fields = make([]string, len(p.Fields))
		fields[0], fields[1] = "crashed", strconv.Itoa(before.View)
	case sent == "":
		step.Sentence += ", and sends nothing."
	default:
		step.Sentence += ", and sends " + sent + "."
	}
	step.Head, step.Hollow = states.State(e.State).LastOp(), e.State.Hollow
	step.Entries = changedEntries(states.State(before), states.State(e.State))
	// A row has the group's index, the replica, the action, whether it is a stutter, and the action's
	// arguments. The fields of the state follow.
	event := []any{0, e.Step.Replica, action, false, struct{}{}}
	for _, field := range fields {
		event = append(event, field)
	}
	p.Events, p.Tested = append(p.Events, event), append(p.Tested, step)
}

// fieldsOf returns a text for each of the page's fields. The text of an unused optional field is
// empty.
func fieldsOf(s State) []string {
	numbers := func(ops []int) string { return strings.Join(lists.Map(ops, strconv.Itoa), " ") }
	var start, applied, untrusted string
	if s.LogStart > 1 {
		start = strconv.Itoa(s.LogStart)
	}
	if s.Applied != nil {
		applied = listOf(*s.Applied)
	}
	if s.Untrusted {
		untrusted = "true"
	}
	return []string{
		s.Status, strconv.Itoa(s.View), listOf(s.Log), strconv.Itoa(s.Commit),
		strconv.Itoa(states.State(s).LastExecuted()), start, applied, numbers(s.Hollow),
		numbers(s.Unstored), untrusted,
	}
}

func listOf(entries []string) string {
	const shown = 8
	var words []string
	if skipped := len(entries) - shown; skipped > 0 {
		words, entries = []string{fmt.Sprintf("(%d more)", skipped)}, entries[skipped:]
	}
	return "[" + strings.Join(append(words, lists.Map(entries, entryText)...), " ") + "]"
}

func entryText(entry string) string {
	if entry == states.NoHeader {
		return "null"
	}
	return states.Word(entry)
}

// changedEntries returns the new entry of each op that differs. The entry is empty for an op
// outside the new log.
func changedEntries(before, after states.State) map[int]string {
	at := func(s states.State, op int) string {
		if !s.InLog(op) {
			return ""
		}
		return entryText(s.Log[op-s.Compacted()-1])
	}
	changed := map[int]string{}
	for _, s := range []states.State{before, after} {
		for i := range s.Log {
			if op := s.Compacted() + i + 1; at(before, op) != at(after, op) {
				changed[op] = at(after, op)
			}
		}
	}
	return changed
}
