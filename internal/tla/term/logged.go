package term

import (
	"encoding/json"

	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// Logged returns a value as a log would have it.
func (t *Term) Logged() any {
	parts := append([]any{}, lists.Map(t.Parts, (*Term).Logged)...)
	switch t.Kind {
	case Opaque, String, ModelValue:
		return t.Name()
	case Integer:
		return json.Number(t.Text)
	case Boolean:
		return t.Text == "TRUE"
	case Set, Sequence:
		return parts
	case Record, Function:
	}
	return LoggedFunction(t.Keys, parts)
}

// LoggedFunction returns an object, or pairs if a key is no name or number.
func LoggedFunction(keys []*Term, results []any) any {
	object, pairs := map[string]any{}, []any{}
	for i, key := range keys {
		pairs = append(pairs, []any{key.Logged(), results[i]})
		if key.Kind != Boolean && key.Kind < Set {
			object[key.Name()] = results[i]
		}
	}
	if len(object) < len(keys) {
		return map[string]any{"#map": pairs}
	}
	return object
}

// ValueOrText is a logged key that stands for a value, or for the string that spells it. The key
// <<1>> of a JSON object may be a tuple or a string.
type ValueOrText struct {
	Value any
	Text  string
}

// MarshalJSON writes the value.
func (v ValueOrText) MarshalJSON() ([]byte, error) { return json.Marshal(v.Value) }
