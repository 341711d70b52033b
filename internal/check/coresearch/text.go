package coresearch

import (
	"maps"
	"slices"
	"strconv"

	"github.com/viewstamp/viewstamp/internal/models/canonical"
	"github.com/viewstamp/viewstamp/internal/models/scaffold"
	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/model/core"
)

// This file writes a state as TLC's canonical text.

// record has the canonical text of each field of a record.
type record map[string]string

func (r record) fields() []scaffold.Field {
	return lists.Map(slices.Sorted(maps.Keys(r)), func(name string) scaffold.Field {
		return scaffold.Field{Name: name, Value: r[name]}
	})
}

func (r record) String() string { return string(scaffold.AppendRecord(nil, r.fields())) }

func number[N ~int | ~uint32 | ~uint64](n N) string { return strconv.FormatUint(uint64(n), 10) }

func setOf[T any](elements []T, text func(T) string) string {
	return canonical.Set(lists.Map(elements, text))
}

func logText(log *entry) string {
	return scaffold.Function(1, log.Above(0), func(e *entry) string {
		return record{"view": number(e.View), "change": number(e.Change)}.String()
	})
}

func entriesText(set core.Set) string { return setOf(set, logText) }

func bootText(b core.Boot) string {
	return record{"from": number(b.From), "boot": number(b.Number)}.String()
}

func replicaRecord(r *core.Replica) record {
	p, kind, merged, intact := &r.Pending, "", "[]", "[]"
	if h := r.Intact; h != nil {
		intact = "[1:" + record{
			"log_view": number(h.LogView), "log": logText(h.Log), "base": number(h.Base),
			"had": entriesText(h.Had),
		}.String() + "]"
	}
	if p.Kind != 0 {
		kind = p.Kind.String()
	}
	if m := r.Merged; m != nil {
		merged = "[1:" + record{
			"log": logText(m.Log), "base": number(m.Base), "commit": number(m.Commit),
			"open": setOf(m.Open, number),
		}.String() + "]"
	}
	return record{
		"status": strconv.Quote(string(r.Status)), "view": number(r.View),
		"promised": number(r.Promised), "log_view": number(r.LogView), "log": logText(r.Log),
		"base": number(r.Base), "tip": logText(r.Tip), "written": entriesText(r.Written),
		"filling": entriesText(r.Filling), "stored": entriesText(r.Stored),
		"faulty": entriesText(r.Faulty), "doubtful": entriesText(r.Doubtful),
		"detached": entriesText(r.Detached), "untrusted": scaffold.Bool(r.Untrusted),
		"wiped": scaffold.Bool(r.Wiped), "checkpoint": number(r.Checkpoint),
		"commit_min": number(r.CommitMin), "commit_max": number(r.CommitMax),
		"executing": logText(r.Executing), "fetching": logText(r.Fetching),
		"installing": logText(r.Installing), "voted": scaffold.Bool(r.Voted), "merged": merged,
		"abstained": number(r.Abstained), "struck": scaffold.Bool(r.Struck),
		"refused": entriesText(r.Refused), "intact": intact, "exposed": entriesText(r.Exposed),
		"boot": number(r.Boot), "asked": setOf(r.Asked, bootText), "stayed": scaffold.Bits(r.Stayed),
		"pending": record{
			"kind": strconv.Quote(kind), "view": number(p.View), "log_view": number(p.LogView),
			"log": logText(p.Log), "commit": number(p.Commit),
		}.String(),
		"answers": setOf(r.Answers, func(a core.Answer) string {
			return record{"view": number(a.View), "op": number(a.Op)}.String()
		}),
		"confirmations": setOf(r.Confirmations, func(c core.Confirmation) string {
			return record{"from": number(c.From), "view": number(c.View)}.String()
		}),
		"faults": setOf(scaffold.Members(r.Faults), func(bit int) string {
			return strconv.Quote(faultNames[bit])
		}),
	}
}

func (c *Config) messagesRecord(m *core.Messages) record {
	return record{
		"left": scaffold.Bits(m.Left), "logs": setOf(m.Logs, logText), "starts": number(m.Starts),
		"tip": logText(m.Tip), "commit": number(m.Commit),
		"boots": setOf(m.Boots, bootText), "sealed": scaffold.Bool(m.Sealed),
		"acks": scaffold.Function(0, m.Acks[:c.N], number),
		"reads": scaffold.Function(1, m.Reads, func(read core.Read) string {
			return record{
				"index": number(read.Index), "confirmed": scaffold.Bits(read.Confirmed),
				"committed": number(read.Committed),
			}.String()
		}),
		"votes": setOf(m.Votes, func(v *core.Vote) string {
			return record{
				"from": number(v.From), "log_view": number(v.LogView), "log": logText(v.Log),
				"base": number(v.Base), "commit": number(v.Commit), "untrusted": scaffold.Bool(v.Untrusted),
				"stored": entriesText(v.Stored), "faulty": entriesText(v.Faulty),
				"nacked": entriesText(v.Nacked), "detached": entriesText(v.Detached),
			}.String()
		}),
	}
}

// globals returns the variables that belong to no replica and no view.
func (s *State) globals() record {
	u := s.used
	return record{
		"checkpoints": entriesText(s.Checkpoints), "committed": logText(s.Committed),
		"stale_read": scaffold.Bool(s.StaleRead),
		"used": record{
			"requests": number(u.requests), "reads": number(u.reads), "restarts": number(u.restarts),
			"faults": number(u.faults), "victims": scaffold.Bits(u.victims),
		}.String(),
	}
}

func (c *Config) appendCanonical(dst []byte, s State) []byte {
	return scaffold.AppendRecord(dst, c.variables(s).fields())
}

// variables returns the canonical text of each variable.
func (c *Config) variables(s State) record {
	variables := s.globals()
	variables["rep"] = scaffold.FunctionOf(0, s.Replicas[:c.N], func(r *core.Replica) string {
		return replicaRecord(r).String()
	})
	variables["msgs"] = scaffold.Indexed(0, int(c.views()), func(v int) string {
		return c.messagesRecord(s.In(view(v))).String()
	})
	return variables
}
