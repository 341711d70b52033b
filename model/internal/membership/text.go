package membership

import (
	"fmt"
	"strconv"

	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/model/canonical"
	"github.com/viewstamp/viewstamp/model/internal/scaffold"
)

func (l log) appendKey(dst []byte) []byte {
	dst = append(dst, l.head)
	for _, h := range l.ops[:l.head] {
		dst = append(dst, h.view<<4|h.to)
	}
	return dst
}

func (m vote) appendKey(dst []byte) []byte {
	dst = append(dst, m.replica<<4|m.logView, m.held<<4|m.claimed, scaffold.Flags(m.trusted))
	return m.log.appendKey(dst)
}

func (c Config) appendKey(dst []byte, s State) []byte {
	for _, voters := range s.voters[:c.epochs()] {
		dst = append(dst, byte(voters))
	}
	for _, n := range s.node[:c.N] {
		dst = append(dst, byte(n.status)<<4|n.checkpoint<<1|scaffold.Flags(n.trusted),
			n.view<<4|n.logView, n.held<<4|n.claimed)
		dst = n.log.appendKey(dst)
	}
	for _, v := range s.view[:c.views()] {
		dst = append(dst, byte(len(v.votes))<<1|scaffold.Flags(v.started))
		for _, m := range v.votes {
			dst = m.appendKey(dst)
		}
		if v.started { // No other view has a log.
			dst = v.log.appendKey(append(append(dst, v.prepareOKs[:c.N]...), v.startHead<<4|v.commit))
		}
	}
	return append(dst, byte(s.replaced), byte(s.damaged), s.count.request<<4|s.count.timeout,
		s.count.checkpoint<<4|s.count.power, s.count.wipe)
}

func (l log) canonical() string {
	return scaffold.Function(1, l.ops[:l.head], func(h header) string {
		return fmt.Sprintf(`["to":%d,"view":%d]`, h.to, h.view)
	})
}

func (m vote) canonical() string {
	return fmt.Sprintf(`["claimed":%d,"held":%d,"log":%s,"log_view":%d,"replica":%d,"trusted":%s]`,
		m.claimed, m.held, m.log.canonical(), m.logView, m.replica, scaffold.Bool(m.trusted))
}

func (c Config) appendCanonical(dst []byte, s State) []byte {
	nodes := func(text func(*node) string) string {
		return scaffold.FunctionOf(0, s.node[:c.N], text)
	}
	views := func(text func(*view) string) string {
		return scaffold.FunctionOf(0, s.view[:c.views()], text)
	}
	number := scaffold.Number[uint8]
	var started uint16
	for v := range c.views() {
		started |= uint16(scaffold.Flags(s.view[v].started)) << v
	}
	return scaffold.AppendRecord(dst, []scaffold.Field{
		{Name: "acks", Value: views(func(v *view) string {
			return scaffold.Function(0, v.prepareOKs[:c.N], number)
		})},
		{Name: "checkpoint", Value: nodes(func(n *node) string { return number(n.checkpoint) })},
		{Name: "claimed", Value: nodes(func(n *node) string { return number(n.claimed) })},
		{Name: "commit", Value: views(func(v *view) string { return number(v.commit) })},
		{Name: "count", Value: fmt.Sprintf(
			`["checkpoint":%d,"power":%d,"request":%d,"timeout":%d,"wipe":%d]`,
			s.count.checkpoint, s.count.power, s.count.request, s.count.timeout, s.count.wipe)},
		{Name: "damaged", Value: scaffold.Bits(s.damaged)},
		{Name: "held", Value: nodes(func(n *node) string { return number(n.held) })},
		{Name: "log", Value: nodes(func(n *node) string { return n.log.canonical() })},
		{Name: "log_view", Value: nodes(func(n *node) string { return number(n.logView) })},
		{Name: "replaced", Value: scaffold.Bits(s.replaced)},
		{Name: "start_head", Value: views(func(v *view) string { return number(v.startHead) })},
		{Name: "started", Value: scaffold.Bits(started)},
		{Name: "status", Value: nodes(func(n *node) string {
			return strconv.Quote(statusNames.Of(n.status))
		})},
		{Name: "trusted", Value: nodes(func(n *node) string { return scaffold.Bool(n.trusted) })},
		{Name: "view", Value: nodes(func(n *node) string { return number(n.view) })},
		{Name: "view_log", Value: views(func(v *view) string { return v.log.canonical() })},
		{Name: "voters", Value: scaffold.Function(0, s.voters[:c.epochs()], scaffold.Bits)},
		{Name: "votes", Value: views(func(v *view) string {
			return canonical.Set(lists.Map(v.votes, vote.canonical))
		})},
	})
}

func (l log) String() string {
	return "[" + lists.Join(l.ops[:l.head], ", ", func(h header) string {
		if h.to > 0 {
			return fmt.Sprintf("change of view %d to view %d", h.view, h.to)
		}
		return fmt.Sprintf("request of view %d", h.view)
	}) + "]"
}

// format describes a state in a counterexample.
func (c Config) format(s State) []string {
	lines := []string{"voters = " + lists.Join(s.voters[:c.epochs()], " then ", scaffold.Bits)}
	for r, n := range s.node[:c.N] {
		lines = append(lines, fmt.Sprintf(
			"node %d = %s%s, epoch %d, view %d, log view %d, log %v, held %d, claimed %d, "+
				"checkpoint %d", r, statusNames.Of(n.status), scaffold.Words(!n.trusted, "untrusted"),
			int(n.view)/c.Span, n.view, n.logView, n.log, n.held, n.claimed, n.checkpoint))
	}
	for number, v := range s.view[:c.views()] {
		text := fmt.Sprintf("votes of %v", lists.Map(v.votes, func(m vote) int {
			return int(m.replica)
		}))
		if v.started {
			text = fmt.Sprintf("log %v, commit %d, acks %v", v.log, v.commit, v.prepareOKs[:c.N])
		}
		lines = append(lines, fmt.Sprintf("view %d = %s", number, text))
	}
	return lines
}
