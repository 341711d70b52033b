package linearizability

import (
	"fmt"
	"math"

	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/linearizability/internal/schema"
)

// specification is what the checker knows about a model.
type specification struct {
	model Model
	// initial is what an object holds before the first operation.
	initial Value
	// step reports whether o is possible with its result when the object holds state, and returns
	// the next state. It modifies nothing. A pending operation is always possible.
	step func(state Value, o *Operation) (bool, Value)
	// observers returns an empty set of operations that can be asked whether any of them could
	// notice a write.
	observers func() observers
	// machine replaces initial, step and observers.
	machine *machine
	// explains reports whether a write of v contributes to one of some results. It removes those for
	// which that write is enough.
	explains func(results map[Value]bool, v Value) bool
	// opaque is set if only step can read the state, so that a result does not identify the
	// write that produced it. explains does not apply then.
	opaque bool
	// long, if set, decides a partition of at least longFrom operations without a search, or
	// reports that its method does not apply.
	long     func(operations []*Operation, bounds longBounds) (longResult, bool)
	longFrom int
	// admit, if set, checks what the table of fields cannot express.
	admit func(all []Operation) *fault
	// ties is the order of the tied operations of the history being checked, or nil if it has none.
	ties *clientOrder
	// withoutClients is set if the history does not tell its clients apart. It then has no ties.
	withoutClients bool
	// requiresPending is set if an order must have each pending operation, as in Porcupine.
	requiresPending bool
	// ended says whether the time of the check is up. It is nil outside a check.
	ended func() StopReason
}

func (s *specification) hasEnded() bool { return s.ended != nil && s.ended() != StopNone }

func (s *specification) searchable() bool { return s.step != nil || s.machine != nil }

// configured returns the specification with the options' initial value and reading of nil.
func (s *specification) configured(options CheckOptions) (*specification, error) {
	changed := *s
	switch initial := options.Initial; {
	case s.model == MultiRegister:
		changed.machine = newMultiRegister(options)
	case !initial.Present:
		return s, nil
	case s.model == Register || s.model == KV:
		changed.initial = initial
	case s.model == Counter:
		n, ok := parsedValue(initial).Int()
		if !ok {
			return nil, fmt.Errorf("initial value %s: a counter needs a whole number", brief(initial))
		}
		changed.machine, changed.initial = newCounter(n), initial
	default:
		return nil, fmt.Errorf("initial value %s: model %s always starts empty; only register, kv, "+
			"counter and multi-register take an initial value", brief(initial), s.model)
	}
	return &changed, nil
}

func (s *specification) admitAll(operations []Operation) *fault {
	if s.admit == nil {
		return nil
	}
	return s.admit(operations)
}

// observers is a set of the operations of one partition.
//
// sees(v) must be true if, in some order of the operations, the answer or the
// effect of one of them could change when an operation that writes v is removed.
// True by excess costs speed and minimality; false by mistake costs soundness.
// The rule of dropping operations (reduce.go, shrink.go) rests on it.
type observers interface {
	add(o *Operation)
	sees(v Value) bool
}

// observed is the observers of every model: it holds what their results depend on.
type observed struct {
	// note records what one operation could notice.
	note   func(s *observed, o *Operation)
	values map[Value]bool
	// all is set if any value could be noticed, present if any but null could, and parts if a
	// value could be noticed as a part of one in values.
	all, present, parts bool
}

// observing returns the observers of a specification.
func observing(note func(s *observed, o *Operation)) func() observers {
	return func() observers { return &observed{note: note, values: map[Value]bool{}} }
}

func (s *observed) add(o *Operation) { s.note(s, o) }

func (s *observed) sees(v Value) bool {
	return s.all || s.present && v.Present || s.values[v] || s.parts && isPartOfAny(s.values, v)
}

// specifications has the specification of each model.
var specifications = func() map[Model]*specification {
	all := make(map[Model]*specification)
	for _, s := range []*specification{
		&registerSpecification, &kvSpecification, &partitionSpecification, &offsetsSpecification,
		&metadataSpecification, &sessionsSpecification, &setSpecification, &mutexSpecification,
		&queueSpecification, &counterSpecification, &multiRegisterSpecification, &kafkaSpecification,
		&uniqueSpecification, &versionedSpecification,
	} {
		all[s.model] = s
	}
	return all
}()

// AllModels lists the models that this package checks.
func AllModels() []Model {
	return lists.Map(schema.Models, func(m schema.Model) Model { return Model(m.Name) })
}

// never is the end of an operation that stays open.
const never = math.MaxInt64

// endOf is the moment after which the operation cannot take effect any more.
func endOf(o *Operation) int64 {
	if o.Open {
		return never
	}
	return o.Return
}

// writtenBy returns the value that the operation brings, if it can change its
// object at all: what the contract of observers.sees is about.
func writtenBy(o *Operation) (v Value, mutates bool) {
	switch o.Kind { //nolint:exhaustive // the others only read
	case Write, Put, Append, Create, Execute, Add, Acquire, Release, Enqueue, Dequeue, Txn, Send,
		customKind:
		return o.Input.Value, true
	case Delete: // A delete of KV has no input, and writes "".
		return Text(o.Input.Value.Text), true
	case CAS:
		return o.Input.To, o.Open || o.Output.OK
	case StoreOffset:
		return Text(o.Input.Number.String()), true
	case DeleteOffset:
		return Value{}, o.Open || o.Output.OK
	}
	return Value{}, false
}

// constrains says whether the answer of the operation rules out any state.
func constrains(o *Operation) bool {
	switch {
	case o.Open || o.Output.Unknown:
		return false
	case o.Kind == Append:
		return o.Output.Number.Present // Of a partition.
	case o.Kind == Delete:
		return o.Input.Value.Present // Of a name.
	case o.Kind == Put:
		return o.Input.Number.Present || o.Output.Number.Present // With a version.
	}
	return o.Kind != Write && o.Kind != StoreOffset && o.Kind != Add && o.Kind != Enqueue
}
