package linearizability

import (
	"fmt"
	"io"
	"iter"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/viewstamp/viewstamp/linearizability/internal/edn"
)

// A Jepsen history is a list of entries. Each operation has two: an invocation (:type :invoke) and
// a completion, which is :ok, :fail (it did not happen) or :info (its outcome is unknown). The
// field :f names the operation. The history is read in two passes. The first, in this file, pairs
// each invocation with its completion, and keeps their values as canonical EDN text. Only the whole
// history shows its model and whether its values are [KEY VALUE] pairs, so the second pass
// (jepsen_build.go) makes the operations.

// callOutcome is the :type of an entry. For a call it is the :type of its latest entry, so it is
// callInvoked until the completion has been read.
type callOutcome uint8

const (
	callInvoked callOutcome = iota + 1
	callOK
	callFailed
	callUnknown
)

// outcomeOf returns the outcome of that name, or 0.
func outcomeOf(name string) callOutcome {
	return callOutcome(slices.Index(outcomeNames, strings.ToLower(name)) + 1)
}

var outcomeNames = []string{"invoke", "ok", "fail", "info"}

// call is an invocation with its completion.
type call struct {
	// key is the field :key, or "". input and output are the values of the invocation and the
	// completion. All three are canonical EDN text.
	key, input, output string
	// The fields called and returned are logical times. The clock advances with each entry, and is
	// never less than the entry's line number.
	called, returned int64
	line, returnLine int32
	// process and f are indexes into jepsen.processes and jepsen.fs.
	process, f int32
	outcome    callOutcome
}

// callBytes is the size of a call without its strings.
const callBytes = 88

// process is one client of a Jepsen history.
type process struct {
	index int32
	name  string
	// client is the process's number, or -1 if it has another name.
	client int
	// last is the process's latest call.
	last *call
}

// jepsen is a Jepsen history after the first pass.
type jepsen struct {
	*loader
	// chunks holds the calls in blocks of fixed size, so that pointers to them stay valid and growth
	// needs no copying. count is the number of calls, and clock is the logical time of the last entry.
	chunks [][]call
	count  int
	clock  int64
	// completed is the highest :time of an :ok entry so far. The flag backdated is set once an
	// invocation has had a lower :time than that. failedCAS is set once a compare-and-set has
	// completed with :fail.
	completed int64
	backdated bool
	failedCAS bool
	// logged is set once a line came from one of Jepsen's loggers.
	logged    bool
	processes []*process
	byName    map[string]*process
	// fs lists the distinct values of :f, and fIndex maps each to its position in fs.
	fs      []string
	fIndex  map[string]int32
	texts   interner
	scratch []byte
	// invokedWith has the names of the unknown fields that occur in invocations. An unknown field in
	// the completion of a counter's add might be the counter's new total (counter_totals.go), but not
	// if invocations have that field too.
	invokedWith map[string]bool
}

func (j *jepsen) calls() iter.Seq[*call] {
	return func(yield func(*call) bool) {
		for _, chunk := range j.chunks {
			for i := range chunk {
				if !yield(&chunk[i]) {
					return
				}
			}
		}
	}
}

func (l *loader) readJepsen(text io.Reader) (err error) {
	j := &jepsen{
		loader: l, byName: map[string]*process{}, fIndex: map[string]int32{}, texts: interner{},
		invokedWith: map[string]bool{},
	}
	format := l.source.Format
	isLog := format == FormatJepsenLog || format == FormatJepsenEtcd
	if isLog || format == FormatJepsenText {
		err = j.readLines(text, isLog)
	} else {
		err = j.readEntries(text, format == FormatJepsenJSON)
	}
	if err != nil {
		return err
	}
	if j.clock == 0 && j.logged {
		return l.refuse(1, &fault{
			expected: "at least one operation", got: "the log of a Jepsen run that has no operations",
			remedy: "the run may have crashed during its setup; look for the error in the log",
		})
	}
	if j.clock == 0 && len(l.source.Counts.Ignored) > 0 {
		return l.refuse(1, &fault{
			expected: "a history in JSON or EDN, Jepsen's history.txt or a jepsen.log",
			got:      fmt.Sprintf("text that begins with %q", l.firstLine),
			remedy:   "remove any text before the history, or name its format with --from",
		})
	}
	j.numberProcesses()
	return j.finish()
}

// add processes one entry: it starts a call, completes a call, or records an event of the nemesis
// (Jepsen's fault injector). An :info entry also counts as such an event if its process is not a
// number and has invoked nothing.
func (j *jepsen) add(e *entry) error {
	j.clock = max(j.clock+1, int64(e.line))
	if j.options.Custom == nil {
		e.f = strings.ToLower(e.f)
	}
	outcome := outcomeOf(e.outcome)
	j.compareTime(e, outcome)
	j.scratch = e.process.Append(j.scratch[:0])
	p := j.byName[string(j.scratch)]
	waiting := p != nil && p.last.outcome == callInvoked
	switch {
	case e.process.Name() == "nemesis",
		outcome == callUnknown && p == nil && e.process.Kind != edn.Int:
		fault := Fault{
			Time: j.clock, Line: e.line, Name: j.texts.intern(e.f), Detail: shorten(e.value.String()),
		}
		j.source.Faults = append(j.source.Faults, fault)
		return j.charge(e.line, 2*callBytes+uint64(len(fault.Detail)))
	case j.ignores(e.f):
		if outcome == callInvoked {
			j.source.Counts.ignore("operations :" + e.f)
		}
		return nil
	}
	j.noteExtra(e, outcome, p)
	switch {
	case outcome == callInvoked:
		return j.invoke(p, e)
	case !waiting && outcome == callUnknown:
		j.source.Counts.ignore(":info entries without an invocation")
		return nil
	case !waiting:
		return j.refuse(e.line, &fault{
			expected: fmt.Sprintf("an invocation by process %s before this :%s", j.scratch, e.outcome),
			got:      "none", remedy: "check that the beginning of the history is not missing",
		})
	}
	return j.complete(p.last, e, outcome)
}

// noteExtra counts the fields of an entry that are not used, and records those that could
// invalidate a pass, such as an expected version or a counter's total. p is the entry's process, or
// nil at its first entry.
func (j *jepsen) noteExtra(e *entry, outcome callOutcome, p *process) {
	for _, field := range e.extra {
		shown := ":" + shorten(field.name)
		switch {
		case outcome == callInvoked:
			j.source.weighField(field.name, shown, false)
			j.source.skipField(shown)
			j.invokedWith[shown] = true
		case outcome != callOK: // Extra fields of a :fail or :info cannot invalidate a pass.
			j.source.Counts.ignoreField(shown)
		default:
			j.source.skipField(shown)
			if p != nil && jepsenKinds[Counter][e.f] == Add && !j.invokedWith[shown] {
				of := addition{p.last.line, p.last.called}
				j.source.noteTotal(field.name, "the field "+shown, of, field.value, p.last.input)
			}
		}
	}
}

func (j *jepsen) ignores(f string) bool {
	return slices.ContainsFunc(j.options.Ignore, func(name string) bool {
		return strings.EqualFold(name, f)
	})
}

// compareTime detects an invocation that was logged late: its :time is below that of an earlier
// entry's completion. The checker goes by the order of the entries, so such an operation seems to
// follow operations that it really overlapped. That can cause a false violation. compareTime
// prepares a note about the first such invocation.
func (j *jepsen) compareTime(e *entry, outcome callOutcome) {
	switch time, ok := e.time.Int(); {
	case ok && outcome == callOK:
		j.completed = max(j.completed, time)
	case ok && outcome == callInvoked && time < j.completed && !j.backdated:
		j.backdated = true
		j.source.doubts = append(j.source.doubts, fmt.Sprintf("the invocation on line %d has an "+
			"earlier :time than a completion before it; the order of the entries was used, so sort "+
			"them if :time is right", e.line))
	}
}

// invoke starts a call. p is the entry's process, or nil if the process is new. In that case
// j.scratch must hold its name.
func (j *jepsen) invoke(p *process, e *entry) error {
	switch {
	case p == nil:
		p = &process{index: int32(len(j.processes)), name: string(j.scratch), client: -1}
		if n, ok := e.process.Int(); ok && n >= 0 && n <= math.MaxInt64/2 {
			p.client = int(n)
		}
		j.processes, j.byName[p.name] = append(j.processes, p), p
		j.bytes += 2 * callBytes
	case p.last.outcome == callInvoked:
		return j.refuse(e.line, &fault{
			expected: fmt.Sprintf("process %s to complete its operation of line %d", p.name, p.last.line),
			got:      "another invocation", remedy: "a process runs one operation at a time",
		})
	case p.last.outcome == callUnknown:
		return j.refuse(e.line, &fault{
			expected: fmt.Sprintf("no more operations of process %s after its :info on line %d",
				p.name, p.last.returnLine),
			got: "another invocation",
			remedy: "an operation of unknown outcome may still be running, so the client must " +
				"continue under a new process number",
		})
	}
	const chunkCalls = 1024
	j.count++
	if j.count%chunkCalls == 1 {
		j.chunks = append(j.chunks, make([]call, 0, chunkCalls))
	}
	f, known := j.fIndex[e.f]
	if !known {
		j.bytes += 2 << 10 // The detection of the model keeps a table for each :f.
		f, j.fs = int32(len(j.fs)), append(j.fs, strings.Clone(e.f))
		j.fIndex[j.fs[f]] = f
	}
	chunk := &j.chunks[len(j.chunks)-1]
	*chunk = append(*chunk, call{
		key: j.keyText(e.key), input: e.value.String(), called: j.clock, line: int32(e.line),
		process: p.index, f: f, outcome: callInvoked,
	})
	p.last = &(*chunk)[len(*chunk)-1]
	j.markFinal(p.last, e)
	return j.charge(e.line, callBytes+operationBytes+2*uint64(len(p.last.input)))
}

// markFinal notes a read that the test made after the system had time to converge.
func (j *jepsen) markFinal(c *call, e *entry) {
	if e.final || e.f == "final-read" {
		if j.source.finals == nil {
			j.source.finals = map[int64]bool{}
		}
		j.source.finals[c.called] = true
	}
}

func (j *jepsen) keyText(key edn.Value) string {
	if key.Kind == edn.Nil {
		return ""
	}
	return j.texts.intern(key.String())
}

func (j *jepsen) complete(c *call, e *entry, outcome callOutcome) error {
	// In Jepsen's Kafka workload, a :txn of only sends or only polls may change its :f to :send or
	// :poll, so a mismatch with :txn is accepted.
	if f := j.fs[c.f]; f != e.f && f != "txn" && e.f != "txn" {
		return j.refuse(e.line, &fault{
			expected: fmt.Sprintf("the completion of the :%s of line %d", f, c.line), got: ":" + e.f,
		})
	}
	c.outcome, c.returned, c.returnLine = outcome, j.clock, int32(e.line)
	j.failedCAS = j.failedCAS || outcome == callFailed && e.f == "cas"
	j.markFinal(c, e)
	if outcome != callOK {
		// The value of a :fail or :info is not used. Count it as ignored if it looks like a result, and
		// not like an error message or a copy of the input.
		isData := len(e.value.Items) > 0 || e.value.Kind == edn.Int
		if isData && e.value.String() != c.input {
			j.source.Counts.ignore(fmt.Sprintf("results of :%s with :%s", j.fs[c.f],
				outcomeNames[outcome-1]))
		}
		return nil
	}
	if key := j.keyText(e.key); c.key == "" {
		c.key = key
	} else if key != "" && key != c.key {
		return j.refuse(e.line, &fault{
			expected: fmt.Sprintf(":key %s, as on line %d", shorten(c.key), c.line), got: shorten(key),
		})
	}
	j.scratch, c.output = e.value.Append(j.scratch[:0]), c.input
	if string(j.scratch) != c.input {
		c.output = string(j.scratch)
	}
	return j.charge(e.line, uint64(len(c.output)))
}

// numberProcesses gives a client number to each process whose name is not a number. The new numbers
// are above all others.
func (j *jepsen) numberProcesses() {
	next := 0
	for _, p := range j.processes {
		next = max(next, p.client+1)
	}
	j.source.names, j.source.drains = map[int]string{}, map[int64]Value{}
	for _, p := range j.processes {
		if p.client < 0 {
			p.client, j.source.names[next] = next, p.name
			next++
		}
	}
}

// clientName is what the file calls a client.
func (s *Source) clientName(client int) string {
	name, named := s.names[client]
	if !named {
		name = strconv.Itoa(client)
	}
	if s.names == nil {
		return "client " + name
	}
	return "process " + shorten(name)
}
