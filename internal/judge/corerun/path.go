package corerun

import (
	"reflect"
	"regexp"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/judge/corecheck"
	"github.com/viewstamp/viewstamp/model/core"
	"github.com/viewstamp/viewstamp/traces"
)

// Path is one behaviour of Core. Its steps are numbered from 1.
type Path struct {
	// Replicas counts the voters and the learners.
	Replicas int
	// Start is the initial state.
	Start *core.State
	// Steps are the steps in their order.
	Steps []Taken
}

// before returns the state before step i+1.
func (p Path) before(i int) *core.State {
	if i == 0 {
		return p.Start
	}
	return p.Steps[i-1].After
}

// Objected returns the number of the first step that only a mutant takes, or 0.
func (p Path) Objected() int {
	return 1 + slices.IndexFunc(p.Steps, func(t Taken) bool { return t.Objection != "" })
}

// wordStart matches where the words of a Go name meet, as in "NoNonce" or "AckOKFirst".
var wordStart = regexp.MustCompile(`([a-z])([A-Z])|([A-Z])([A-Z][a-z])`)

// mutant returns the name by which "check --bug" knows the mutant of the path, or "".
func (p Path) mutant() string {
	for field, isOn := range reflect.ValueOf(p.Start.Bugs).Fields() {
		if isOn.Bool() {
			return strings.ToLower(wordStart.ReplaceAllString(field.Name, "${1}${3}_${2}${4}"))
		}
	}
	return ""
}

// Trace returns one event for each step, with the names that a server's trace has. It is for
// drawing, and lacks the choices that a validator needs.
func (p Path) Trace() *traces.Trace {
	t := &traces.Trace{Header: traces.Header{
		Format: traces.Format, Version: traces.VersionEpochs, Source: traces.SourceModel,
		Replicas: p.Start.VotersOf(0).Count(), Mutant: p.mutant(),
	}}
	for i := range p.Steps {
		step, before := &p.Steps[i], p.before(i)
		r := &step.After.Replicas[step.Replica]
		e := traces.Event{
			Step: i + 1, Group: "0", Replica: step.Replica, Action: eventName(before, step),
			Args: argsOf(before, step), Stutter: slices.Contains(preparatory, step.Kind),
			After: corecheck.Project(step.After, step.Replica), Open: []string{"incarnation", "stop"},
		}
		if r.Log != nil {
			e.After.HeadChecksum = OpName(r.Log)
		}
		if first := before.First(r.View); first > 0 || p.Replicas > t.Header.Replicas {
			e.Epoch = &traces.Epoch{
				Number: first / before.Span, FirstView: first, Voters: before.VotersOf(first).Members(),
			}
		}
		t.Events = append(t.Events, e)
	}
	return t
}

// preparatory are the steps that a page hides at first. Most only begin a write, and a later step
// shows its result.
var preparatory = []core.Kind{
	core.BeginAppend, core.BeginExecute, core.BeginFill, core.BeginViewChange,
	core.BeginAdoptMerged, core.BeginLead, core.BeginAdopt, core.BeginEpoch,
	core.BeginInstall,
}

// eventNames has the actions of Core that a trace calls otherwise; see spec/actions.md.
//
//nolint:exhaustive // The others keep their names.
var eventNames = map[core.Kind]string{
	core.Request:         traces.ActionClientRequest,
	core.StoreAppend:     traces.ActionReceivePrepare,
	core.Commit:          traces.ActionPrimaryCommit,
	core.LearnCommit:     traces.ActionReceiveCommit,
	core.Execute:         traces.ActionWalkExecute,
	core.StoreFill:       traces.ActionRepairPrepare,
	core.EnterViewChange: traces.ActionStartViewChange,
	core.SendVote:        traces.ActionSendDoViewChange,
	core.Merge:           traces.ActionMergeVotes,
	core.Lead:            traces.ActionBecomePrimary,
	core.Adopt:           traces.ActionReceiveStartView,
	core.ReceiveProbe:    traces.ActionAnswerProbe,
	core.AnswerRead:      "Read",
}

func eventName(before *core.State, step *Taken) string {
	r := &before.Replicas[step.Replica]
	switch {
	case step.Kind == core.StoreAppend && before.IsPrimary(step.Replica):
		return traces.ActionPrimaryStore
	case step.Kind == core.EnterViewChange && before.In(r.Pending.View).Left != 0:
		return traces.ActionReceiveStartViewChange
	case step.Kind == core.Adopt && r.HasAnswer(r.Pending.View):
		return traces.ActionRecover
	case eventNames[step.Kind] != "":
		return eventNames[step.Kind]
	}
	return step.Kind.String()
}

func argsOf(before *core.State, step *Taken) traces.Args {
	r := &step.After.Replicas[step.Replica]
	args := traces.Args{
		View: max(r.View, r.Pending.View), Commit: step.Commit, Quorum: step.Quorum.Members(),
	}
	if e := subjectOf(before, step); e != nil {
		args.Op, args.Checksum = e.Op, OpName(e)
	}
	switch step.Kind { //nolint:exhaustive // The others have no further argument.
	case core.ReceiveProbe, core.ConfirmToWiped, core.ConfirmSeal:
		args.To = &step.Peer
	case core.Abstain:
		args.View = step.View
	case core.Damage, core.Wipe:
		args.Reason = faultNames[step.Fault]
	}
	return args
}

var faultNames = map[core.Faults]string{
	core.FaultLog: traces.FaultLog, core.FaultCache: traces.FaultCache,
	core.FaultSnapshot: traces.FaultSnapshot, core.FaultRead: traces.FaultRead,
	core.FaultCopy: traces.FaultCopy,
}

// FaultName returns the name that a trace gives one fault.
func FaultName(fault core.Faults) string { return faultNames[fault] }

// subjectOf returns the prepare that a step is about, or nil.
func subjectOf(before *core.State, step *Taken) *core.Entry {
	was, is := &before.Replicas[step.Replica], &step.After.Replicas[step.Replica]
	switch step.Kind { //nolint:exhaustive // The others choose their prepare, or have none.
	case core.Request:
		return is.Tip
	case core.StoreAppend:
		return is.Log
	case core.Commit:
		return is.Tip.Prefix(is.CommitMax)
	case core.BeginExecute:
		return is.Executing
	case core.Execute:
		return was.Executing
	case core.BeginInstall:
		return is.Installing
	case core.Install:
		return was.Installing
	}
	return step.Entry
}

// Logs returns for each step the names of the prepares in its replica's log, op 1 first.
func (p Path) Logs() [][]string {
	logs := make([][]string, len(p.Steps))
	for i := range p.Steps {
		logs[i] = []string{}
		for _, e := range p.Steps[i].After.Replicas[p.Steps[i].Replica].Log.Above(0) {
			logs[i] = append(logs[i], OpName(e))
		}
	}
	return logs
}
