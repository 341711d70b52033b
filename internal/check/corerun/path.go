package corerun

import (
	"reflect"
	"regexp"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/check/corecheck"
	"github.com/viewstamp/viewstamp/internal/check/coremodel"
	"github.com/viewstamp/viewstamp/traces"
)

// Path is one behaviour of Core. Its steps are numbered from 1.
type Path struct {
	// Replicas counts the voters and the learners.
	Replicas int
	// Start is the initial state.
	Start *coremodel.State
	// Steps are the steps in their order.
	Steps []Taken
}

// before returns the state before step i+1.
func (p Path) before(i int) *coremodel.State {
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
var preparatory = []coremodel.Kind{
	coremodel.BeginAppend, coremodel.BeginExecute, coremodel.BeginFill, coremodel.BeginViewChange,
	coremodel.BeginAdoptMerged, coremodel.BeginLead, coremodel.BeginAdopt, coremodel.BeginEpoch,
	coremodel.BeginInstall,
}

// eventNames has the actions of Core that a trace calls otherwise; see spec/actions.md.
//
//nolint:exhaustive // The others keep their names.
var eventNames = map[coremodel.Kind]string{
	coremodel.Request:         traces.ActionClientRequest,
	coremodel.StoreAppend:     traces.ActionReceivePrepare,
	coremodel.Commit:          traces.ActionPrimaryCommit,
	coremodel.LearnCommit:     traces.ActionReceiveCommit,
	coremodel.Execute:         traces.ActionWalkExecute,
	coremodel.StoreFill:       traces.ActionRepairPrepare,
	coremodel.EnterViewChange: traces.ActionStartViewChange,
	coremodel.SendVote:        traces.ActionSendDoViewChange,
	coremodel.Merge:           traces.ActionMergeVotes,
	coremodel.Lead:            traces.ActionBecomePrimary,
	coremodel.Adopt:           traces.ActionReceiveStartView,
	coremodel.ReceiveProbe:    traces.ActionAnswerProbe,
	coremodel.AnswerRead:      "Read",
}

func eventName(before *coremodel.State, step *Taken) string {
	r := &before.Replicas[step.Replica]
	switch {
	case step.Kind == coremodel.StoreAppend && before.IsPrimary(step.Replica):
		return traces.ActionPrimaryStore
	case step.Kind == coremodel.EnterViewChange && before.In(r.Pending.View).Left != 0:
		return traces.ActionReceiveStartViewChange
	case step.Kind == coremodel.Adopt && r.HasAnswer(r.Pending.View):
		return traces.ActionRecover
	case eventNames[step.Kind] != "":
		return eventNames[step.Kind]
	}
	return step.Kind.String()
}

func argsOf(before *coremodel.State, step *Taken) traces.Args {
	r := &step.After.Replicas[step.Replica]
	args := traces.Args{
		View: max(r.View, r.Pending.View), Commit: step.Commit, Quorum: step.Quorum.Members(),
	}
	if e := subjectOf(before, step); e != nil {
		args.Op, args.Checksum = e.Op, OpName(e)
	}
	switch step.Kind { //nolint:exhaustive // The others have no further argument.
	case coremodel.ReceiveProbe, coremodel.ConfirmToWiped, coremodel.ConfirmSeal:
		args.To = &step.Peer
	case coremodel.Abstain:
		args.View = step.View
	case coremodel.Damage:
		args.Reason = faultNames[step.Fault]
	}
	return args
}

var faultNames = map[coremodel.Faults]string{
	coremodel.FaultLog: traces.FaultLog, coremodel.FaultCache: traces.FaultCache,
	coremodel.FaultSnapshot: traces.FaultSnapshot, coremodel.FaultRead: traces.FaultRead,
}

// FaultName returns the name that a trace gives one fault.
func FaultName(fault coremodel.Faults) string { return faultNames[fault] }

// subjectOf returns the prepare that a step is about, or nil.
func subjectOf(before *coremodel.State, step *Taken) *coremodel.Entry {
	was, is := &before.Replicas[step.Replica], &step.After.Replicas[step.Replica]
	switch step.Kind { //nolint:exhaustive // The others choose their prepare, or have none.
	case coremodel.Request:
		return is.Tip
	case coremodel.StoreAppend:
		return is.Log
	case coremodel.Commit:
		return is.Tip.Prefix(is.CommitMax)
	case coremodel.BeginExecute:
		return is.Executing
	case coremodel.Execute:
		return was.Executing
	case coremodel.BeginInstall:
		return is.Installing
	case coremodel.Install:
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
