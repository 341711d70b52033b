package linearizability

import (
	"encoding/json"

	"github.com/viewstamp/viewstamp/linearizability/internal/schema"
)

// The JSON form of a result. The package comment describes it.
type (
	jsonResult struct {
		Path        string         `json:"path"`
		Format      Format         `json:"format"`
		Model       Model          `json:"model"`
		Verdict     string         `json:"verdict"`
		Explanation string         `json:"explanation"`
		Counts      Counts         `json:"counts"`
		Nemesis     int            `json:"nemesis_events"`
		Notes       []string       `json:"notes,omitempty"`
		First       *jsonOperation `json:"first,omitempty"`
		Conflict    *jsonConflict  `json:"conflict,omitempty"`
		Witness     *jsonWitness   `json:"witness,omitempty"`
		Order       []jsonOrder    `json:"order,omitempty"`
		// Unordered counts the keys that are linearizable and missing from Order.
		Unordered int `json:"keys_without_order,omitempty"`
	}
	jsonConflict struct {
		Kind    string         `json:"kind"`
		First   *jsonOperation `json:"first,omitempty"`
		Second  *jsonOperation `json:"second"`
		Widened string         `json:"widened,omitempty"`
	}
	jsonWitness struct {
		Key        string           `json:"key"`
		Minimal    bool             `json:"minimal"`
		Operations []*jsonOperation `json:"operations"`
		Start      string           `json:"start,omitempty"`
		Short      []*jsonOperation `json:"short,omitempty"`
	}
	jsonOrder struct {
		Key        string      `json:"key"`
		Operations []jsonPlace `json:"operations"`
	}
	jsonPlace struct {
		Client int    `json:"client"`
		ID     uint64 `json:"id"`
		Line   int32  `json:"line,omitempty"`
	}
	jsonOperation struct {
		jsonPlace
		ReturnLine int32           `json:"return_line,omitempty"`
		Process    string          `json:"process,omitempty"`
		Kind       Kind            `json:"kind"`
		Input      json.RawMessage `json:"input,omitempty"`
		Output     json.RawMessage `json:"output,omitempty"`
		Call       int64           `json:"call"`
		Return     *int64          `json:"return,omitempty"`
		Text       string          `json:"text"`
	}
)

// MarshalJSON returns the verdict with the witness of a violation, or with the order of a
// linearizable history if CheckOptions.Order was set.
func (r *Result) MarshalJSON() ([]byte, error) {
	s := r.Source
	out := jsonResult{
		Path: s.Path, Format: s.Format, Model: s.History.Model, Verdict: r.Verdict.String(),
		Explanation: r.Explanation(), Counts: s.Counts, Nemesis: len(s.Faults), Notes: r.Notes,
	}
	if w := r.Witness; w != nil {
		words := r.wording()
		out.Witness = &jsonWitness{Key: w.Key, Minimal: w.Minimal, Start: w.Start}
		for i := range w.Short {
			out.Witness.Short = append(out.Witness.Short, words.jsonOperation(&w.Short[i]))
		}
		for _, o := range w.pointers() {
			out.Witness.Operations = append(out.Witness.Operations, words.jsonOperation(o))
		}
		out.First, out.Conflict = words.jsonOperation(w.First), words.jsonConflict(w.Conflict)
	}
	for _, p := range r.Partitions {
		if r.Verdict != Linearizable {
			break
		}
		if p.Order == nil {
			out.Unordered++
			continue
		}
		order := jsonOrder{Key: p.Key, Operations: make([]jsonPlace, len(p.Order))}
		for i, o := range p.Order {
			order.Operations[i] = s.jsonPlace(o)
		}
		out.Order = append(out.Order, order)
	}
	return encode(out), nil
}

func (s *Source) jsonPlace(o *Operation) jsonPlace {
	if s.names != nil { // Jepsen: all parts of a split drain or poll get their call's id.
		return jsonPlace{Client: o.Client, ID: uint64(o.Call), Line: o.Line}
	}
	return jsonPlace{Client: o.Client, ID: o.ID, Line: o.Line}
}

func (words wording) jsonConflict(c *Conflict) *jsonConflict {
	if c == nil {
		return nil
	}
	out := &jsonConflict{
		Kind:   enumName("conflict_kind", c.Kind, "stale", "early", "answers", "order", "impossible"),
		Second: words.jsonOperation(c.Second),
	}
	if c.First != nil {
		out.First, out.Widened = words.jsonOperation(c.First), "second"
		if c.Widened == c.First {
			out.Widened = "first"
		}
	}
	return out
}

func (words wording) jsonOperation(o *Operation) *jsonOperation {
	s := words.Source
	out := &jsonOperation{
		jsonPlace: s.jsonPlace(o), ReturnLine: o.ReturnLine,
		Process: s.names[o.Client], Kind: o.Kind, Call: o.Call, Text: words.describe(o),
	}
	if !o.Open {
		out.Return = &o.Return
	}
	if model := schema.Find(string(s.History.Model)); model != nil {
		out.Input, out.Output = encodeBodies(model, o)
	}
	if s.isDrain(*o) {
		out.Kind = "drain"
		if !o.Open {
			out.Output = append(parsedValue(s.drains[o.Call]).AppendJSON([]byte(`{"values":`)), '}')
		}
	}
	return out
}
