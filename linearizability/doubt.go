package linearizability

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// doubtVerdict changes a pass to Undecided if the pass is not meaningful, for example because no
// operation succeeded, or because it depends on a guess about the file. It also explains a verdict
// that is undecided for another cause than a limit.
func (r *Result) doubtVerdict(ctx context.Context, options CheckOptions) {
	doubt := func(stop StopReason, format string, args ...any) {
		r.Verdict, r.Stop, r.doubt = Undecided, stop, printable(fmt.Sprintf(format, args...))
	}
	switch s := r.Source; {
	case r.Stop == StopOmitted:
		doubt(r.Stop, "the history passes only if a pending operation has never taken effect, such as "+
			"%s; give it a finite Return if it has happened, or else let Step accept it in every state",
			s.label(r.cause))
	case r.Stop == StopStateChanged:
		doubt(r.Stop, "no order was found, but the model's Step has changed a stored state, near %s; "+
			"let Step copy a slice, a map or what a pointer points to before it changes that, as in "+
			"append(slices.Clone(state), x)", s.label(r.cause))
	case r.Stop == StopDisputed:
		doubt(r.Stop, "one method of the checker found a violation, but Porcupine's search found an "+
			"order; that is a fault of the checker, so please report it with this history")
	case r.Verdict != Linearizable:
	case s.custom != nil && s.custom.unchecked > 0:
		doubt(StopLeftOut, "the model's Partition has left out %s that did not time out; let it return "+
			"each operation, and remove from the history what needs no check",
			counted(s.custom.unchecked, "operation"))
	case s.Counts.OK == 0:
		doubt(StopNothingSucceeded, "no operation succeeded, so the history shows nothing")
	case s.custom != nil: // The remaining doubts concern only built-in models.
	case s.significant != "" && slices.Contains(s.detected, "--model "+string(s.History.Model)):
		remedy := "give --model " + string(s.History.Model) + " to ignore that field"
		if s.History.Model == KV && s.Format == FormatJSONL {
			remedy += ", or --model " + string(versionedKV) + ` to check a field "version"`
		}
		doubt(StopGuess, "the history passes, but the model was detected and ignores the field %s; %s",
			s.significant, remedy)
	case s.split != nil && len(r.Partitions) > 1:
		other := s.split.verdict(ctx, options)
		if found := "a short search did not decide it"; other == Violation || other == Undecided {
			if other == Violation {
				found = "it is not linearizable"
			}
			doubt(StopGuess, "the history passes with guessed keys, but as one key %s; %s", found,
				s.split.flags)
		}
	}
	if r.Verdict != Linearizable {
		return
	}
	if field := r.Source.doubtfulTotal(ctx, options); field != "" {
		doubt(StopGuess, "the history passes, but the model was detected, and no order was found in "+
			"which %s of each add is the counter's total; if it is, an update was lost or repeated, and "+
			"if it is not, give --model counter to ignore it", field)
	}
}

// verdict checks an alternative interpretation of the file, with a short search. It returns 0 if
// the file cannot be read in that way. chosen has the options of the main check.
func (other *rereading) verdict(ctx context.Context, chosen CheckOptions) Verdict {
	h, err := other.build()
	if err != nil {
		return 0
	}
	report, _ := Check(ctx, h, chosen.shortSearch(h)) // An error leaves no verdict.
	return report.Verdict
}

// compareKeys handles a file for which the loader had to guess where the operations have their
// keys. It checks the file under the other guess, and adds a note if that changes the verdict. The
// checks for other notes have a time limit of their own. This one has none, because a wrong guess
// alone can cause a violation, and the user must learn that. It skips a pass that doubtVerdict has
// already compared.
func (r *Result) compareKeys(ctx context.Context, chosen CheckOptions) {
	s := r.Source
	if isKnown := r.Verdict == Linearizable && s.split != nil; s.otherKeys != nil && !isKnown {
		r.note(s.otherKeys.flags, s.otherKeys.verdict(ctx, chosen))
	}
}

// The loader may detect the model by itself, and that model may ignore a field that is the point of
// the test. For example, two puts that expect version 0 must not both succeed, but a model without
// versions accepts them. Such a field is called significant, and it turns a pass into undecided
// until the user names the model. Other fields only record where and when an operation ran. The
// words in a field's name decide which kind it is.
var (
	// conditionWords mark any field as significant.
	conditionWords = []string{"etag", "expected", "expect", "fencing", "fence", "if"}
	// versionWords do so too, except beside one of softwareWords, as in "client_version".
	versionWords  = []string{"version", "revision"}
	softwareWords = []string{"client", "server", "node", "host", "schema", "app", "api"}
	// bookkeepingWords mark a field of an operation's input as harmless, unless the lists above apply.
	// Every other field of the input is significant.
	bookkeepingWords = []string{
		"node", "host", "server", "replica", "leader", "client", "process", "thread", "trace", "span",
		"request", "req", "latency", "duration", "elapsed", "time", "timestamp", "ts", "attempt",
		"attempts", "retries", "retry", "tries", "timeout", "status", "ok", "success", "error", "err",
		"id", "note", "comment", "debug", "schema", "app", "api",
	}
)

// weighField decides whether an ignored field is significant, and records the first such field in
// s.significant. shown is the field's name as messages print it. isArgument says that the field is
// in the input.
func (s *Source) weighField(name, shown string, isArgument bool) {
	if s.significant != "" || strings.HasPrefix(name, "@") { // Loggers add "@version".
		return
	}
	words := wordsOf(name)
	has := func(known []string) bool {
		return slices.ContainsFunc(words, func(word string) bool { return slices.Contains(known, word) })
	}
	if has(conditionWords) || has(versionWords) && !has(softwareWords) ||
		isArgument && !has(bookkeepingWords) {
		s.significant = shown
	}
}

// wordsOf splits a name such as "if_version" or "modRevision" into words in lower case.
func wordsOf(name string) []string {
	var spaced strings.Builder
	previous := ' '
	for _, r := range name {
		if unicode.IsUpper(r) && unicode.IsLower(previous) {
			spaced.WriteByte(' ')
		}
		spaced.WriteRune(r)
		previous = r
	}
	isBreak := func(r rune) bool { return !unicode.IsLetter(r) }
	return lists.Map(strings.FieldsFunc(spaced.String(), isBreak), strings.ToLower)
}
