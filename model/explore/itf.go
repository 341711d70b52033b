package explore

import (
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// itfObject is a JSON object of the Informal Trace Format (ITF): a record, or the encoding of
// another value such as a set. Its keys are written in sorted order.
type itfObject = map[string]any

// itfAction is the variable with the label of the step that led to a state, as the TLA+
// tools call it.
const itfAction = "action_taken"

// itfExact names a field of a state's metadata (#meta). If a variable's values have no common type,
// they are written as strings. This field then keeps the variable's original value in each state.
const itfExact = "exact"

// WriteITF writes a path in the Informal Trace Format of the TLA+ tools: the variables of the model
// in each state, and beside them action_taken, the label of the step that led there. If the model
// has a variable of that name, the labels are left out. source names the specification.
//
// The text that Canonical returns for a state does not distinguish a sequence from a function on
// 1..n, or a record from a function on strings. WriteITF prefers the sequence or the record, and
// writes an empty function as a sequence. The model checker Apalache requires a type for each
// variable, so the types are inferred from the values of the whole path. Values that have no common
// type are written as strings. Each state then also has the true value of such a variable, under
// "exact" in its #meta.
//
// It returns an error if the model has no Canonical function, if a canonical text breaks the
// grammar, or if writing to w fails.
//
// Source: Apalache, ADR 015.
func WriteITF[S any, A Action](
	w io.Writer, source string, m Model[S, A], path []Step[S, A],
) error {
	if m.Canonical == nil {
		return fmt.Errorf("write model %q as ITF: Canonical is nil, expected a function that "+
			"writes a state's text", m.Name)
	}
	var vars []string
	states := make([]itfObject, len(path))
	for i, step := range path {
		state, names, err := itfState(m.Canonical(nil, step.State))
		if i == 0 {
			vars = names
		}
		if err != nil {
			return fmt.Errorf("write model %q as ITF: state %d: %w", m.Name, i+1, err)
		}
		switch {
		case slices.Contains(vars, itfAction): // The model's own variable keeps its value.
		case i == 0:
			state[itfAction] = "Init"
		default:
			state[itfAction] = step.Action.String()
		}
		state["#meta"] = itfObject{"index": i}
		states[i] = state
	}
	vars = lists.Unique(append(vars, itfAction))
	document := struct {
		Meta   itfObject   `json:"#meta"`
		Vars   []string    `json:"vars"`
		States []itfObject `json:"states"`
	}{
		itfObject{
			"format":             "ITF",
			"format-description": "https://apalache-mc.org/docs/adr/015adr-trace.html",
			"source":             source, "description": "A behaviour of " + oneLine(m.Name),
			"varTypes": typeITF(vars, states),
		},
		vars, states,
	}
	encoder := json.NewEncoder(w)
	encoder.SetEscapeHTML(false)
	if err := encoder.Encode(document); err != nil {
		return fmt.Errorf("write model %q as ITF: %w", m.Name, err)
	}
	return nil
}

// typeITF returns the type of each variable, and rewrites the values in states to agree with it. If
// that loses information, it saves the original value under itfExact.
func typeITF(vars []string, states []itfObject) itfObject {
	types := itfObject{}
	for _, name := range vars {
		t, isExact := inferITF(lists.Map(states, func(state itfObject) any { return state[name] }))
		types[name] = t.name
		for _, state := range states {
			if meta, _ := state["#meta"].(itfObject); !isExact && meta != nil {
				exact, _ := meta[itfExact].(itfObject)
				if exact == nil {
					exact = itfObject{}
				}
				exact[name], meta[itfExact] = state[name], exact
			}
			state[name] = t.encode(state[name])
		}
	}
	return types
}

// itfState reads the canonical text of a state. It also returns the variables in their order.
func itfState(text []byte) (state itfObject, names []string, err error) {
	r := textReader{text: text}
	state = itfObject{}
	err = r.itfPairs(func(key any, value any) error {
		name, ok := key.(string)
		if !ok {
			return r.fault("a variable in quotes")
		}
		state[name], names = value, append(names, name)
		return nil
	})
	if err == nil && r.at < len(r.text) {
		err = r.fault("the end of the text")
	}
	return state, names, err
}

func (r *textReader) itfValue() (any, error) {
	switch r.peek() {
	case '[':
		return r.itfFunction()
	case '{':
		members, err := readSet(r, r.itfValue)
		return itfObject{"#set": members}, err
	case '"':
		quoted, err := r.quoted()
		if err != nil {
			return nil, err
		}
		return strconv.Unquote(quoted)
	}
	text, err := r.value()
	switch {
	case err != nil:
		return nil, err
	case text == "TRUE" || text == "FALSE":
		return text == "TRUE", nil
	case strings.ContainsAny(text[:1], "-0123456789"):
		return itfObject{"#bigint": text}, nil
	}
	return text, nil // A model value.
}

func (r *textReader) itfPairs(visit func(key, value any) error) error {
	return readPairs(r, r.itfValue, func(key any) error {
		value, err := r.itfValue()
		if err != nil {
			return err
		}
		return visit(key, value)
	})
}

// itfFunction reads a function. It returns a list if the keys are 1..n, a record if they are
// identifiers, and a map otherwise.
func (r *textReader) itfFunction() (any, error) {
	pairs := [][2]any{}
	err := r.itfPairs(func(key, value any) error {
		pairs = append(pairs, [2]any{key, value})
		return nil
	})
	if err != nil {
		return nil, err
	}
	// Build both a sequence and a record. The one that has taken every pair is the result.
	sequence, record := make([]any, len(pairs)), itfObject{}
	places := map[int]bool{}
	for _, pair := range pairs {
		switch key := pair[0].(type) {
		case itfObject:
			text, _ := key["#bigint"].(string)
			at, err := strconv.Atoi(text)
			if err == nil && at >= 1 && at <= len(pairs) {
				sequence[at-1], places[at] = pair[1], true
			}
		case string:
			if _, ok := fieldName(strconv.Quote(key)); ok {
				record[key] = pair[1]
			}
		}
	}
	switch len(pairs) {
	case len(places):
		return sequence, nil
	case len(record):
		return record, nil
	}
	return itfObject{"#map": pairs}, nil
}
