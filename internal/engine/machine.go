package engine

import (
	"fmt"
	"io"
	"runtime/debug"
	"time"

	"github.com/viewstamp/viewstamp/impl/wire"
)

// Command has the fields of replicate.Command.
type Command = struct {
	Data  []byte
	Op    uint64
	Time  time.Time
	Index uint64
}

// Traits has the fields of replicate.Traits.
type Traits = struct{ IsolatedReads, OwnsResources bool }

// indexBits is the number of low bits in a command's index that number the commands within one op.
// The higher bits are the op. An op has at most runCommandsMax requests, each with at most
// sharedCommandsMax commands.
const indexBits = 16

// opOf returns the op of the command with an index.
func opOf(index uint64) wire.Op { return wire.Op(index >> indexBits) }

// Machine is one instance of the user's state machine, with its methods as functions; see [Adapt].
// Apply, Snapshot and Restore are always set. The other functions may be nil.
type Machine struct {
	// Value is the user's machine itself, which is passed to the functions of reads.
	Value    any
	Apply    func(Command) []byte
	Snapshot func(io.Writer) error
	Restore  func(io.Reader) error

	Freeze      func() func(io.Writer) error
	StateDigest func() []byte
	// Close is set unless Closing, which says when the node closes the machine, is [CloseNever].
	Close   func() error
	Closing Closing
	// Isolated reports that reads may run concurrently with the other calls, and that Sync may run
	// while a snapshot from Freeze is being written.
	Isolated bool
	// ApplyBatch, AppliedIndex and Sync are set together, for a replicate.Durable.
	ApplyBatch   func([]Command) ([][]byte, error)
	AppliedIndex func() (uint64, error)
	Sync         func() error

	// Incomplete is an error if the machine was meant to be a replicate.Durable, and lacks a method.
	// The node then refuses it. If it were treated as a machine in memory, it would get its commands
	// again at each start.
	Incomplete error
}

// Durable reports whether the machine keeps its state on disk.
func (m *Machine) Durable() bool { return m.AppliedIndex != nil }

// durable has the methods that replicate.Durable adds to replicate.Machine, except Close.
type durable[C any] interface {
	ApplyBatch([]C) ([][]byte, error)
	AppliedIndex() (uint64, error)
	Sync() error
}

// missingMethod returns an error if a machine has ApplyBatch and exactly one of AppliedIndex and
// Sync, because it was probably meant to be a replicate.Durable. Any one of the three methods alone
// may serve another purpose of the application, and is not an error.
func missingMethod[C any](m any) error {
	_, appliesBatch := m.(interface {
		ApplyBatch([]C) ([][]byte, error)
	})
	_, hasIndex := m.(interface{ AppliedIndex() (uint64, error) })
	_, hasSync := m.(interface{ Sync() error })
	if !appliesBatch || hasIndex == hasSync {
		return nil
	}
	missing := "Sync() error"
	if hasSync {
		missing = "AppliedIndex() (uint64, error)"
	}
	return fmt.Errorf("%T has ApplyBatch, but is no Durable: add the method %s", m, missing)
}

// snapshotter has the methods of replicate.Machine that do not name a type of that package.
type snapshotter interface {
	Snapshot(io.Writer) error
	Restore(io.Reader) error
}

// Adapt converts a replicate.Machine. C is replicate.Command, and T is replicate.Traits.
func Adapt[C ~Command, T ~Traits](m interface {
	Apply(C) []byte
	snapshotter
},
) *Machine {
	var traits Traits
	if declares, is := m.(interface{ Traits() T }); is {
		traits = Traits(declares.Traits())
	}
	adapted := &Machine{
		Value: m, Snapshot: m.Snapshot, Restore: m.Restore, Isolated: traits.IsolatedReads,
		Apply:      func(c Command) []byte { return m.Apply(C(c)) },
		Incomplete: missingMethod[C](m),
	}
	if freezer, is := m.(interface{ Freeze() func(io.Writer) error }); is {
		adapted.Freeze = freezer.Freeze
	}
	if digester, is := m.(interface{ StateDigest() []byte }); is {
		adapted.StateDigest = digester.StateDigest
	}
	if d, is := m.(durable[C]); is {
		adapted.AppliedIndex, adapted.Sync = d.AppliedIndex, d.Sync
		adapted.ApplyBatch = func(commands []Command) ([][]byte, error) {
			converted := make([]C, len(commands))
			for i, c := range commands {
				converted[i] = C(c)
			}
			return d.ApplyBatch(converted)
		}
	}
	adapted.Closing = closingOf(adapted, traits)
	if adapted.Closing != CloseNever {
		adapted.Close = m.(io.Closer).Close
	}
	return adapted
}

// methodError is an error or a panic of the user's state machine.
type methodError struct {
	method string
	op     wire.Op
	// err is nil after a panic, which has a value and a stack instead.
	err   error
	value any
	stack string
}

func (e *methodError) Error() string {
	if e.err == nil {
		return fmt.Sprintf("%s panicked at op %d: %v", e.method, e.op, e.value)
	}
	return fmt.Sprintf("%s failed at op %d: %v", e.method, e.op, e.err)
}

func (e *methodError) Unwrap() error { return e.err }

// guard calls a method of the user's state machine, and returns its error or panic as a
// [methodError].
func guard(method string, op wire.Op, call func() error) (err error) {
	defer func() {
		if value := recover(); value != nil {
			err = &methodError{method: method, op: op, value: value, stack: string(debug.Stack())}
		}
	}()
	if err := call(); err != nil {
		return &methodError{method: method, op: op, err: err}
	}
	return nil
}
