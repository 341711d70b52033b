package nodes

import (
	"fmt"
	"slices"
	"sync"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/sim/crossplane"
	"github.com/viewstamp/viewstamp/internal/sim/virtual"
	lin "github.com/viewstamp/viewstamp/linearizability"
)

// models lists the models of the histories, in the order in which they are checked.
var models = []lin.Model{lin.Register, lin.Partition, lin.Offsets, lin.Metadata}

// unrecorded is the model of a request that is in no history.
const unrecorded lin.Model = ""

// history records the calls and returns that the clients saw, for the check of linearizability.
type history struct {
	// operations has one history for each model.
	operations map[lin.Model][]lin.Operation
	// clock is the logical time. Each call and each return advances it by one.
	clock int64
	// names has the name that replies have shown for each stream id.
	names map[streamID]streamName
	// subjects caches the keys and request bodies of the operations.
	subjects subjects
	// scratch is memory for encoding and decoding.
	scratch scratch
	// planes is the history of the actors.
	planes crossplane.History
}

// streamID identifies a stream.
type streamID struct {
	// group is the metadata group that has the stream.
	group wire.GroupID
	// id is the stream's id there.
	id uint32
}

// streamName is what replies have shown about a stream id.
type streamName struct {
	// name is the stream's name.
	name string
	// created is set once a reply to a creation has returned the id.
	created bool
}

// historyPool keeps the memory of finished runs' histories for the next runs.
var historyPool sync.Pool

func newHistory() history {
	operations, ok := historyPool.Get().(map[lin.Model][]lin.Operation)
	if !ok {
		operations = make(map[lin.Model][]lin.Operation)
	}
	return history{operations: operations, names: make(map[streamID]streamName)}
}

// release returns the history's memory to the pool.
func (h *history) release() {
	for model, of := range h.operations { //nolint:maporder // The entries are independent.
		clear(of)
		h.operations[model] = of[:0]
	}
	historyPool.Put(h.operations)
	h.operations = nil
}

// nextStep advances the logical time and returns it. The first step is 1.
func (h *history) nextStep() int64 {
	h.clock++
	return h.clock
}

// checkStreamID records that a reply shows an id for a name. It returns a description of the
// violation if the id belongs to another name or to another creation, and otherwise "".
//
// Unique ids are the only thing that connects two names. With them checked here, each name can have
// a history of its own.
func (h *history) checkStreamID(group wire.GroupID, id uint32, name string, creation bool) string {
	at := streamID{group, id}
	of, known := h.names[at]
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
	h.names[at] = of
	return ""
}

// add appends an operation to the history of its model.
func (h *history) add(model lin.Model, o lin.Operation) {
	if model == unrecorded {
		return
	}
	of := h.operations[model]
	if len(of) == cap(of) { // Operations are large, so double the capacity.
		of = slices.Grow(of, max(64, len(of)))
		// Write the new memory now. The garbage collector would read it first, and each fresh page
		// would then fault twice.
		clear(of[len(of):cap(of)])
	}
	h.operations[model] = append(of, o)
}

// check judges all histories, up to the first violation.
func (h *history) check() (virtual.Judgement, error) {
	all := h.checkActors()
	for _, model := range models {
		if len(h.operations[model]) == 0 || all.Violation != "" {
			continue
		}
		found, err := virtual.Judge(
			&lin.History{Model: model, Unit: lin.Steps, Operations: h.operations[model]})
		if err != nil {
			return all, err
		}
		all.Add(found)
	}
	return all, nil
}
