package web_test

import (
	"slices"

	"github.com/viewstamp/viewstamp/impl/vsr"
)

// This file compares the words for a timer, a refusal and a count of acknowledgements with the
// states of a session.

func (c claim) fitsTimer() bool {
	sends := func(kind string) bool {
		return slices.ContainsFunc(c.sent(), func(m message) bool { return m.Kind == kind })
	}
	leads := c.old.status == "normal" && c.old.primary == c.Replica
	stays := c.now.view == c.old.view
	return map[string]bool{
		"":           true,
		"heartbeat":  leads && sends("commit"),
		"retransmit": leads && sends("prepare") && c.old.commit < len(c.old.log),
		"repair":     stays && sends("request_prepares"),
		"probe":      c.old.status == "recovering" && sends("request_start_view"),
		"repeat":     c.old.status == "view_change" && stays && sends("start_view_change"),
		"timeout":    c.now.view > c.old.view || sends("pre_vote"),
		"tick":       c.old.status == "view_change" && stays && len(c.actions) > 0,
	}[c.Word]
}

// fitsClass checks the classes of a prepare whose words a frame can contradict.
func (c claim) fitsClass(is *frame) bool {
	isStored := is.Message != nil && c.now.has(c.Op, letter(is.Message.Request))
	if c.Detail == "stored" || isStored && (c.Word == "is_primary" || c.Word == "not_normal") {
		return isStored && c.Detail == "stored"
	}
	fits, isKnown := map[string]bool{
		"gap":        !c.now.stores(c.Op),
		"duplicate":  c.old.stores(c.Op),
		"newer_view": is.Message != nil && is.Message.View > c.old.view,
		"not_normal": c.old.status != "normal",
		"is_primary": c.old.primary == c.Replica,
	}[c.Word]
	return fits || !isKnown
}

// fitsReason checks the reasons for a refusal whose words a frame can contradict.
func (c claim) fitsReason(is *frame) bool {
	m := is.Message
	switch {
	case c.Detail == "unstarted":
		return c.now.is("view_change", c.View) && c.now.primary == c.Replica
	case c.Detail == "recovering":
		return c.now.status == "recovering"
	case m == nil:
		return c.Op == 0
	case c.Op > 0:
		return m.Op == c.Op && c.Op <= c.old.commit
	case c.Detail == "earlier":
		return m.View < c.now.view
	case c.Detail == "known":
		return c.old.is("normal", m.View) && m.View == c.View && m.Base+len(m.Log) <= len(c.old.log)
	case c.Word == "newer":
		return m.View > c.old.view
	case c.Word == "stale":
		return m.View <= c.now.view
	}
	return true
}

// countsAcknowledgements requires that each named replica has had the entry, and that the primary
// commits it exactly if they are enough and the op before it is committed.
func (c claim) countsAcknowledgements(_, is *frame) bool {
	m := is.Message
	if m == nil || m.Kind != "prepare_ok" || m.Op != c.Op || !slices.Contains(c.Replicas, m.From) {
		return false
	}
	primary := c.after[m.To]
	if c.Op > len(primary.log) || c.Count != vsr.QuorumsOf(len(c.after)).Replication {
		return false
	}
	stores := func(r int, states []replica) bool { return states[r].stores(c.Op) }
	isEnough := len(c.Replicas) >= c.Count
	commits := slices.ContainsFunc(c.actions, func(a action) bool {
		return a.Action == "PrimaryCommit"
	})
	return every(c.Replicas, func(r int) bool { return c.hasEverBeen(stores, r) }) &&
		(isEnough || !commits) && (!isEnough || primary.commit != c.Op-1)
}
