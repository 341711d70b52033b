package sessions

import (
	"strconv"
	"strings"

	"github.com/viewstamp/viewstamp/internal/models/scaffold"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// ActionKind names an action of Sessions.tla.
type ActionKind uint8

// The actions, in the order of Sessions!Next.
const (
	CommitMessage ActionKind = iota + 1
	Execute
	CheckpointTable
	RestartReplica
	InstallTable
	ProposeCapacity
	Register
	TakeSession
	LearnTaken
	IntruderRegister
	SendRequest
	ForeignRequest
	TakeAnswer
	LearnOver
	Logout
)

// ActionKinds returns all actions, in the order of Sessions!Next.
func ActionKinds() []ActionKind { return actionNames.All() }

var actionNames = scaffold.Names[ActionKind]{
	CommitMessage: "CommitMessage", Execute: "Execute", CheckpointTable: "CheckpointTable",
	RestartReplica: "RestartReplica", InstallTable: "InstallTable",
	ProposeCapacity: "ProposeCapacity", Register: "Register", TakeSession: "TakeSession",
	LearnTaken: "LearnTaken", IntruderRegister: "IntruderRegister", SendRequest: "SendRequest",
	ForeignRequest: "ForeignRequest", TakeAnswer: "TakeAnswer", LearnOver: "LearnOver",
	Logout: "Logout",
}

// String returns the action's name in the module.
func (k ActionKind) String() string { return actionNames.Of(k) }

// Action is one labelled step: an action with its parameters. Fields that an action
// has no use for are zero, so that equal steps are equal values.
type Action struct {
	Kind ActionKind
	// Client is c, from 1, of the clients' actions.
	Client uint8
	// Replica is r of the actions that have one.
	Replica uint8
	// Number is the victim's slot of Execute, 0 for none, and n of ProposeCapacity,
	// IntruderRegister, ForeignRequest and TakeAnswer.
	Number uint8
	// Refuse is that of TakeSession.
	Refuse bool
	// Message is m of CommitMessage and TakeAnswer.
	Message Message
}

// Name returns the action's name without parameters.
func (a Action) Name() string { return a.Kind.String() }

// arguments returns the parameters, as expressions of the module without spaces.
func (a Action) arguments() []string {
	number := scaffold.Number[uint8]
	switch a.Kind {
	case CommitMessage:
		return []string{a.Message.String()}
	case Execute:
		return []string{number(a.Replica), number(a.Number)}
	case InstallTable:
		return []string{number(a.Replica)}
	case ProposeCapacity:
		return []string{number(a.Number)}
	case Register, SendRequest, Logout:
		return []string{number(a.Client)}
	case TakeSession:
		refuse := strings.ToUpper(strconv.FormatBool(a.Refuse))
		return []string{number(a.Client), number(a.Replica), refuse}
	case IntruderRegister, ForeignRequest:
		return []string{number(a.Client), number(a.Number)}
	case TakeAnswer:
		return []string{
			number(a.Client), number(a.Replica), number(a.Number), a.Message.String(),
		}
	case LearnTaken, LearnOver:
		return []string{number(a.Client), number(a.Replica)}
	case CheckpointTable, RestartReplica:
	}
	return nil
}

// String returns the label: the action as the module calls it, without spaces, as in
// TakeAnswer(1,0,1,RequestMessage(1,2,1,1)).
func (a Action) String() string { return scaffold.Label(a.Name(), a.arguments()...) }

// ActionCalls returns every action that the module can take under c, each with all its
// parameters, in the order of Sessions!Next.
//
// A configuration that Validate refuses is the caller's bug and panics.
func ActionCalls(c Config) []scaffold.ActionCall {
	m := newMachine(c)
	var calls []scaffold.ActionCall
	add := func(a Action) { calls = append(calls, scaffold.Call(a.String())) }
	none, clients, replicas := []uint8{0}, scaffold.Range(1, c.Clients), scaffold.Range(0, c.N-1)
	each := func(kind ActionKind, clients, replicas, numbers []uint8) {
		for _, client := range clients {
			for _, r := range replicas {
				for _, n := range numbers {
					add(Action{Kind: kind, Client: client, Replica: r, Number: n})
					if kind == TakeSession {
						add(Action{Kind: kind, Client: client, Replica: r, Refuse: true})
					}
				}
			}
		}
	}
	for _, message := range m.all {
		add(Action{Kind: CommitMessage, Message: message})
	}
	for _, r := range replicas {
		each(Execute, none, []uint8{r}, scaffold.Range(0, max(int(m.slots(int(r))), c.MaxCapacity)))
	}
	add(Action{Kind: CheckpointTable})
	add(Action{Kind: RestartReplica})
	each(InstallTable, none, replicas, none)
	each(ProposeCapacity, none, none, scaffold.Range(1, c.MaxCapacity))
	each(Register, clients, none, none)
	each(TakeSession, clients, replicas, none)
	each(LearnTaken, clients, replicas, none)
	each(IntruderRegister, clients, none, scaffold.Range(1, c.MaxRegister))
	each(SendRequest, clients, none, none)
	each(ForeignRequest, clients, none, scaffold.Range(1, c.MaxRequest))
	for _, x := range lists.Filter(m.all, func(x Message) bool { return x.Kind == RequestKind }) {
		for _, r := range replicas {
			add(Action{Kind: TakeAnswer, Client: x.Client, Replica: r, Number: x.Number, Message: x})
		}
	}
	each(LearnOver, clients, replicas, none)
	each(Logout, clients, none, none)
	return calls
}
