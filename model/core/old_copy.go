package core

import "slices"

// This file has the rules of CoreRecovery.tla for a replica whose disk is replaced with an old copy
// of itself, and that notices it (R40). Until its boot, the replica counts as wiped. The others
// report their views to it. It then boots with an untrusted log, in a view that a nack quorum of
// them has not passed.

// IsOldCopy reports whether the replica's disk is an old copy from which it has not booted yet.
func (r *Replica) IsOldCopy() bool { return r.Faults&FaultCopy != 0 }

// reportView tells an old copy the last view in which this replica has acted.
func (r *Replica) reportView(from int, to *Replica) Refusal {
	if r.Wiped {
		return "the replica has forgotten its own view"
	}
	if c := (Confirmation{From: from, View: r.Promised}); !slices.Contains(to.Confirmations, c) {
		to.Confirmations = append(to.Confirmations, c)
	}
	return ""
}

// recalls reports whether a boot is that of an old copy. See Recalls in the specification.
func (s *State) recalls(r *Replica, b *Report) bool {
	return b.Untrusted && !b.Wiped && (r.IsOldCopy() || r.Status == "" && s.Copies)
}

// reportsNeeded returns how many voters must have reported to an old copy that boots in a view. See
// KnowsView in the specification.
func (s *State) reportsNeeded(v View) int {
	spare := s.VotersOf(v).Count() - s.viewChangeQuorum(v)
	switch {
	case s.Bugs.CoreCopyAsksTooFew:
		return spare
	case s.FewerReports || s.Bugs.CoreCopiesOutvote:
		return spare + 1
	}
	return s.nackQuorum(v)
}

// checkRecall refuses the boot of an old copy in a view below one in which the replica may have
// voted. It also refuses a log that no replica can have had. See RecallOK in the specification.
func (s *State) checkRecall(r *Replica, b *Report) Refusal {
	var behind Replicas
	for _, c := range r.Confirmations {
		if c.View <= b.View {
			behind |= Only(c.From)
		}
	}
	voters, view := s.VotersOf(b.View), s.In(b.LogView)
	isOfView := len(view.Logs) > 0 && b.Log.Len() == b.Base
	if len(view.Logs) > 0 && view.Tip.Has(b.Log) {
		isOfView = b.Log.Has(view.Logs[0])
	}
	isKnown := func(e *Entry) bool { return b.Stored.Has(e) || b.Faulty.Has(e) || b.Doubtful.Has(e) }
	switch {
	case r.IsOldCopy() && (behind&voters).Count() < s.reportsNeeded(b.View):
		return "too few voters have reported that view or an earlier one to the old copy"
	case len(s.In(s.First(b.View)).Logs) == 0:
		return "the boot finds a view of an epoch that has never begun"
	case b.Checkpoint.change() != 0:
		return "no checkpoint may end at a change of voters"
	case !isOfView:
		return "the old copy has a log that its view never had"
	case !b.Log.Above(b.Base).all(isKnown):
		return "a missing body may have been acknowledged, and is not marked"
	}
	return ""
}
