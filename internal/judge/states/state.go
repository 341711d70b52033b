package states

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// The statuses of a replica.
const (
	Normal     = "normal"
	ViewChange = "view_change"
	Recovering = "recovering"
)

// ReplicasMax is the largest group that can be checked.
const ReplicasMax = 64

// State is what a replica reports after a handler. vsrtest.State documents the fields.
type State struct {
	Status    string    `json:"status"`
	View      int       `json:"view"`
	Log       []string  `json:"log"`
	Commit    int       `json:"commit"`
	Executed  *int      `json:"executed,omitempty"`
	LogStart  int       `json:"log_start,omitempty"`
	Applied   *[]string `json:"applied,omitempty"`
	Hollow    []int     `json:"hollow,omitempty"`
	Untrusted bool      `json:"untrusted,omitempty"`
	Unstored  []int     `json:"unstored,omitempty"`
}

// NoHeader is the entry of an op whose header the replica lacks. A JSON null decodes to it.
const NoHeader = ""

// entry returns the entry of an op, or NoHeader if the log does not reach it.
func (s State) entry(number int) string {
	if !s.InLog(number) {
		return NoHeader
	}
	return s.Log[number-s.Compacted()-1]
}

// Stores reports whether the log has an op with its body on disk.
func (s State) Stores(number int) bool {
	return s.entry(number) != NoHeader && !slices.Contains(s.Hollow, number) &&
		!slices.Contains(s.Unstored, number)
}

// FirstHollow is the lowest op of the log whose header or body the replica lacks, or 0.
func (s State) FirstHollow() int {
	first := 0
	if i := slices.Index(s.Log, NoHeader); i >= 0 {
		first = s.Compacted() + i + 1
	}
	for _, number := range s.Hollow {
		if s.InLog(number) && (first == 0 || number < first) && !slices.Contains(s.Unstored, number) {
			first = number
		}
	}
	return first
}

// Compacted is the number of ops before the first entry of the log.
func (s State) Compacted() int { return max(s.LogStart-1, 0) }

// LastOp is the highest op that the replica has, in its log or in a checkpoint.
func (s State) LastOp() int { return s.Compacted() + len(s.Log) }

// LastExecuted is the highest executed op, with the default for a state that does not give it.
func (s State) LastExecuted() int {
	if s.Executed != nil {
		return *s.Executed
	}
	last := min(s.Commit, s.LastOp())
	if first := s.FirstHollow(); first > 0 {
		last = min(last, first-1)
	}
	return max(last, s.Compacted())
}

// Whole reports whether the replica trusts its log, and has every op up to the end of that log as a
// stored body or in a checkpoint.
func (s State) Whole() bool {
	return !s.Untrusted && !s.lacksBodies() && !slices.ContainsFunc(s.Unstored, s.InLog)
}

// lacksBodies reports whether the log has a hollow op, or a hole: ops below its first entry that
// the replica has yet to execute.
func (s State) lacksBodies() bool {
	return s.LastExecuted() < s.Compacted() || s.FirstHollow() > 0
}

// InLog reports whether the log has an entry for an op number.
func (s State) InLog(number int) bool { return number > s.Compacted() && number <= s.LastOp() }

// Validate reports a field whose value is not allowed.
func (s State) Validate() error {
	switch {
	case s.Status != Normal && s.Status != ViewChange && s.Status != Recovering:
		return fmt.Errorf(`"status" is %.40q; expected "normal", "view_change" or "recovering"`,
			s.Status)
	case s.View < 0:
		return fmt.Errorf(`"view" is %d; views count from 0`, s.View)
	case s.Commit < 0 || s.LastExecuted() < 0:
		return errors.New(`"commit" or "executed" is negative; ops count from 1, and 0 means none`)
	case s.LogStart < 0 || s.LogStart > math.MaxInt32:
		return fmt.Errorf(`"log_start" is %d; expected the op number of the log's first entry`,
			s.LogStart)
	}
	return nil
}

// String is the state in one line.
func (s State) String() string {
	text := fmt.Sprintf("%s view=%d log=%s commit=%d", s.Status, s.View, list(s.Log), s.Commit)
	if s.Compacted() > 0 {
		text += fmt.Sprintf(" log_start=%d", s.LogStart)
	}
	if s.LastExecuted() != min(s.Commit, s.LastOp()) {
		text += fmt.Sprintf(" executed=%d", s.LastExecuted())
	}
	if s.Applied != nil {
		text += " applied=" + list(*s.Applied)
	}
	if len(s.Hollow) > 0 {
		text += " hollow=" + list(lists.Map(s.Hollow, strconv.Itoa))
	}
	if len(s.Unstored) > 0 {
		text += " unstored=" + list(lists.Map(s.Unstored, strconv.Itoa))
	}
	if s.Untrusted {
		text += " untrusted"
	}
	return text
}

// list prints the end of a log.
func list(entries []string) string {
	const shown = 8
	var words []string
	if skipped := len(entries) - shown; skipped > 1 {
		words, entries = append(words, fmt.Sprintf("(%d ops)", skipped)), entries[skipped:]
	}
	for _, e := range entries {
		if e == NoHeader {
			e = "null"
		}
		words = append(words, Word(e))
	}
	return "[" + strings.Join(words, " ") + "]"
}

// Word returns a user's text as it is if it is one short printable word, and quoted otherwise.
func Word(text string) string {
	odd := func(r rune) bool { return !unicode.IsPrint(r) || r == ' ' || r == '\uFFFD' }
	if text == "" || len(text) > 60 || strings.ContainsFunc(text, odd) {
		return fmt.Sprintf("%.60q", text)
	}
	return text
}

// Entry is the log entry of a client's request.
func Entry(client string, number int) string { return client + "." + strconv.Itoa(number) }

// NoOp is the entry for an op that no client asked for. It may occur any number of times.
const NoOp = "noop"

// Step is one handler that a replica ran.
type Step struct {
	Replica int
	State   State
	// Sent holds the kinds of the messages that the handler sent.
	Sent []string
	// Private holds those of the kinds that went only to the replica itself.
	Private []string
	// Replies holds the entries of the requests that the handler answered.
	Replies []string
	// Restart is set if the handler was the first after a crash.
	Restart bool
	// Init is set if the state shows the view in which the replica begins.
	Init bool
}

var paperKinds = []string{
	"Prepare", "PrepareOK", "Commit", "StartViewChange", "DoViewChange", "StartView", "GetState",
	"NewState", "Recovery", "RecoveryResponse",
}

func (s *Step) sent(kind string) bool { return slices.Contains(s.Sent, kind) }

// maySend reports whether the handler sent the kind, or a kind that the paper does not name and
// that may serve the same purpose.
func (s *Step) maySend(kind string) bool {
	return slices.ContainsFunc(s.Sent, func(k string) bool {
		return k == kind || !slices.Contains(paperKinds, k)
	})
}

// public returns the messages of the step that went to other replicas.
func (s *Step) public() *Step {
	if len(s.Private) == 0 {
		return s
	}
	return &Step{Sent: lists.Filter(s.Sent, func(kind string) bool {
		return !slices.Contains(s.Private, kind)
	})}
}

// op is an entry at its place in a log. Logs that are equal up to an op share the value, so one
// comparison of pointers compares two prefixes.
type op struct {
	entry   string
	number  int
	next    map[string]*op
	holders uint64 // The replicas that have ever had this prefix in their log, with this op stored.
	// promisers are the holders that may have acknowledged the op.
	promisers uint64
	// prepared counts the primaries that have given the entry this place. Entries carry no view, so
	// after the second one, two replicas may have different prepares here.
	prepared int
}

// log is a replica's log. Its elements are never overwritten.
type log []*op

// has reports whether prefix is a prefix of l.
func (l log) has(prefix log) bool {
	n := len(prefix)
	return n == 0 || n <= len(l) && l[n-1] == prefix[n-1]
}

// shared is the length of the longest prefix of both logs.
func (l log) shared(other log) int {
	n := min(len(l), len(other))
	for n > 0 && l[n-1] != other[n-1] {
		n--
	}
	return n
}

func (l log) entries() []string { return lists.Map(l, func(o *op) string { return o.entry }) }

func (l log) String() string { return list(l.entries()) }

// intern returns the log of the entries.
func (c *Checker) intern(before log, entries []string) log {
	n := 0
	for n < len(before) && n < len(entries) && before[n].entry == entries[n] {
		n++
	}
	l := before
	if n < len(before) {
		l = slices.Clip(before[:n])
	}
	for _, entry := range entries[n:] {
		parent := &c.root
		if len(l) > 0 {
			parent = l[len(l)-1]
		}
		if parent.next == nil {
			parent.next = map[string]*op{}
		}
		if parent.next[entry] == nil {
			parent.next[entry] = &op{entry: entry, number: len(l) + 1}
		}
		l = append(l, parent.next[entry])
	}
	return l
}
