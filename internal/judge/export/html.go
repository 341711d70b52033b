package export

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp"
	"github.com/viewstamp/viewstamp/internal/judge/corerun"
	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/internal/web"
	"github.com/viewstamp/viewstamp/traces"
)

// Failure marks a step of a trace as wrong.
type Failure struct {
	// Step is the event's number in the trace.
	Step int `json:"step"`
	// Title says in a few words what is wrong, and Why explains it, in one line or several.
	Title string `json:"title"`
	Why   string `json:"why"`
	// AtEnd says that no step is to blame, as for a stall, so none is marked.
	AtEnd bool `json:"atEnd,omitempty"`
	// Lane is the replica that a stall holds up, or nil.
	Lane *int `json:"lane,omitempty"`
}

// Page is what [Page.Write] shows beside a trace.
type Page struct {
	// Failures are marked, and the page opens at the first in this list.
	Failures []Failure `json:"failures,omitempty"`
	// Rule is the rule that a counterexample's mutant breaks, such as R12, or "". The violated
	// property links to it in place of the property's own rule, which the run may obey.
	Rule string `json:"-"`
	// Undecided is the reason of an undecided verdict on the trace, or "".
	Undecided string `json:"undecided,omitempty"`
	// Offset is added to each step's number. It is 1 for a counterexample, whose listing counts
	// the initial state. The page then highlights the messages that have a part in the violation.
	Offset int `json:"offset"`
	// Loop is, for a stall, the number of the events that occur once. The later ones repeat forever.
	// If there are none, the last state stays forever. Loop is 0 for any other trace.
	Loop int `json:"loop,omitempty"`
	// Core is the behaviour of Core that the trace shows, or nil. The page then has its messages, and
	// infers none. Only the project's own packages set it.
	Core *corerun.Path `json:"-"`
	// Changes has, for each event of a counterexample, the variables that its step has changed.
	Changes [][]string `json:"changes,omitempty"`
	// Sends has, for each event of a counterexample of VSR, the kinds of the messages that its step
	// has added to the network. Without it, no sentence names a message.
	Sends [][]string `json:"sends,omitempty"`
	// Logs has, for each event of a counterexample, the names of the entries in its replica's log.
	Logs [][]string `json:"logs,omitempty"`
	// Contents has, for each event of a counterexample of VSR, the fields of the vote or the StartView
	// that its step has sent, or "". A mutant's message need not have its sender's log.
	Contents []string `json:"-"`
	// Quorums has, for a counterexample, the sizes that the correct model gives the quorums. Its
	// index is the number of voters.
	Quorums []Quorums `json:"quorums,omitempty"`
}

// Quorums are the numbers of voters that commit an op, and that decide a view change.
type Quorums struct {
	Replication int `json:"replication"`
	ViewChange  int `json:"view-change"`
}

// pageData is what the page's script reads. Tuples keep it small.
type pageData struct {
	Page

	Replicas int      `json:"replicas"`
	Founders int      `json:"founders"` // The number of voters in an event without an epoch.
	Groups   []string `json:"groups"`
	Fields   []string `json:"fields"`
	// Events are [group, replica, action, stutter, arguments, state...]: group is an index of
	// Groups, and the state has a text for each of Fields, which is empty if it was not recorded.
	Events [][]any `json:"events"`
	// Messages are [from, to, sent, received, text]; from is -1 for a client. Those of a
	// counterexample also say whether they are blamed.
	Messages [][]any `json:"messages"`
	// Lines has each event's line in the file, if that differs from the number that the page gives it.
	Lines []int `json:"lines,omitempty"`
	// IsCore is set for a behaviour of Core.
	IsCore     bool                     `json:"isCore,omitempty"`
	References map[string][]web.Passage `json:"references"`
}

// WriteHTML writes a trace as one page that needs no other file and no network. It has a lane for
// each replica and messages as arrows. For the selected step it shows a sentence and every
// replica's log. A link to the page with #N selects step N. The page draws only what is in sight,
// so it can hold tens of thousands of events.
//
// Errors are w's.
func WriteHTML(w io.Writer, t *traces.Trace) error {
	var page Page
	if at := t.Header.RefusedAt; at > 0 {
		page.Failures = []Failure{{
			Step: at, Title: "A correct system must refuse this step",
			Why: "'viewstamp trace conform --html' says why.",
		}}
	}
	return page.Write(w, t)
}

// Write is [WriteHTML] with the failures and the numbering of p.
func (p Page) Write(w io.Writer, t *traces.Trace) error {
	t = withFaultsInGroups(t)
	references, err := web.References(viewstamp.Sources())
	if err != nil {
		return fmt.Errorf("write page: %w", err)
	}
	if property := t.Header.Violates; p.Rule != "" {
		references[property] = web.WithRule(viewstamp.Sources(), references[property], p.Rule)
	}
	data := pageData{
		Page: p, Replicas: t.Replicas(), Founders: t.Header.Replicas, Groups: groupsOf(t),
		References: references, Events: [][]any{}, Messages: [][]any{},
	}
	name := func(field traces.Field) string { return field.Name }
	data.Fields = lists.Map(traces.StateFields(traces.ReplicaState{}), name)
	number := map[string]int{}
	for i, group := range data.Groups {
		number[group] = i
	}
	for _, e := range t.Events {
		args := map[string]string{}
		for _, field := range argsOf(e) {
			args[field.Name] = field.Value
		}
		event := []any{number[e.Group], e.Replica, e.Action, e.Stutter, args}
		for _, field := range traces.StateFields(e.After) {
			if !e.Says(field.Name) || slices.Contains(t.Header.Open, field.Name) {
				field.Value = ""
			}
			event = append(event, field.Value)
		}
		data.Events = append(data.Events, event)
		if t.Path != "" && p.Offset == 0 {
			data.Lines = append(data.Lines, e.Line())
		}
	}
	data.addMessages(t)
	title, about := pageTitle(t)
	if p.Offset == 1 {
		about += fmt.Sprintf("; step 1 is the initial state, so the events are steps 2 to %d",
			len(t.Events)+1)
	}
	return web.WriteTracePage(w, title, about, data)
}

func (d *pageData) addMessages(t *traces.Trace) {
	var judged []corerun.Message
	switch {
	case d.Core != nil:
		d.IsCore, judged = true, d.Core.Messages()
	case d.Offset == 1:
		judged = d.counterexampleMessages(t)
	default:
		for _, m := range Messages(t) {
			d.Messages = append(d.Messages, []any{m.From, m.To, m.Sent, m.Received, m.Text})
		}
	}
	for _, m := range judged {
		d.Messages = append(d.Messages, []any{m.From, m.To, m.Sent, m.Received, m.Text, m.Blamed})
	}
}

// counterexampleMessages returns the messages of a counterexample of VSR in the form of Core's.
// Each vote and StartView names its contents, and the same rule blames them.
func (p Page) counterexampleMessages(t *traces.Trace) []corerun.Message {
	var steps []corerun.Effect
	messages := Messages(t)
	for _, e := range t.Events {
		steps = append(steps, corerun.Effect{Replica: e.Replica, Head: e.After.OpHead})
		primary, _ := e.Primary(t.Header.Replicas)
		if e.Action == traces.ActionSendDoViewChange && e.Replica == primary { // It never travels.
			messages = append(messages, Message{
				From: primary, To: primary, Sent: e.Step, Kind: KindDoViewChange,
				Text: about(KindDoViewChange, "view", uint64(e.After.View)).text,
			})
		}
	}
	all := lists.Map(messages, func(m Message) corerun.Message {
		if m.Kind == KindDoViewChange || m.Kind == KindStartView {
			m.Text = strings.TrimSpace(m.Text + " " + p.Contents[m.Sent-1])
		}
		return corerun.Message{From: m.From, To: m.To, Sent: m.Sent, Received: m.Received, Text: m.Text}
	})
	if p.Loop > 0 { // A stall follows the last event, whose messages have no part in it.
		steps = append(steps, corerun.Effect{})
	}
	corerun.Blame(all, steps, min(t.Header.RefusedAt, len(steps)))
	return all
}

// pageTitle is the heading of the page and the line under it.
func pageTitle(t *traces.Trace) (title, about string) {
	h := t.Header
	title = "Trace"
	if t.Path != "" {
		title = t.Path[strings.LastIndexAny(t.Path, `/\`)+1:]
	}
	if t.Path == "" && h.Violates != "" {
		title = "A counterexample to " + h.Violates
	}
	about = fmt.Sprintf("%s of %s, source %s, seed %d", web.Counted(len(t.Events), "event"),
		web.Counted(t.Replicas(), "replica"), h.Source, h.Seed)
	if h.Mutant != "" {
		about += ", counterexample of mutant " + h.Mutant
	}
	if h.Violates != "" {
		about += ", violates " + h.Violates
	}
	return title, about
}
