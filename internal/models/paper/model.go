package paper

import (
	"fmt"
	"math/bits"

	"github.com/viewstamp/viewstamp/internal/models/scaffold"
	"github.com/viewstamp/viewstamp/model/explore"
)

type machine struct {
	Config
	bugs    switches
	actions []Action
}

// Model returns the model of Paper.tla under c. It panics if [Config.Validate] refuses c.
func Model(c Config) explore.Model[State, Action] {
	scaffold.MustValidate(c)
	m := &machine{c, scaffold.Switches[switches](c.Bugs), actions(c)}
	var initial State
	for r := range c.N {
		initial.replicas[r].status = normal
	}
	return explore.Model[State, Action]{
		Name: "Paper", Init: func() []State { return []State{initial} }, Next: m.next,
		Key: m.appendKey, Canonical: m.appendCanonical, Format: m.format,
		Always: []explore.Property[State]{
			{Name: "Agreement", Check: m.agreement},
			{Name: "CommittedSurvive", Check: committedSurvive},
			{Name: "AcknowledgedKept", Check: acknowledgedKept},
			{Name: "AtMostOnce", Check: atMostOnce},
			{Name: "NoRequestIgnored", Check: m.noRequestIgnored},
		},
		Sometimes: m.goals(),
	}
}

func (m *machine) goals() []explore.Goal[State] {
	if m.MaxRequest == 0 {
		return nil
	}
	return []explore.Goal[State]{{Name: "an op commits in the last view", Reached: func(s State) bool {
		return len(s.sent.of(commitKind, uint8(m.MaxView))) > 0
	}}}
}

func (m *machine) agreement(s State) error {
	for i, r := range s.replicas[:m.N] {
		executed := r.log.prefix(r.commit)
		if len(executed) < int(r.commit) {
			return fmt.Errorf("r%d has executed op %d, but its log is %v", i, r.commit, r.log)
		}
		for _, c := range s.sent {
			if c.kind == commitKind && !c.log.startsWith(executed) && !executed.startsWith(c.log) {
				return fmt.Errorf("r%d has executed %v, but r%d committed %v", i, executed, c.from, c.log)
			}
		}
	}
	return nil
}

func committedSurvive(s State) error {
	for _, c := range s.sent {
		if c.kind != commitKind {
			continue
		}
		for _, m := range s.sent {
			if m.kind == startViewKind && m.view > c.view && !m.log.startsWith(c.log) {
				return fmt.Errorf("%v committed in view %d, but view %d started with %v", c.log, c.view,
					m.view, m.log)
			}
		}
	}
	return nil
}

func acknowledgedKept(s State) error {
	for _, m := range s.sent {
		r := &s.replicas[m.from]
		if m.kind == prepareOKKind && r.status == normal && r.view == m.view &&
			!r.log.startsWith(m.log) {
			return fmt.Errorf("r%d acknowledged %v in view %d, but its log is %v", m.from, m.log,
				m.view, r.log)
		}
	}
	return nil
}

func atMostOnce(s State) error {
	for _, c := range s.sent {
		if c.kind == commitKind && bits.OnesCount16(c.log.requests()) != len(c.log) {
			return fmt.Errorf("the committed log %v has a request twice", c.log)
		}
	}
	return nil
}

func (m *machine) noRequestIgnored(s State) error {
	for i, r := range s.replicas[:m.N] {
		if dropped := r.table &^ r.log.requests(); dropped != 0 {
			return fmt.Errorf("r%d would ignore request %d, which is not in its log %v", i,
				bits.TrailingZeros16(dropped), r.log)
		}
	}
	return nil
}
