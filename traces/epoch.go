package traces

import (
	"fmt"
	"strconv"
)

// nodesMax bounds the replica numbers in an event that has an epoch.
const nodesMax = 7

// Epoch is a range of views with one list of voters (R30).
type Epoch struct {
	// Number is 0 for the voters that the cluster was formatted with.
	Number uint32 `json:"number"`
	// FirstView is the lowest view of the epoch. Except in epoch 0, that view has no primary.
	FirstView uint32 `json:"first_view"`
	// Voters are in ascending order. The list is empty if the replica does not know them.
	Voters []int `json:"voters,omitempty"`
}

// Primary returns the primary of the view after the event. replicas is Header.Replicas of the
// trace. It reports false if the view has no primary, or if its voters are unknown.
func (e Event) Primary(replicas int) (int, bool) {
	view, epoch := e.After.View, e.Epoch
	switch {
	case epoch == nil:
		return int(uint64(view) % uint64(max(replicas, 1))), true
	case len(epoch.Voters) == 0, epoch.Number > 0 && view == epoch.FirstView:
		return 0, false
	}
	return epoch.Voters[(view-epoch.FirstView)%uint32(len(epoch.Voters))], true
}

// Replicas returns one more than the highest replica that acts or votes in the trace. It exceeds
// Header.Replicas if nodes have joined.
func (t *Trace) Replicas() int {
	n := t.Header.Replicas
	for i := range t.Events {
		if e := &t.Events[i]; e.Epoch != nil {
			n = max(n, e.Replica+1)
			for _, voter := range e.Epoch.Voters {
				n = max(n, voter+1)
			}
		}
	}
	return n
}

// EpochFields lists the epoch, voters and primary of an event, as far as they are known. It returns
// nil for an event without an epoch.
func EpochFields(e Event) []Field {
	if e.Epoch == nil {
		return nil
	}
	fields := []Field{{"epoch", number(e.Epoch.Number)}}
	if len(e.Epoch.Voters) > 0 {
		fields = append(fields, Field{"voters", list(e.Epoch.Voters, "{", "}")})
	}
	if primary, known := e.Primary(0); known {
		fields = append(fields, Field{"primary", strconv.Itoa(primary)})
	}
	return fields
}

func describeEpoch(e Event) (text string) {
	for _, field := range EpochFields(e) {
		text += " " + field.Name + "=" + field.Value
	}
	return text
}

func checkEpoch(e *Event) *FormatError {
	voters := e.Epoch.Voters
	for i, voter := range voters {
		if !inRange(voter, nodesMax) || i > 0 && voters[i-1] >= voter {
			return wrong(fmt.Sprintf("epoch.voters from 0 to %d in ascending order", nodesMax-1),
				excerpt(list(voters, "[", "]")))
		}
	}
	if e.Says("view") && e.Epoch.FirstView > e.After.View {
		return wrong("epoch.first_view of at most after.view, "+number(e.After.View),
			number(e.Epoch.FirstView))
	}
	return nil
}
