package coresearch

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/viewstamp/viewstamp/internal/judge/corerun"
	"github.com/viewstamp/viewstamp/model/core"
)

// Core identifies a prepare by the whole log up to it, which is too long for a reader. This file
// writes a state with 2@1 for op 2 of view 1.

// format gives each field of each replica and view a line, so that a step shows only what changes.
func (c *Config) format(s State) (lines []string) {
	add := func(prefix string, r record) {
		for _, field := range r.fields() {
			lines = append(lines, prefix+field.Name+" = "+field.Value)
		}
	}
	for replica := range c.N {
		add(fmt.Sprintf("rep[%d].", replica), readableReplica(&s.Replicas[replica]))
	}
	for v := range c.views() {
		add(fmt.Sprintf("msgs[%d].", v), c.readableMessages(s.In(v)))
	}
	globals := s.globals()
	globals["checkpoints"] = corerun.SetText(s.Checkpoints)
	globals["committed"] = corerun.LogText(s.Committed)
	delete(globals, "used") // It only counts towards the bounds.
	add("", globals)
	return lines
}

const none = "none"

func readableReplica(r *core.Replica) record {
	fields := replicaRecord(r)
	set := corerun.SetText
	fields["written"], fields["filling"] = set(r.Written), set(r.Filling)
	fields["stored"], fields["faulty"] = set(r.Stored), set(r.Faulty)
	fields["doubtful"], fields["detached"] = set(r.Doubtful), set(r.Detached)
	fields["refused"], fields["exposed"] = set(r.Refused), set(r.Exposed)
	fields["log"], fields["tip"] = corerun.LogText(r.Log), corerun.LogText(r.Tip)
	fields["executing"], fields["fetching"] = corerun.OpName(r.Executing), corerun.OpName(r.Fetching)
	fields["installing"] = corerun.OpName(r.Installing)
	fields["pending"], fields["merged"], fields["intact"] = none, none, none
	if p := &r.Pending; p.ChangesLog() {
		fields["pending"] = fmt.Sprintf("%s view=%d log_view=%d log=%s commit=%d", p.Kind, p.View,
			p.LogView, corerun.LogText(p.Log), p.Commit)
	} else if p.Kind != 0 {
		fields["pending"] = fmt.Sprintf("%s view=%d", p.Kind, p.View)
	}
	if m := r.Merged; m != nil {
		fields["merged"] = fmt.Sprintf("log=%s base=%d commit=%d open=%v", corerun.LogText(m.Log), m.Base,
			m.Commit, m.Open)
	}
	if h := r.Intact; h != nil {
		fields["intact"] = fmt.Sprintf("log_view=%d log=%s base=%d had=%s", h.LogView,
			corerun.LogText(h.Log), h.Base, corerun.SetText(h.Had))
	}
	return fields
}

func (c *Config) readableMessages(m *core.Messages) record {
	fields := c.messagesRecord(m)
	fields["logs"], fields["tip"] = setOf(m.Logs, corerun.LogText), corerun.LogText(m.Tip)
	delete(fields, "votes")
	for replica := range c.N {
		text := ""
		for _, vote := range m.Votes {
			if vote.From == replica { // A replica that loses its disk may vote, and later abstain.
				text += " and " + corerun.VoteText(vote)
			}
		}
		fields[fmt.Sprintf("votes[%d]", replica)] = cmp.Or(strings.TrimPrefix(text, " and "), none)
	}
	return fields
}
