package planes

import (
	"fmt"

	"github.com/viewstamp/viewstamp/internal/models/scaffold"
	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/model/explore"
)

type machine struct {
	Config
	bug switches
}

// Model returns the model of Planes.tla under c. It panics on a configuration that Validate
// refuses.
func Model(c Config) explore.Model[State, Action] {
	scaffold.MustValidate(c)
	m, actions := &machine{c, scaffold.Switches[switches](c.Bugs)}, c.actions()
	return explore.Model[State, Action]{
		Name: "Planes",
		Init: func() []State { return []State{{leading: 1, confirmed: 1, eligible: 1}} },
		Next: func(s State, yield func(Action, State)) {
			var next State
			for _, a := range actions {
				if next = s; steps[a.Kind].take(m, &next, a.Node) {
					yield(a, next)
				}
			}
		},
		Key: func(dst []byte, s State) []byte { return s.appendKey(dst) },
		Canonical: func(dst []byte, s State) []byte {
			return scaffold.AppendRecord(dst, m.variables(&s))
		},
		Always: []explore.Property[State]{
			{Name: "SeesAcknowledged", Check: seesAcknowledged},
			{Name: "PurgeComesFirst", Check: purgeComesFirst},
		},
		Sometimes: m.goals(),
		Format: func(s State) []string {
			line := func(v scaffold.Field) string { return v.Name + " = " + v.Value }
			return lists.Map(m.variables(&s), line)
		},
	}
}

// seesAcknowledged is Planes!SeesAcknowledged.
func seesAcknowledged(s State) error {
	if r := s.request; r.phase == done && r.stamp < r.due {
		return fmt.Errorf("a request that was routed at metadata op %d has succeeded, although op %d "+
			"was acknowledged before it began, or before a write that it shows", r.stamp, r.due)
	}
	return nil
}

// purgeComesFirst is Planes!PurgeComesFirst.
func purgeComesFirst(s State) error {
	if r := s.request; r.phase == done && r.purged < s.purges(r.due) {
		return fmt.Errorf("purge %d was acknowledged before the request began, and will delete it",
			r.purged+1)
	}
	return nil
}

// goals show that the invariants do not hold merely because nothing is acknowledged or committed.
func (m *machine) goals() []explore.Goal[State] {
	var goals scaffold.Goals[State]
	goals.Add(m.MaxOp > 0, "CommitsAfterPurge", func(s *State) bool {
		return s.request.phase == done && s.request.due > 0
	})
	goals.Add(m.MaxOp > 0 && m.MaxView > 0, "AcknowledgedWithoutOldPrimary", func(s *State) bool {
		return s.acknowledged > 0 && s.primary != 0 && s.told[0] == 0
	})
	goals.Add(m.MaxOp > 0 && m.Deletes, "DeletedWithoutPrimary", func(s *State) bool {
		return s.deleted(s.acknowledged) && s.told[s.primary] == 0
	})
	return goals
}
