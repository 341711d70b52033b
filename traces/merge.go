package traces

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
)

// Merge combines the traces of a cluster's processes, one from each process, into one trace whose
// events are sorted by Event.At. That is the true order of the events only if the recorders shared
// a clock, as the processes of one machine do.
//
// It returns an error if the headers disagree, if a trace begins in the middle of a run, or if an
// event has no time.
func Merge(recorded ...*Trace) (*Trace, error) {
	if len(recorded) == 0 {
		return nil, errors.New("merge traces: none, expected at least one")
	}
	// A header gives the number of the cluster's first members. A node that joined later may not know
	// that number, and records 0. So compare with the first header that has the number.
	knowsReplicas := func(t *Trace) bool { return t.Header.Replicas > 0 }
	first := recorded[max(0, slices.IndexFunc(recorded, knowsReplicas))].Header
	merged := &Trace{Header: first}
	merged.Header.Order = ""
	for _, t := range recorded {
		h := t.Header
		merged.Header.Version = mergedVersion(merged.Header.Version, h.Version)
		otherSizes := knowsReplicas(t) && (h.Replicas != first.Replicas || h.Quorum != first.Quorum)
		switch {
		case otherSizes || h.Source != first.Source:
			return nil, fmt.Errorf("merge trace %s: found source %q with %d replicas, expected %q with %d",
				t.Path, h.Source, h.Replicas, first.Source, first.Replicas)
		case h.EarlyPrepare != first.EarlyPrepare:
			return nil, fmt.Errorf("merge trace %s: found early_prepare %t, expected %t as in the "+
				"first trace: record all nodes with one version", t.Path, h.EarlyPrepare, first.EarlyPrepare)
		case (h.Version >= VersionChoices) != (first.Version >= VersionChoices):
			return nil, fmt.Errorf("merge trace %s: found version %d, expected %d as in the first "+
				"trace: record all nodes with one version", t.Path, h.Version, first.Version)
		case h.Continues > 0:
			return nil, fmt.Errorf("merge trace %s: it begins after %d events or more, expected "+
				"a trace that starts at its first event", t.Path, h.Continues)
		}
		for i := range t.Events {
			if t.Events[i].At == 0 {
				return nil, fmt.Errorf("merge trace %s: event %d has no time, expected the "+
					"field at", t.Path, i+1)
			}
		}
		merged.Events = append(merged.Events, t.Events...)
	}
	merged.Events = slices.DeleteFunc(merged.Events, func(e Event) bool {
		return !e.FitsVersion(merged.Header.Version)
	})
	slices.SortStableFunc(merged.Events, func(a, b Event) int { return cmp.Compare(a.At, b.At) })
	for i := range merged.Events {
		merged.Events[i].Step = i + 1
	}
	return merged, nil
}

// mergedVersion returns the version of the merge of two traces. Version 2 only allows more than
// version 1. But version 4 promises all reports, which a node that records version 3 has omitted.
func mergedVersion(a, b int) int {
	if min(a, b) >= VersionChoices {
		return min(a, b)
	}
	return max(a, b)
}
