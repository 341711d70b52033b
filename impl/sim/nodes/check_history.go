package nodes

import (
	"cmp"
	"fmt"
	"slices"
	"sync"

	"github.com/viewstamp/viewstamp/impl/internal/crossplane"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/virtual"
	lin "github.com/viewstamp/viewstamp/linearizability"
)

// models are those of the histories, in the order in which they are judged.
var models = []lin.Model{lin.Register, lin.Partition, lin.Offsets, lin.Metadata}

// unrecorded is the model of a request that is in no history.
const unrecorded lin.Model = ""

// history is what the clients saw, in steps: each call and each return is a step of its own.
type history struct {
	operations map[lin.Model][]lin.Operation
	clock      int64
	// named are the ids that answers showed.
	named map[shownID]shownName
	// subjects are what the operations are about.
	subjects subjects
	scratch  scratch
	// planes is the history of the actors.
	planes crossplane.History
}

// shownID is an id of a stream in the catalogue of a group.
type shownID struct {
	group wire.GroupID
	id    uint32
}

// shownName is the name that an id belongs to, and whether its creation was answered.
type shownName struct {
	name    string
	created bool
}

// histories are the emptied operations of runs that are over, for the next ones: their memory.
var histories sync.Pool

func newHistory() history {
	operations, ok := histories.Get().(map[lin.Model][]lin.Operation)
	if !ok {
		operations = make(map[lin.Model][]lin.Operation)
	}
	return history{operations: operations, named: make(map[shownID]shownName)}
}

// giveBack ends the use of a history.
func (h *history) giveBack() {
	for model, of := range h.operations { //nolint:maporder // each by itself
		clear(of)
		h.operations[model] = of[:0]
	}
	histories.Put(h.operations)
	h.operations = nil
}

// moment returns the next step, from 1.
func (h *history) moment() int64 {
	h.clock++
	return h.clock
}

// shows takes note of an id that an answer shows for a name, and returns what is wrong with it: an
// id belongs to one name and to one creation. Nothing else ties two names together: each has a
// history of its own, and together they are linearizable if each is.
func (h *history) shows(group wire.GroupID, id uint32, name string, creation bool) string {
	at := shownID{group, id}
	of, known := h.named[at]
	if !known {
		of.name = name
	}
	switch {
	case of.name != name:
		return fmt.Sprintf("the id %d is shown for %s and for %s", id, of.name, name)
	case of.created && creation:
		return fmt.Sprintf("a second creation was given the id %d", id)
	}
	of.created = of.created || creation
	h.named[at] = of
	return ""
}

func (h *history) add(model lin.Model, o lin.Operation) {
	if model == unrecorded {
		return
	}
	of := h.operations[model]
	if len(of) == cap(of) { // Each is large, and there are many: twice the room at once.
		of = slices.Grow(of, max(64, len(of)))
		// The collector reads all of it, and a fresh page that is read first faults twice.
		clear(of[len(of):cap(of)])
	}
	h.operations[model] = append(of, o)
}

// judge returns what is wrong with the histories, or why that could not be decided; both are
// empty if all are linearizable.
func (h *history) judge() (violation, undecided string, err error) {
	if violation, undecided = h.judgePlanes(); violation != "" {
		return violation, "", nil
	}
	for _, model := range models {
		if len(h.operations[model]) == 0 {
			continue
		}
		violation, open, err := virtual.Judge(
			&lin.History{Model: model, Unit: lin.Steps, Operations: h.operations[model]})
		if violation != "" || err != nil {
			return violation, "", err
		}
		undecided = cmp.Or(open, undecided)
	}
	return "", undecided, nil
}
