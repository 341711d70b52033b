package linearizability

import (
	"fmt"
	"math"

	"github.com/zeebo/xxh3"

	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/linearizability/internal/schema"
)

// specification defines a model for the checker: its sequential behaviour, and the optional
// functions that make a check faster.
type specification struct {
	model Model
	// initial is the state of an object before the first operation.
	initial Value
	// step reports whether o is possible with its result when the object holds state, and returns
	// the next state. It modifies nothing. A pending operation is always possible.
	step func(state Value, o *Operation) (bool, Value)
	// note records in s the values that o could observe. The checker uses it to find the writes that
	// no other operation could notice, and which it may therefore drop.
	note func(s *observed, o *Operation)
	// machine, if set, defines the model as a plain state machine, in place of step and note.
	// It has an initial state of its own. A counter also sets initial, which long reads.
	machine *machine
	// explains reports whether a write of v can have produced one of the observed values in results,
	// or a part of one. A register's value comes from one write, so explains also deletes it from
	// results. A value of kv, such as "ab", can come from several appends, so it stays.
	explains func(results map[Value]bool, v Value) bool
	// opaque is set if only step can read the state, so that a result does not identify the
	// write that produced it. explains does not apply then.
	opaque bool
	// long, if set, is the model's method for histories that are too long for a search. It decides a
	// partition (the operations on one key) directly, or returns false if it does not apply. It is
	// tried for partitions of at least longFrom operations.
	long     func(operations []*Operation, bounds longBounds) (longResult, bool)
	longFrom int
	// admit, if set, checks those rules of the model that package schema cannot express. It returns
	// the fault of the first malformed operation, or nil.
	admit func(all []Operation) *fault
	// ties is the order of the tied operations of the history being checked, or nil if it has none.
	// Two operations of a client are tied if one returns at the timestamp at which the next is called.
	ties *clientOrder
	// withoutClients is set if the history does not tell its clients apart. It then has no ties.
	withoutClients bool
	// requiresPending is set if an order must have each pending operation, as in Porcupine.
	requiresPending bool
	// spansKeys is set if the machine has the states of several keys (client_order_check.go).
	spansKeys bool
	// ended reports whether the check has been cancelled or has reached its deadline. It is nil
	// outside a check.
	ended func() StopReason
}

func (s *specification) hasEnded() bool { return s.ended != nil && s.ended() != StopNone }

func (s *specification) searchable() bool { return s.step != nil || s.machine != nil }

// stepCost returns how many steps of a register take as long as one step of the model.
func (s *specification) stepCost() uint64 {
	if s.opaque && s.machine == nil {
		return shapedStepCost
	}
	return 1
}

// plain returns the model as a plain state machine. Its search has none of the pruning rules that
// depend on the meaning of a value (order.go).
func (s *specification) plain() *machine {
	if s.machine != nil {
		return s.machine
	}
	return &machine{
		initial: s.initial, twins: true,
		step:  func(state any, o *Operation) (bool, any) { return s.step(state.(Value), o) },
		hash:  func(state any) uint64 { return xxh3.HashString(state.(Value).Text) },
		bytes: func(state any) uint64 { return uint64(len(state.(Value).Text)) },
	}
}

// configured returns the specification with options.Initial applied. For a multi-register it also
// applies options.InitialUnknown and options.NilReadUnknown. It does not modify s.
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

// observed holds the values on which the results of some operations of one partition depend.
// specification.note adds an operation.
//
// sees(v) must be true if, in some order of the operations, the answer or the effect of one of them
// could change when an operation that writes v is removed. A false positive only costs speed and
// the minimality of a witness. A false negative makes the checker unsound, because reduce.go and
// shrink.go drop the writes that no operation sees.
type observed struct {
	values map[Value]bool
	// These flags make further values count as observed. With all, every value counts. With present,
	// every value except null counts. With parts, each part of a text in values counts, because an
	// append may have written that part.
	all, present, parts bool
}

func (s *observed) sees(v Value) bool {
	return s.all || s.present && v.Present || s.values[v] || s.parts && isPartOfAny(s.values, v)
}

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

// never is the end time of a pending (Open) operation, whose outcome is unknown.
const never = math.MaxInt64

// endOf is the moment after which the operation cannot take effect any more.
func endOf(o *Operation) int64 {
	if o.Open {
		return never
	}
	return o.Return
}

// writtenBy returns the value that the operation writes, and whether the operation can change its
// object at all. This is the value that callers pass to observed.sees.
func writtenBy(o *Operation) (v Value, mutates bool) {
	switch o.Kind { //nolint:exhaustive // the others only read
	case Write, Append, Add, Acquire, Release, Enqueue, Dequeue, Txn, Send, customKind:
		return o.Input.Value, true
	case Put:
		return o.Input.Value, !o.Input.Number.Present || !isRefused(o)
	case Create, Execute: // A refusal has no number.
		return o.Input.Value, !constrains(o) || o.Output.Number.Present
	case Delete: // A delete of KV has no input, and writes "".
		isConditional := o.Input.Value.Present || o.Input.Number.Present
		return Text(o.Input.Value.Text), !isConditional || !constrains(o) || o.Output.OK
	case CAS:
		return o.Input.To, o.Open || o.Output.OK
	case StoreOffset:
		return Text(o.Input.Number.String()), true
	case DeleteOffset:
		return Value{}, o.Open || o.Output.OK
	}
	return Value{}, false
}

func mutates(o *Operation) bool {
	_, can := writtenBy(o)
	return can
}

// constrains reports whether the operation has a result that rules out some state of the object. A
// completed read has one. A plain write or a pending operation has none.
func constrains(o *Operation) bool {
	switch {
	case o.Open || o.Output.Unknown:
		return false
	case o.Kind == Append:
		return o.Output.Number.Present // Only the model Partition returns an offset.
	case o.Kind == Delete:
		// The model Metadata says whether the name existed, and versioned-kv may have versions.
		return o.Input.Value.Present || o.Input.Number.Present || o.Output.Number.Present
	case o.Kind == Put:
		return o.Input.Number.Present || o.Output.Number.Present // In versioned-kv.
	}
	return o.Kind != Write && o.Kind != StoreOffset && o.Kind != Add && o.Kind != Enqueue
}
