package consumergroups

import (
	"github.com/viewstamp/viewstamp/internal/models/scaffold"
	"github.com/viewstamp/viewstamp/model/explore"
)

// machine is a configuration with what the steps look up all the time.
type machine struct {
	Config
	bugs switches
	// messages are ConsumerGroups!Messages: all that may commit.
	messages []Message
	// uses are all Poll actions, and then all CommitOffset actions.
	uses []Action
}

// newMachine panics on a configuration that Validate refuses: that is the caller's bug.
func newMachine(c Config) *machine {
	scaffold.MustValidate(c)
	m := &machine{Config: c, bugs: scaffold.Switches[switches](c.Bugs)}
	kinds := []Kind{JoinKind, LeaveKind}
	if c.Logouts {
		kinds = append(kinds, LogoutKind)
	}
	for client := uint8(1); int(client) <= c.Clients; client++ {
		m.messages = append(m.messages, Message{Kind: RegisterKind, Client: client})
		for _, k := range kinds {
			for s := uint8(1); int(s) <= c.MaxOp; s++ {
				m.messages = append(m.messages, Message{Kind: k, Client: client, Number: s})
			}
		}
	}
	for n := uint8(1); int(n) <= c.MaxPartitions; n++ {
		m.messages = append(m.messages, Message{Kind: ChangeKind, Client: 1, Number: n})
	}
	for i := 0; c.Absences && i < 2*c.Clients; i++ {
		m.messages = append(m.messages, Message{AbsenceKind, uint8(i/2 + 1), uint8(i % 2)})
	}
	for _, k := range []ActionKind{Poll, CommitOffset} {
		for i := 0; c.Handovers && i < c.Clients*c.Partitions; i++ {
			x := Message{Client: uint8(i/c.Partitions + 1), Number: uint8(i%c.Partitions + 1)}
			m.uses = append(m.uses, Action{Kind: k, Message: x})
			for n := uint8(1); int(n) <= c.MaxOp; n++ { // Releases go with polls, expiries with commits.
				m.messages = append(m.messages, Message{ReleaseKind + Kind(k-Poll), x.Client, 10*n + x.Number})
			}
		}
	}
	return m
}

// Model returns the model of ConsumerGroups.tla under c: who reads which partition. With
// c.Bugs empty all invariants hold; each mutant breaks those that its comment names.
//
// A configuration that Validate refuses is the caller's bug and panics.
func Model(c Config) explore.Model[State, Action] {
	m := newMachine(c)
	return explore.Model[State, Action]{
		Name:      "ConsumerGroups",
		Init:      m.initial,
		Next:      m.next,
		Key:       func(dst []byte, s State) []byte { return m.appendKey(dst, &s) },
		Canonical: func(dst []byte, s State) []byte { return m.appendCanonical(dst, &s) },
		Always:    m.invariants(),
		Sometimes: m.goals(),
		Format:    func(s State) []string { return m.format(&s) },
	}
}

// next yields the steps out of s: ConsumerGroups!Next.
func (m *machine) next(s State, yield func(Action, State)) {
	m.commitMessage(&s, yield)
	for r := range m.N {
		m.execute(&s, r, yield)
	}
	m.checkpointGroup(&s, yield)
	m.restartReplica(&s, yield)
	m.use(&s, yield)
}
