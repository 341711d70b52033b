package behave

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/steplog"
	"github.com/viewstamp/viewstamp/internal/tla/ownspec/stepper"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// A program can have the right state, and still send a wrong message or acknowledge a write that it
// has dropped. This file compares those outputs.

// SentField is the field of an answer that lists the messages which the program has sent.
const SentField = "sent"

// outputs is what an answer has besides the state.
type outputs struct {
	// sent is the value of SentField, or nil.
	sent any
	// complaint is the error that the program has reported, or "".
	complaint string
}

// takeOutputs removes the outputs from the fields of an answer.
func (r *Replayer) takeOutputs(fields map[string]any) (o outputs) {
	if r.Network != "" {
		o.sent = fields[SentField]
		delete(fields, SentField)
	}
	o.complaint = r.takeError(fields)
	return o
}

// keepOutputs returns the moves that have these outputs. If there are none, it says why.
func (r *Replayer) keepOutputs(
	moves []move, input *steplog.Event, o outputs,
) (kept []move, why string, err error) {
	if slices.Contains(r.Environment, input.Action) {
		return moves, "", nil
	}
	if r.mustRefuse(input.Action) {
		switch {
		case o.complaint == "":
			moves = lists.Filter(moves, func(m move) bool { return m.kind != refused })
			why = "the program answered without an error"
		case !r.AllowsErrors:
			moves = lists.Filter(moves, func(m move) bool { return m.kind != taken })
			why = "the program has taken the step, but answered " + o.complaint
		}
	}
	if len(moves) == 0 {
		return nil, why, nil
	}
	if r.Network == "" || input.IsInitial && isEmpty(o.sent) { // Init need not list its messages.
		return moves, "", nil
	}
	var expected []string
	for _, m := range moves {
		if m.from == m.to && isEmpty(o.sent) {
			kept = append(kept, m)
			continue
		}
		fits, gains, err := r.Spec.CompareSent(r.sending(m, o))
		if err != nil {
			return nil, "", err
		} else if fits {
			kept = append(kept, m)
		} else {
			expected = append(expected, r.aboutGains(gains))
		}
	}
	if len(kept) > 0 {
		return kept, "", nil
	}
	return nil, r.aboutSent(o.sent, lists.Unique(expected)), nil
}

func (r *Replayer) sending(m move, o outputs) stepper.Sending {
	return stepper.Sending{
		Variable: r.Network, Initial: m.initial, From: m.from, To: m.to, Messages: o.sent,
	}
}

func isEmpty(sent any) bool {
	list, isList := sent.([]any)
	links, isObject := sent.(map[string]any)
	return sent == nil || isList && len(list) == 0 || isObject && len(links) == 0
}

func (r *Replayer) aboutGains(gains []stepper.Gain) string {
	return cmp.Or(lists.Join(gains, " and ", func(g stepper.Gain) string {
		return steplog.Text(g.Messages) + " to " + g.Link
	}), "nothing to "+r.Network)
}

// alternativesMax is the number of outcomes of an action that a failure lists.
const alternativesMax = 3

// aboutSent cuts no message, because the difference may be in its last field.
func (r *Replayer) aboutSent(sent any, expected []string) string {
	found := "nothing"
	if !isEmpty(sent) {
		found = steplog.Text(sent)
	}
	expected = expected[:min(len(expected), alternativesMax)]
	text := fmt.Sprintf("the program sent %s, but the spec adds %s", found,
		strings.Join(expected, ", or "))
	_, isList := sent.([]any)
	if isList && !isEmpty(sent) && strings.Contains(expected[0], " to "+r.Network+"[") {
		text += "; list the messages under the keys of their links"
	}
	return text
}
