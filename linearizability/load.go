package linearizability

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"unsafe"

	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/internal/util/input"
	"github.com/viewstamp/viewstamp/linearizability/internal/edn"
)

// Format names the syntax of a history file.
type Format string

const (
	// FormatJSONL is this package's own format, as JSON lines or as one JSON array.
	FormatJSONL Format = "jsonl"
	// FormatJepsenEDN is Jepsen's history.edn.
	FormatJepsenEDN Format = "jepsen-edn"
	// FormatJepsenJSON is a Jepsen history in JSON, as lines or as one array.
	FormatJepsenJSON Format = "jepsen-json"
	// FormatJepsenText is Jepsen's history.txt.
	FormatJepsenText Format = "jepsen-txt"
	// FormatJepsenLog is jepsen.log, or the console output of a Jepsen run.
	FormatJepsenLog Format = "jepsen-log"
	// FormatJepsenEtcd is the log of Jepsen's first etcd test, in which a failed compare-and-set means
	// that the register held another value. [Load] never detects this format, so it must be named.
	FormatJepsenEtcd Format = "jepsen-etcd"
	// FormatPorcupineKV is the EDN of Porcupine's key-value tests. [Load] detects such a file as
	// FormatJepsenEDN.
	FormatPorcupineKV Format = "porcupine-kv"
)

// Formats lists the formats that [Load] reads.
func Formats() []Format {
	return []Format{
		FormatJSONL, FormatJepsenEDN, FormatJepsenJSON, FormatJepsenText, FormatJepsenLog,
		FormatJepsenEtcd, FormatPorcupineKV,
	}
}

// Keys says where a Jepsen history has its keys. With the zero value, [Load] detects that from the
// operations.
type Keys string

const (
	// KeysIndependent reads every value as [KEY VALUE], as jepsen.independent writes it.
	KeysIndependent Keys = "independent"
	// KeysField reads the key from the field :key.
	KeysField Keys = "field"
	// KeysMap reads every value as {:key KEY :value VALUE} or as {KEY VALUE}.
	KeysMap Keys = "map"
	// KeysNone treats the history as that of one object.
	KeysNone Keys = "none"
)

// FailedCAS is the meaning of a compare-and-set that Jepsen marked :fail. The zero value is
// FailedCASIgnore, except in [FormatJepsenEtcd].
type FailedCAS string

const (
	// FailedCASIgnore means only that the operation did not happen, as Jepsen defines it.
	FailedCASIgnore FailedCAS = "ignore"
	// FailedCASMismatch means that the register held another value than the expected one.
	FailedCASMismatch FailedCAS = "mismatch"
)

// LoadOptions control how a file is read. The zero value detects everything.
type LoadOptions struct {
	Format Format
	Model  Model
	// Custom replaces Model with a model that the caller supplies.
	Custom *CustomModel
	// Keys says where a Jepsen history has its keys. In the package's own format, it matters only if
	// some operations have a key and others have none. [Load] then guesses that those without a key
	// act on one further object. Set KeysField to confirm that guess.
	Keys Keys
	// FailedCAS is the meaning of a :fail of a compare-and-set.
	FailedCAS FailedCAS
	// Ignore lists values of Jepsen's :f, without the colon, whose operations are left out.
	Ignore []string
	// MemoryMaxBytes bounds the estimated memory of the history. 0 means no bound.
	MemoryMaxBytes uint64
}

// ErrMemory means that a history does not fit in LoadOptions.MemoryMaxBytes.
var ErrMemory = errors.New("the history exceeds the memory limit")

// Source is a history together with what is known about the file that it came from.
type Source struct {
	// Path names the file that was read.
	Path   string
	Format Format
	// Keys is the layout of the keys with which a Jepsen history was read.
	Keys Keys
	// History must not be modified. To check a changed history, use the function [Check].
	History *History
	Counts  Counts
	// Faults are the entries of Jepsen's nemesis, the process that injects faults.
	Faults []Fault

	// validated is the history that the reader has validated. While History is the same pointer, a
	// check skips the validation.
	validated *History
	// fileUnit is the unit of time that the file's header names, or empty. History has nanoseconds.
	fileUnit string
	// names has the name of each Jepsen process whose name is not a number, by the client number that
	// it was given. It is nil unless the file is a Jepsen history.
	names map[int]string
	// drains has the result of each :drain of a queue, by the time of its call. History has one
	// dequeue for each drained element instead.
	drains map[int64]Value
	// lists is set if the strings of a KV history encode lists. custom is set if the caller has
	// supplied the model.
	lists  bool
	custom *customHistory
	// rereadings are other plausible interpretations of the file. They are kept only up to
	// rereadCallsMax calls.
	rereadings []rereading
	// otherKeys is set if Keys is a guess. It is the interpretation with the alternative value of
	// Keys.
	otherKeys *rereading
	// split is set if a guess has divided the history into keys. It is the interpretation in which all
	// operations act on one object. Unlike in other rereadings, split.flags is a phrase that tells the
	// user how to settle the guess.
	split *rereading
	// significant names an ignored field that could hide a violation (doubt.go), or is empty.
	significant string
	// totals has the numbers that came back with a counter's adds, and that could be the counter's
	// total (counter_totals.go). It is keyed by the name of their field, as messages print it.
	totals map[string]*possibleTotal
	// failed has the writes that Jepsen marked :fail. finals has the call times of the final reads. A
	// test makes its final reads after the system has had time to converge.
	failed []Operation
	finals map[int64]bool
	// guesses has a note for each interpretation that the reader had to guess. They accompany every
	// verdict.
	guesses []string
	// detected lists the settings that were detected from the file, written as command-line flags,
	// such as "--model kv".
	detected []string
	// doubts are notes that accompany a violation. Each names a property of the file that may have
	// caused the violation.
	doubts []string
	// unread names the first few ignored fields that could change the meaning of an operation.
	unread []string
}

// Counts account for every entry of a file.
type Counts struct {
	// OK counts the operations that completed, and Pending those whose outcome is unknown.
	OK      int `json:"ok"`
	Pending int `json:"pending"`
	// Failed counts the operations that Jepsen marked :fail.
	Failed int `json:"failed"`
	// Ignored counts everything else that is not part of the history, by description.
	Ignored map[string]int `json:"ignored,omitempty"`
}

func (c *Counts) count(o *Operation) {
	if o.Open || o.Output.Unknown {
		c.Pending++
	} else {
		c.OK++
	}
}

func (c *Counts) ignore(what string) {
	if c.Ignored == nil {
		c.Ignored = map[string]int{}
	}
	c.Ignored[what]++
}

// ignoreField counts a field that is not used. A file may have any number of different field names,
// so beyond namesMax descriptions it counts new names together as "other fields".
func (c *Counts) ignoreField(name string) {
	const namesMax = 20
	what := "fields " + name
	if len(c.Ignored) >= namesMax && c.Ignored[what] == 0 {
		what = "other fields"
	}
	c.ignore(what)
}

// skipField counts an unknown field of an operation that may have happened, and keeps its name for
// the report on a linearizable history.
func (s *Source) skipField(name string) {
	const namesMax = 20
	s.Counts.ignoreField(name)
	if len(s.unread) < namesMax && !slices.Contains(s.unread, name) {
		s.unread = append(s.unread, name)
	}
}

// Fault is one entry of Jepsen's nemesis.
type Fault struct {
	// Time is on the history's clock.
	Time int64
	Line int
	// Name is the entry's :f, and Detail the beginning of its :value.
	Name, Detail string
}

// Load reads a history from a file, from standard input ("-"), or from the store directory of a
// Jepsen or Maelstrom run. The file may be compressed with gzip or zstd.
//
// The error is a [*FormatError] for malformed input. It wraps [ErrMemory] or the context's error
// if a limit stopped the reading.
func Load(ctx context.Context, path string, options LoadOptions) (_ *Source, err error) {
	if info, err := os.Stat(path); err == nil && info.IsDir() && path != input.Stdin {
		if path, err = historyIn(path); err != nil {
			return nil, err
		}
	}
	text, err := input.Open(path)
	if err != nil {
		return nil, fmt.Errorf("read history: %w", err)
	}
	defer multierr.AppendInvoke(&err, multierr.Close(text))
	return load(ctx, text, path, options)
}

// LoadFrom is [Load] for a reader. Messages show name in place of a path.
func LoadFrom(
	ctx context.Context, from io.Reader, name string, options LoadOptions,
) (*Source, error) {
	return load(ctx, input.Decode(from), name, options)
}

// historyIn finds the history of a run's directory, or of the latest run in a store.
func historyIn(dir string) (string, error) {
	for _, run := range []string{".", "latest", "current", "store/latest"} {
		for _, name := range []string{
			"history.edn", "history.json", "history.jsonl", "history.txt", "jepsen.log",
		} {
			for _, suffix := range []string{"", ".gz", ".zst"} {
				path := filepath.Join(dir, run, name+suffix)
				if info, err := os.Stat(path); err == nil && !info.IsDir() {
					return path, nil
				}
			}
		}
	}
	// Archives often lack the link "latest". A directory with only one run is still unambiguous.
	var runs []string
	for _, pattern := range []string{"*/history.edn*", "*/*/history.edn*"} {
		found, _ := filepath.Glob(filepath.Join(dir, pattern))
		runs = append(runs, found...)
	}
	switch len(runs) {
	case 0:
		return "", fmt.Errorf("%s: found no history.edn, history.json, history.txt or jepsen.log; "+
			"name a history file or the directory of one run", dir)
	case 1:
		return runs[0], nil
	}
	return "", fmt.Errorf("%s: found %d runs and no link \"latest\"; name one, such as %s", dir,
		len(runs), filepath.Dir(runs[len(runs)-1]))
}

// loader holds the state that the readers of all formats share while they read one file.
type loader struct {
	ctx     context.Context
	options LoadOptions
	source  *Source
	// bytes estimates the memory taken so far.
	bytes uint64
	// firstLine is the beginning of the file. The error for a file that is not a history quotes it.
	firstLine string
	// lenient makes the reader of FormatJSONL skip and count unknown fields, instead of refusing them.
	lenient bool
}

// operationBytes is the size of an operation without its strings.
const operationBytes = uint64(unsafe.Sizeof(Operation{}))

func load(ctx context.Context, text io.Reader, name string, options LoadOptions) (*Source, error) {
	const peekBytes = 64 << 10
	l := &loader{
		ctx: ctx, options: options, source: &Source{Path: name, Format: options.Format}, lenient: true,
	}
	buffered := bufio.NewReaderSize(&stoppable{ctx: ctx, from: text}, peekBytes)
	start, err := buffered.Peek(peekBytes)
	if err != nil && err != io.EOF { //nolint:errorlint // Readers return io.EOF itself.
		return nil, readError(name, 1, err)
	}
	text = buffered
	// Replace a title by as many empty lines, so that errors still have the right line numbers.
	if title := titleOf(start); len(title) > 0 {
		for range len(bytes.FieldsFunc(title, func(r rune) bool { return r == '\n' || r == '\r' })) {
			l.source.Counts.ignore("lines that are no operations")
		}
		blank := bytes.Repeat([]byte("\n"), bytes.Count(title, []byte("\n")))
		start = start[len(title):]
		_, _ = buffered.Discard(len(title)) // These bytes are buffered.
		text = io.MultiReader(bytes.NewReader(blank), buffered)
	}
	first, _, _ := bytes.Cut(bytes.TrimSpace(start), []byte("\n"))
	l.firstLine = shorten(string(first))
	if options.Format == "" {
		l.source.Format = detectFormat(start)
	}
	switch format := l.source.Format; {
	case !slices.Contains(Formats(), format):
		return nil, fmt.Errorf("read %s: expected a format of %v, got %q", name, Formats(), format)
	case options.Model != "" && specifications[options.Model] == nil:
		return nil, fmt.Errorf("read %s: expected a model of %v, got %q", name, AllModels(),
			options.Model)
	case format == FormatJSONL:
		err = l.readOwn(text, cmp.Or(options.Model, modelOfKinds(start)))
	default:
		err = l.readJepsen(text)
	}
	if err == nil && options.Custom != nil {
		err = l.source.attach(options.Custom)
	}
	if err != nil {
		return nil, err
	}
	return l.source, nil
}

// stoppable is a reader that fails once its context has ended.
type stoppable struct {
	ctx  context.Context
	from io.Reader
}

func (s *stoppable) Read(p []byte) (int, error) {
	if err := s.ctx.Err(); err != nil {
		return 0, err
	}
	return s.from.Read(p)
}

var (
	jsonStart   = regexp.MustCompile(`^[\s\[]*\{\s*"[^"]*"\s*:`)
	ednStart    = regexp.MustCompile(`^([\s,\[(]|;.*\n)*(\{|#[\w:{]|[\])]|;|$)`)
	jepsenField = regexp.MustCompile(`(?i)"type"\s*:\s*":?(invoke|ok|fail|info)"`)
	ownField    = regexp.MustCompile(`(?i)"(format|kind)"\s*:`)
	textStart   = regexp.MustCompile(`^\s*\S+\s+:(invoke|ok|fail|info)\s`)
	textLine    = regexp.MustCompile(`(?m)^[ \t]*\S+[ \t]+:invoke\s`)
)

// titled matches up to 20 lines of text before the first operation in JSON or EDN.
var titled = regexp.MustCompile(`^((?:[^{}\n]*\n){1,20}?)[\s\[(]*(#[\w.]+)?\{\s*[:"]`)

// titleOf returns the title or the comments that precede a history in JSON or EDN, if any. Such
// lines can make detectFormat fall back to FormatJepsenLog. titleOf returns nil if they do not, or
// if the text really is a log of Jepsen.
func titleOf(start []byte) []byte {
	match := titled.FindSubmatch(start)
	if match == nil || detectFormat(start) != FormatJepsenLog || loggerName.Match(start) {
		return nil
	}
	return match[1]
}

// detectFormat determines the format from the beginning of a text. A text that matches no other
// format is treated as a log, because a log may begin with anything.
func detectFormat(start []byte) Format {
	start = colourCode.ReplaceAll(start, nil)
	switch {
	case jsonStart.Match(start):
		own, jepsen := ownField.FindIndex(start), jepsenField.FindIndex(start)
		hasProcess := bytes.Contains(start, []byte(`"process"`))
		if own == nil && (jepsen != nil || hasProcess) ||
			jepsen != nil && hasProcess && !bytes.Contains(start, []byte(`"`+FormatName+`"`)) {
			return FormatJepsenJSON
		}
		return FormatJSONL
	case ednStart.Match(start):
		return FormatJepsenEDN
	// The first operation of a history.txt may come after a title.
	case textStart.Match(start), textLine.Match(start) && !loggerName.Match(start):
		return FormatJepsenText
	}
	return FormatJepsenLog
}

func (l *loader) charge(line int, added uint64) error {
	l.bytes += added
	if l.options.MemoryMaxBytes > 0 && l.bytes > l.options.MemoryMaxBytes {
		return fmt.Errorf("%s:%d: %w", l.source.Path, line, ErrMemory)
	}
	return nil
}

// itemsLimit returns the largest number of nested values that one operation may have, or 0 for no
// limit. A limit on the text alone would not bound the memory: a parsed value is up to 24 times as
// large as its text, and exists several times while the parser's slices grow.
func (l *loader) itemsLimit() int {
	const itemBytes = 256
	return int(min(l.options.MemoryMaxBytes/itemBytes, math.MaxInt32))
}

// valueBytesLimit bounds the text of one operation. It allows only a small part of the memory
// limit, because the parsed value is much larger than its text.
func (l *loader) valueBytesLimit() int {
	if l.options.MemoryMaxBytes == 0 {
		return valueBytesMax
	}
	return int(min(l.options.MemoryMaxBytes/32, valueBytesMax))
}

func (l *loader) failure(line int, err error) error {
	if errors.Is(err, edn.ErrTooManyItems) {
		return fmt.Errorf("%s:%d: one entry has more than %d values (is a bracket missing?), so %w",
			l.source.Path, line, l.itemsLimit(), ErrMemory)
	}
	if isTooLarge(err) && l.valueBytesLimit() < valueBytesMax {
		return fmt.Errorf("%s:%d: one entry is longer than %d bytes (is a bracket missing?), so %w",
			l.source.Path, line, l.valueBytesLimit(), ErrMemory)
	}
	return readError(l.source.Path, line, err)
}

func (l *loader) refuse(line int, f *fault) error { return f.in(l.source.Path, line) }

// heapBytes estimates the memory of an operation's strings.
func heapBytes(o *Operation) uint64 {
	const stringHeader = 16
	return uint64(len(o.Input.Value.Text) + len(o.Input.From.Text) + len(o.Input.To.Text) +
		len(o.Output.Value.Text) + stringHeader*len(o.Output.Values))
}

// Bytes estimates the memory that the history takes.
func (s *Source) Bytes() uint64 {
	total := uint64(0)
	for i := range s.History.Operations {
		total += operationBytes + heapBytes(&s.History.Operations[i])
	}
	return total
}
