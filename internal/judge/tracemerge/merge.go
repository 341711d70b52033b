package tracemerge

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/judge/corecheck"
	"github.com/viewstamp/viewstamp/traces"
)

// Header returns the header of the merged trace, or why the files do not belong together.
func Header(files []File) (traces.Header, error) {
	var empty []*traces.Trace
	for _, f := range files {
		if err := checkIsWholeRecording(f); err != nil {
			return traces.Header{}, fmt.Errorf("merge trace %s: %w", f.Path, err)
		}
		empty = append(empty, &traces.Trace{Header: f.Reader.Header(), Path: f.Path})
	}
	merged, err := traces.Merge(empty...)
	if err != nil {
		return traces.Header{}, err
	}
	return merged.Header, nil
}

func checkIsWholeRecording(f File) error {
	switch h := f.Reader.Header(); {
	case h.Version < traces.VersionChoices:
	case h.Replicas != 1 && h.Order != traces.OrderReplica:
		return errors.New("it has the events of all nodes already, expected the file of one node")
	case h.Continues > 0:
		return errors.New("it lacks its node's first steps: record each node in one file from its " +
			"first boot, with a trace.max of at least twice the size of that file")
	}
	return nil
}

// Result is the outcome of a merge.
type Result struct {
	// Events counts all events.
	Events int
	// Allowed counts the first events, which the specification allows in the merged order.
	Allowed int
	// Obstacles say why it allows no further event. They are empty if it allows all.
	Obstacles []string
	// Gaps describes the files that are truncated, and the founders that have no file.
	Gaps []string
	// IsUndecided is set if the events that fell into those gaps might remove the obstacles.
	IsUndecided bool
}

// Rejection describes the obstacles, one on each line.
func (r *Result) Rejection() string {
	return fmt.Sprintf("Core.tla allows no order of the events after step %d:\n  %s", r.Allowed,
		strings.Join(r.Obstacles, "\n  "))
}

// merger is the state of one merge.
type merger struct {
	Result
	checker *corecheck.Checker
	// sources are the replicas that have events left.
	sources []*source
	// ended are the others.
	ended []*source
	emit  func(traces.Event) error
	// version is that of the merged trace.
	version int
	// views has the highest view that any replica has entered, for each group.
	views map[string]uint32
}

// Merge passes all events of some files of version 3 or 4 to emit, in an order that the
// specification allows. Several files of one replica must be in the order of their data
// directories. If there is no such order, the events after the longest allowed prefix follow in the
// order of their times.
func Merge(
	ctx context.Context, header traces.Header, files []File, emit func(traces.Event) error,
) (*Result, error) {
	sources, err := sourcesOf(files)
	if err != nil {
		return nil, err
	}
	m := &merger{
		checker: corecheck.ForTrace(header), sources: sources, emit: emit, version: header.Version,
		views: map[string]uint32{},
	}
	for replica := range header.Replicas {
		if !slices.ContainsFunc(sources, func(s *source) bool { return s.head.Replica == replica }) {
			m.Gaps = append(m.Gaps, fmt.Sprintf("no file has an event of replica %d", replica))
		}
	}
	for len(m.sources) > 0 {
		if ctx.Err() != nil {
			return nil, context.Cause(ctx)
		}
		if err := m.next(); err != nil {
			return nil, err
		}
	}
	return &m.Result, nil
}

// next takes one event, or skips one that the version of the merged trace lacks.
func (m *merger) next() error {
	for _, s := range m.sources {
		if !s.head.FitsVersion(m.version) {
			return m.advance(s)
		}
	}
	return m.take(m.choose())
}

// choose returns the source whose head is the next event of the merged trace.
func (m *merger) choose() *source {
	if m.Obstacles != nil {
		return slices.MinFunc(m.sources, byTime)
	}
	// A new prepare comes late. Otherwise a quorum could run far ahead of a replica that no other
	// waits for, and the checker would have to remember all ops in between.
	slices.SortFunc(m.sources, func(a, b *source) int {
		return cmp.Or(cmp.Compare(m.newView(a), m.newView(b)),
			cmp.Compare(newPrepares(a), newPrepares(b)), byTime(a, b))
	})
	for _, s := range m.sources {
		switch wrong, taken := m.checker.Try(&s.head); {
		case wrong == "":
			m.Allowed++
			return s
		case taken: // The event is enabled, and has the wrong outcome. No other event can change that.
			m.Obstacles = []string{s.describe(wrong)}
			return s
		}
	}
	m.explainDeadlock()
	return m.sources[0]
}

// explainDeadlock lists the heads, of which none is enabled. One is wrong, and the others may only
// wait for it. If the clocks are close, the wrong one is the earliest, so that comes first.
func (m *merger) explainDeadlock() {
	m.IsUndecided = len(m.Gaps) > 0
	slices.SortFunc(m.sources, byTime)
	for _, s := range m.sources {
		wrong, _ := m.checker.Try(&s.head)
		m.Obstacles = append(m.Obstacles, s.describe(wrong))
	}
	for _, s := range m.ended {
		m.Obstacles = append(m.Obstacles,
			fmt.Sprintf("%s has no more events; it is incomplete if its node ran on", s.path))
	}
}

func (m *merger) take(s *source) error {
	m.Events++
	s.head.Step = m.Events
	if err := m.emit(s.head); err != nil {
		return err
	}
	m.views[s.head.Group] = max(m.views[s.head.Group], s.head.After.View)
	return m.advance(s)
}

func (m *merger) advance(s *source) error {
	err := s.advance()
	if s.hasEnded() {
		m.sources = slices.DeleteFunc(m.sources, (*source).hasEnded)
		m.ended, m.Gaps = append(m.ended, s), append(m.Gaps, s.cuts...)
	}
	return err
}

func byTime(a, b *source) int {
	return cmp.Or(cmp.Compare(a.head.At, b.head.At), cmp.Compare(a.head.Replica, b.head.Replica))
}

// newView returns the view of a source's head, if no replica has entered that view yet, and
// otherwise 0. Such an event comes last, because version 3 does not show when a replica has
// reported its view to an old copy. If the replica left that view before the copy's fault was
// merged, no report could justify the copy's boot.
func (m *merger) newView(s *source) uint32 {
	if view := s.head.After.View; view > m.views[s.head.Group] {
		return view
	}
	return 0
}

// newPrepares counts the prepares that the head of a source creates.
func newPrepares(s *source) int {
	if s.head.Action == traces.ActionClientRequest {
		return 1
	}
	return 0
}

func (s *source) describe(wrong string) string {
	return fmt.Sprintf("%s:%d: %s: %s", s.path, s.head.Line(), traces.Describe(s.head), wrong)
}
