package tlc

import (
	"context"
	"fmt"

	"github.com/viewstamp/viewstamp/model/explore"
)

// Successors is [Tools.Check], and also returns the steps that a clean run has taken. The result
// maps the canonical text of each state (see package tlaval) to the texts of its successors, and
// "" to those of the initial states. A state without a successor is no key. All texts are kept in
// memory, so the run should have few states.
func (t *Tools) Successors(ctx context.Context, job Job) (map[string][]string, *Outcome, error) {
	d := newDump(nil, false)
	found := &successorSink{
		Graph: d.graph, texts: map[explore.StateID]string{}, successors: map[string][]string{},
	}
	d.sink = found
	outcome, err := t.check(ctx, job, func(f folder, o *Outcome) error {
		if o.Status != Clean {
			return nil
		}
		if err := d.readFile(f.join(dumpName)); err != nil {
			return fmt.Errorf("read the states of module %s: %w", job.Module, err)
		}
		return nil
	})
	return found.successors, outcome, err
}

// successorSink collects the result of [Tools.Successors].
type successorSink struct {
	*explore.Graph
	texts      map[explore.StateID]string
	successors map[string][]string
}

func (s *successorSink) AddState(canonical []byte, initial bool) explore.StateID {
	id := s.Graph.AddState(canonical, initial)
	s.texts[id] = string(canonical)
	if initial {
		s.successors[""] = append(s.successors[""], s.texts[id])
	}
	return id
}

func (s *successorSink) AddEdge(from, to explore.StateID, _ string) {
	s.successors[s.texts[from]] = append(s.successors[s.texts[from]], s.texts[to])
}
