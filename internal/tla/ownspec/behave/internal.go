package behave

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/tla/ownspec/stepper"
	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/internal/verdict/candidates"
)

// One call of a program may be several steps of the specification. The internal actions follow the
// step of each input, in any order, until none of them changes the state.

// rest is a state in which no internal action changes anything.
type rest struct {
	state stepper.State
	// via lists the internal actions on one way to that state.
	via []string
}

// rests returns the states in which the internal actions may end. The caller must not change them.
func (r *Replayer) rests(start stepper.State) (all []*rest, err error) {
	if all, isKnown := r.settled[start]; isKnown {
		return all, nil
	}
	seen := map[stepper.State]bool{start: true}
	queue := []*rest{{state: start}}
	for i := 0; i < len(queue); i++ {
		next, err := r.afterInternal(queue[i])
		if err != nil {
			return nil, err
		} else if len(next) == 0 {
			all = append(all, queue[i])
		}
		for _, n := range next {
			if !seen[n.state] {
				seen[n.state], queue = true, append(queue, n)
			}
		}
		if len(queue) > candidates.Max {
			return nil, fmt.Errorf("%w: the internal actions %s reach more than %d states within one "+
				"call; give an action a function if it can repeat without end", stepper.ErrLimit,
				strings.Join(queue[len(queue)-1].via, ", "), candidates.Max)
		}
	}
	if len(all) == 0 {
		return nil, fmt.Errorf("the internal actions %s repeat without end, so the call could never "+
			"return; give such an action a function", strings.Join(queue[len(queue)-1].via, ", "))
	}
	r.settled[start] = all
	return all, nil
}

// afterInternal returns the other states to which one internal step leads.
func (r *Replayer) afterInternal(from *rest) (next []*rest, err error) {
	answers, err := r.Spec.StepsOfEach(from.state, r.Internal, stepper.Query{})
	if err != nil {
		return nil, err
	}
	for i, answer := range answers {
		action := r.Internal[i]
		r.broken = cmp.Or(r.broken, r.Spec.Broken(answer.Obstacle))
		for _, step := range answer.Steps {
			if step.To != from.state && slices.Contains(r.Spec.LeavesAmong(step.Calls), action) {
				next = append(next, &rest{step.To, lists.Unique(append(slices.Clip(from.via), action))})
			}
		}
	}
	return next, nil
}

// settle lets the internal actions follow each move that is a step.
func (r *Replayer) settle(moves []move) (settled []move, err error) {
	if len(r.Internal) == 0 {
		return moves, nil
	}
	for _, m := range moves {
		if m.kind == refused || m.kind == avoided {
			settled = append(settled, m)
			continue
		}
		all, err := r.rests(m.to)
		if err != nil {
			return nil, err
		}
		for _, end := range all {
			m.to, m.rest = end.state, end
			settled = append(settled, m)
		}
	}
	return settled, nil
}

// internalIn returns the internal actions that some moves have taken.
func internalIn(moves []move) (actions []string) {
	for _, m := range moves {
		if m.rest != nil {
			actions = append(actions, m.rest.via...)
		}
	}
	return lists.Unique(actions)
}
