package paper

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"

	"github.com/viewstamp/viewstamp/internal/models/canonical"
	"github.com/viewstamp/viewstamp/internal/models/scaffold"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// The statuses of a replica.
const (
	normal     = "normal"
	viewChange = "view_change"
	recovering = "recovering"
)

// log is a sequence of requests, one digit each.
type log string

func (l log) prefix(n uint8) log { return l[:min(int(n), len(l))] }

func (l log) startsWith(prefix log) bool { return strings.HasPrefix(string(l), string(prefix)) }

// requests is the set of the log's requests, as a bit mask.
func (l log) requests() (set uint16) {
	for _, digit := range l {
		set |= 1 << (digit - '0')
	}
	return set
}

func (l log) canonical() string {
	return canonical.Function(1, len(l), func(op int) string { return string(l[op-1]) })
}

func (l log) String() string { return "<" + strings.Join(strings.Split(string(l), ""), " ") + ">" }

type kind uint8

const (
	prepareKind kind = iota + 1
	prepareOKKind
	commitKind
	startViewChangeKind
	doViewChangeKind
	startViewKind
	recoveryResponseKind
)

var kindNames = scaffold.Names[kind]{
	"", "Prepare", "PrepareOK", "Commit", "StartViewChange", "DoViewChange", "StartView",
	"RecoveryResponse",
}

type message struct {
	kind                   kind
	from, view, lastNormal uint8 // Only a DoViewChange has lastNormal.
	log                    log
}

// messages is a sorted set that is never changed in place.
type messages []message

func (set messages) with(m message) messages {
	return lists.With(set, m, func(a, b message) int {
		return cmp.Or(cmp.Compare(a.kind, b.kind), cmp.Compare(a.view, b.view),
			cmp.Compare(a.from, b.from), cmp.Compare(a.lastNormal, b.lastNormal),
			cmp.Compare(a.log, b.log))
	})
}

// of is Paper!Sent.
func (set messages) of(k kind, view uint8) messages {
	from := 0
	for from < len(set) && (set[from].kind != k || set[from].view != view) {
		from++
	}
	to := from
	for to < len(set) && set[to].kind == k && set[to].view == view {
		to++
	}
	return set[from:to]
}

func (set messages) appendKey(dst []byte) []byte {
	for _, m := range set {
		dst = append(dst, byte(m.kind)<<4|m.from, m.view<<4|m.lastNormal, byte(len(m.log)))
		dst = append(dst, m.log...)
	}
	return append(dst, 0)
}

func (set messages) canonical() string {
	var texts []string
	for _, m := range set {
		lastNormal := ""
		if m.kind == doViewChangeKind {
			lastNormal = `"last_normal":` + number(m.lastNormal) + ","
		}
		texts = append(texts, fmt.Sprintf(`["from":%d,"kind":%q,%s"log":%s,"view":%d]`, m.from,
			kindNames.Of(m.kind), lastNormal, m.log.canonical(), m.view))
	}
	return canonical.Set(texts)
}

type replica struct {
	status                   string
	view, lastNormal, commit uint8
	log                      log
	table                    uint16
	answers                  messages
}

// State holds the variables of Paper.tla.
type State struct {
	replicas [ReplicasMax]replica
	sent     messages
	crashes  uint8
}

func (m *machine) appendKey(dst []byte, s State) []byte {
	for _, r := range s.replicas[:m.N] {
		dst = append(dst, r.status[0], r.view<<4|r.lastNormal, r.commit<<4|byte(len(r.log)),
			byte(r.table), byte(r.table>>8))
		dst = r.answers.appendKey(append(dst, r.log...))
	}
	return append(s.sent.appendKey(dst), s.crashes)
}

func (m *machine) appendCanonical(dst []byte, s State) []byte {
	each := func(name string, value func(r replica) string) scaffold.Field {
		return scaffold.Field{Name: name, Value: canonical.Function(0, m.N, func(i int) string {
			return value(s.replicas[i])
		})}
	}
	return scaffold.AppendRecord(dst, []scaffold.Field{
		each("answers", func(r replica) string { return r.answers.canonical() }),
		each("commit", func(r replica) string { return number(r.commit) }),
		{Name: "crashes", Value: number(s.crashes)},
		each("last_normal", func(r replica) string { return number(r.lastNormal) }),
		each("log", func(r replica) string { return r.log.canonical() }),
		{Name: "sent", Value: s.sent.canonical()},
		each("status", func(r replica) string { return strconv.Quote(r.status) }),
		each("table", func(r replica) string { return scaffold.Bits(r.table) }),
		each("view", func(r replica) string { return number(r.view) }),
	})
}

// format describes the replicas to people. The steps of a counterexample imply the messages.
func (m *machine) format(s State) []string {
	var lines []string
	for i, r := range s.replicas[:m.N] {
		line := fmt.Sprintf("r%d = %s view=%d last_normal=%d log=%v commit=%d table=%s", i, r.status,
			r.view, r.lastNormal, r.log, r.commit, scaffold.Bits(r.table))
		for _, a := range r.answers {
			line += fmt.Sprintf(" answer(r%d view=%d log=%v)", a.from, a.view, a.log)
		}
		lines = append(lines, line)
	}
	return lines
}
