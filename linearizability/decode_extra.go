package linearizability

import (
	"fmt"
	"slices"
	"strings"

	"github.com/agnivade/levenshtein"

	"github.com/viewstamp/viewstamp/linearizability/internal/edn"
)

// Recorders add fields of their own, such as "node". [Load] skips and counts them, unless one could
// change the meaning of its operation: a misspelt "return" would make the operation pending, and
// "ok":false says that it did not happen. [ReadFile] and [Reader] cannot report what they skip, so
// they refuse every unknown field.

// synonyms are the names that recorders give to the optional fields of an operation.
var synonyms = map[string][]string{
	"return": {"end", "ret", "returned", "finish", "finished", "complete", "completed", "stop"},
	"output": {"out", "result", "response", "reply"},
	"key":    {"k", "keys", "register", "object"},
	"ok":     {"success", "succeeded"},
}

// extraField handles a field that the format does not have. missing lists the known fields that are
// absent. extraField refuses a misspelling or a synonym of one of those, and a field that reports
// the failure of a completed operation. It counts any other field as skipped. completed says that
// the operation has returned, and isArgument that the field is in its input.
func (r *Reader) extraField(
	name string, value edn.Value, missing []string, completed, isArgument bool,
) *fault {
	lower := strings.ToLower(name)
	for _, known := range missing {
		stem, _, _ := strings.Cut(lower, "_") // As in "end_time".
		typo := len(known) > 3 && levenshtein.ComputeDistance(lower, known) <= len(known)/3
		if typo || stem == known || slices.Contains(synonyms[known], stem) {
			return &fault{
				expected: fmt.Sprintf("the field %q in its place", known),
				got:      fmt.Sprintf("unknown field %q", shorten(name)),
				remedy:   "rename or move the field if it means that, and otherwise remove it",
			}
		}
	}
	if completed && reportsFailure(lower, value) {
		return &fault{
			expected: "a completed operation that succeeded",
			got:      shorten(fmt.Sprintf("%q:%s", name, value.AppendJSON(nil))),
			remedy: `leave out an operation that did not happen, and leave out "output" and "return" ` +
				"if the outcome is unknown",
		}
	}
	shown := fmt.Sprintf("%q", shorten(name))
	r.loader.source.skipField(shown)
	if value.Kind != edn.Nil {
		r.loader.source.weighField(name, shown, isArgument)
	}
	return nil
}

// noteTotal handles an unknown field of a counter's completed add. The field may be the counter's
// new total, which the model does not check, so noteTotal records it as a reason to doubt a pass
// (counter_totals.go). If the user has named the model, the field is simply ignored.
func (r *Reader) noteTotal(o *Operation, name string, value edn.Value) {
	s := r.loader.source
	if r.header.Model == Counter && o.Kind == Add && !o.Open && s.detected != nil {
		of := addition{int32(r.decoder.Line()), o.Call}
		s.noteTotal(name, fmt.Sprintf("the field %q", shorten(name)), of, value, o.Input.Number.String())
	}
}

// reportsFailure reports whether a field says that its operation did not succeed.
func reportsFailure(name string, value edn.Value) bool {
	text := strings.ToLower(value.Text)
	switch name {
	case "error", "err", "exception", "failed", "timeout", "timed_out", "aborted", "rejected",
		"cancelled", "canceled":
		// A field such as "timeout":500 gives a time limit, and does not say that the limit was reached.
		isLimit := name == "timeout" && value.Kind != edn.Bool
		return value.Kind != edn.Nil && !isLimit &&
			(len(value.Items) > 0 || !slices.Contains([]string{"", "false", "0", "ok", "none"}, text))
	case "ok", "success", "succeeded", "committed", "acknowledged", "acked":
		return text == "false"
	case "status", "http_status", "status_code", "outcome", "type", "result":
		code, _ := value.Int()
		return strings.Contains(name, "status") && code >= 400 ||
			slices.ContainsFunc([]string{"fail", "err", "info", "timeout", "timed", "unknown", "abort"},
				func(prefix string) bool { return strings.HasPrefix(text, prefix) })
	}
	return false
}

func (r *Reader) extraFields(w *wireOperation) *fault {
	if len(w.extra) == 0 {
		return nil
	}
	if !r.loader.lenient {
		return &fault{expected: anOperation, got: "unknown field " + shorten(w.extra[0].String())}
	}
	var missing []string
	for i, v := range []*edn.Value{w.key, w.output, w.returned} {
		if v == nil {
			missing = append(missing, []string{"key", "output", "return"}[i])
		}
	}
	for pair := range slices.Chunk(w.extra, 2) {
		if f := r.extraField(pair[0].Text, pair[1], missing, !isNull(w.returned), false); f != nil {
			return f
		}
	}
	return nil
}

// extraSlot handles a field of an input or an output that the operation's kind does not have.
// missing lists the kind's optional fields that are absent. An unknown field often repeats the key
// or an argument, and must then agree with it.
func (r *Reader) extraSlot(w *wireOperation, name string, v edn.Value, missing []string) *fault {
	original, repeats := edn.Value{}, false
	if strings.EqualFold(name, "key") && !isNull(w.key) {
		original, repeats = *w.key, true
	} else if w.inOutput && !isNull(w.input) && !w.sums {
		original, repeats = field(*w.input, name)
	}
	switch {
	case repeats && v.Kind != edn.Nil && v.String() != original.String():
		return jsonMismatch(v, "%q to be %s, as invoked", name, shorten(string(original.AppendJSON(nil))))
	case repeats:
		return nil
	case isNull(w.key):
		missing = append(missing, "key")
	}
	return r.extraField(name, v, missing, w.inOutput, !w.inOutput)
}

// kindOf returns the kind that an operation's name stands for in a model. Letter case does not
// matter. A register and a key-value store also accept the synonyms of Jepsen's histories, such as
// "get" for "read", except that a register does not accept "delete" as a write.
func kindOf(model Model, name string) Kind {
	name = strings.ToLower(strings.TrimSpace(name))
	if model == versionedKV {
		model = KV
	}
	if kind := jepsenKinds[model][name]; kind != "" && (model == KV || model == Register) &&
		(kind != Write || !isDelete(name)) {
		return kind
	}
	return Kind(name)
}
