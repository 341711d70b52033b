package check

import (
	"github.com/viewstamp/viewstamp/internal/util/boxed"
	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/model/explore"
)

// The compiler generates all of package explore again for each pair of state and action types. For
// some thirty models, that would be a quarter of the time to build the program. The models
// therefore put their states and actions into interfaces, and share one copy. That costs up to two
// allocations for each transition. VSR has the largest searches, and keeps its own types.

// boxedSubject is the subject of every model but VSR.
type boxedSubject = typed[any, boxed.Action]

// box returns m with its states and actions in interfaces. m must not be reduced by symmetry.
func box[S any, A explore.Action](m explore.Model[S, A]) explore.Model[any, boxed.Action] {
	b := explore.Model[any, boxed.Action]{
		Name: m.Name,
		Init: func() []any { return lists.Map(m.Init(), func(s S) any { return s }) },
		Next: func(s any, yield func(boxed.Action, any)) {
			m.Next(s.(S), func(action A, next S) { yield(action, next) })
		},
		Key:       boxEncoder(m.Key),
		Canonical: boxEncoder(m.Canonical),
		Final:     boxQuery(m.Final),
		Format:    boxQuery(m.Format),
	}
	for _, p := range m.Always {
		b.Always = append(b.Always, explore.Property[any]{Name: p.Name, Check: boxQuery(p.Check)})
	}
	for _, g := range m.Sometimes {
		b.Sometimes = append(b.Sometimes, explore.Goal[any]{Name: g.Name, Reached: boxQuery(g.Reached)})
	}
	return b
}

// boxLiveness returns the temporal properties of a boxed model.
func boxLiveness[S any, A explore.Action](
	fairness explore.Fairness[S, A], properties []explore.LeadsTo[S],
) (l liveness[any, boxed.Action]) {
	l.fairness.Classes = fairness.Classes
	l.fairness.Class = func(s any, a boxed.Action) int { return fairness.Class(s.(S), a.(A)) }
	for _, p := range properties {
		l.properties = append(l.properties,
			explore.LeadsTo[any]{Name: p.Name, From: boxQuery(p.From), To: boxQuery(p.To)})
	}
	return l
}

// unboxPath returns a path of a boxed model with the model's own types.
func unboxPath[S any, A explore.Action](
	path []explore.Step[any, boxed.Action],
) []explore.Step[S, A] {
	return lists.Map(path, func(step explore.Step[any, boxed.Action]) explore.Step[S, A] {
		action, _ := step.Action.(A) // The initial state has no action.
		return explore.Step[S, A]{Action: action, State: step.State.(S)}
	})
}

// boxQuery adapts a function of a state. A nil function stays nil.
func boxQuery[S, R any](query func(S) R) func(any) R {
	if query == nil {
		return nil
	}
	return func(s any) R { return query(s.(S)) }
}

// boxEncoder adapts a function that appends an encoding of a state. A nil function stays nil.
func boxEncoder[S any](encode func([]byte, S) []byte) func([]byte, any) []byte {
	if encode == nil {
		return nil
	}
	return func(dst []byte, s any) []byte { return encode(dst, s.(S)) }
}
