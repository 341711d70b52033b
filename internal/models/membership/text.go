package membership

import (
	"fmt"
	"strconv"

	"github.com/viewstamp/viewstamp/internal/models/canonical"
	"github.com/viewstamp/viewstamp/internal/models/scaffold"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

func (l Log) appendKey(dst []byte) []byte {
	dst = append(dst, l.Head)
	for _, h := range l.ops[:l.Head] {
		dst = append(dst, h.View<<4|h.To)
	}
	return dst
}

func (m vote) appendKey(dst []byte) []byte {
	dst = append(dst, m.replica<<4|m.logView, m.held<<4|m.claimed, scaffold.Flags(m.trusted))
	return m.log.appendKey(dst)
}

func (c Config) appendKey(dst []byte, s State) []byte {
	for _, voters := range s.voters[:c.Epochs()] {
		dst = append(dst, byte(voters))
	}
	for _, n := range s.Node[:c.N] {
		dst = append(dst, byte(n.Status)<<4|n.Checkpoint<<1|scaffold.Flags(n.Trusted),
			n.View<<4|n.LogView, n.Held<<4|n.Claimed)
		dst = n.Log.appendKey(dst)
	}
	for _, v := range s.View[:c.Views()] {
		dst = append(dst, byte(len(v.votes))<<1|scaffold.Flags(v.started))
		for _, m := range v.votes {
			dst = m.appendKey(dst)
		}
		if v.started { // No other view has a log.
			dst = v.Log.appendKey(append(append(dst, v.prepareOKs[:c.N]...), v.startHead<<4|v.Commit))
		}
	}
	return append(dst, byte(s.Replaced), byte(s.Damaged), s.Count.request<<4|s.Count.timeout,
		s.Count.checkpoint<<4|s.Count.power, s.Count.wipe)
}

func (l Log) canonical() string {
	return scaffold.Function(1, l.ops[:l.Head], func(h Header) string {
		return fmt.Sprintf(`["to":%d,"view":%d]`, h.To, h.View)
	})
}

func (m vote) canonical() string {
	return fmt.Sprintf(`["claimed":%d,"held":%d,"log":%s,"log_view":%d,"replica":%d,"trusted":%s]`,
		m.claimed, m.held, m.log.canonical(), m.logView, m.replica, scaffold.Bool(m.trusted))
}

func (c Config) appendCanonical(dst []byte, s State) []byte {
	nodes := func(text func(*Node) string) string {
		return scaffold.FunctionOf(0, s.Node[:c.N], text)
	}
	views := func(text func(*view) string) string {
		return scaffold.FunctionOf(0, s.View[:c.Views()], text)
	}
	number := scaffold.Number[uint8]
	var started uint16
	for v := range c.Views() {
		started |= uint16(scaffold.Flags(s.View[v].started)) << v
	}
	return scaffold.AppendRecord(dst, []scaffold.Field{
		{Name: "acks", Value: views(func(v *view) string {
			return scaffold.Function(0, v.prepareOKs[:c.N], number)
		})},
		{Name: "checkpoint", Value: nodes(func(n *Node) string { return number(n.Checkpoint) })},
		{Name: "claimed", Value: nodes(func(n *Node) string { return number(n.Claimed) })},
		{Name: "commit", Value: views(func(v *view) string { return number(v.Commit) })},
		{Name: "count", Value: fmt.Sprintf(
			`["checkpoint":%d,"power":%d,"request":%d,"timeout":%d,"wipe":%d]`,
			s.Count.checkpoint, s.Count.power, s.Count.request, s.Count.timeout, s.Count.wipe)},
		{Name: "damaged", Value: scaffold.Bits(s.Damaged)},
		{Name: "held", Value: nodes(func(n *Node) string { return number(n.Held) })},
		{Name: "log", Value: nodes(func(n *Node) string { return n.Log.canonical() })},
		{Name: "log_view", Value: nodes(func(n *Node) string { return number(n.LogView) })},
		{Name: "replaced", Value: scaffold.Bits(s.Replaced)},
		{Name: "start_head", Value: views(func(v *view) string { return number(v.startHead) })},
		{Name: "started", Value: scaffold.Bits(started)},
		{Name: "status", Value: nodes(func(n *Node) string {
			return strconv.Quote(StatusNames.Of(n.Status))
		})},
		{Name: "trusted", Value: nodes(func(n *Node) string { return scaffold.Bool(n.Trusted) })},
		{Name: "view", Value: nodes(func(n *Node) string { return number(n.View) })},
		{Name: "view_log", Value: views(func(v *view) string { return v.Log.canonical() })},
		{Name: "voters", Value: scaffold.Function(0, s.voters[:c.Epochs()], scaffold.Bits)},
		{Name: "votes", Value: views(func(v *view) string {
			return canonical.Set(lists.Map(v.votes, vote.canonical))
		})},
	})
}

func (l Log) String() string {
	return "[" + lists.Join(l.ops[:l.Head], ", ", func(h Header) string {
		if h.To > 0 {
			return fmt.Sprintf("change of view %d to view %d", h.View, h.To)
		}
		return fmt.Sprintf("request of view %d", h.View)
	}) + "]"
}

// Format describes a state in a counterexample.
func (c Config) Format(s State) []string {
	lines := []string{"voters = " + lists.Join(s.voters[:c.Epochs()], " then ", scaffold.Bits)}
	for r, n := range s.Node[:c.N] {
		lines = append(lines, fmt.Sprintf(
			"node %d = %s%s, epoch %d, view %d, log view %d, log %v, held %d, claimed %d, "+
				"checkpoint %d", r, StatusNames.Of(n.Status), scaffold.Words(!n.Trusted, "untrusted"),
			int(n.View)/c.Span, n.View, n.LogView, n.Log, n.Held, n.Claimed, n.Checkpoint))
	}
	for number, v := range s.View[:c.Views()] {
		text := fmt.Sprintf("votes of %v", lists.Map(v.votes, func(m vote) int {
			return int(m.replica)
		}))
		if v.started {
			text = fmt.Sprintf("log %v, commit %d, acks %v", v.Log, v.Commit, v.prepareOKs[:c.N])
		}
		lines = append(lines, fmt.Sprintf("view %d = %s", number, text))
	}
	return lines
}
