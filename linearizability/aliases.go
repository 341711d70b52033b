package linearizability

import "github.com/viewstamp/viewstamp/linearizability/history"

// The types of a history are defined in package history, which recorders import without the
// checker.
type (
	// History is what the clients of one system observed.
	History = history.History
	// Operation is one request of one client, from call to return.
	Operation = history.Operation
	// Input holds an operation's arguments.
	Input = history.Input
	// Output holds an operation's result.
	Output = history.Output
	// Value is what an object holds.
	Value = history.Value
	// Number is a count, an offset or an id.
	Number = history.Number
	// Model names a sequential specification.
	Model = history.Model
	// Kind names what an operation does.
	Kind = history.Kind
	// Unit is the unit of a history's times.
	Unit = history.Unit
	// Level is the consistency level of a poll.
	Level = history.Level
)

// The models. Package history describes each.
const (
	Register      = history.Register
	KV            = history.KV
	Partition     = history.Partition
	Offsets       = history.Offsets
	Metadata      = history.Metadata
	Sessions      = history.Sessions
	Set           = history.Set
	Mutex         = history.Mutex
	Queue         = history.Queue
	Counter       = history.Counter
	MultiRegister = history.MultiRegister
	Kafka         = history.Kafka
)

// The kinds of operation. Package history describes each.
const (
	Read         = history.Read
	Write        = history.Write
	CAS          = history.CAS
	Get          = history.Get
	Put          = history.Put
	Append       = history.Append
	Poll         = history.Poll
	StoreOffset  = history.StoreOffset
	GetOffset    = history.GetOffset
	DeleteOffset = history.DeleteOffset
	Create       = history.Create
	Delete       = history.Delete
	Lookup       = history.Lookup
	NameOf       = history.NameOf
	Execute      = history.Execute
	Count        = history.Count
	Add          = history.Add
	Members      = history.Members
	Acquire      = history.Acquire
	Release      = history.Release
	Enqueue      = history.Enqueue
	Dequeue      = history.Dequeue
	Txn          = history.Txn
	Send         = history.Send
)

// The units of time. Package history describes each.
const (
	Nanoseconds = history.Nanoseconds
	Steps       = history.Steps
)

// The consistency levels of a poll. Package history describes each.
const (
	LevelLinearizable = history.LevelLinearizable
	LevelSerializable = history.LevelSerializable
)

// Int returns the number n.
func Int(n int64) Number { return history.Int(n) }

// Text returns the value that holds the string.
func Text(text string) Value { return history.Text(text) }
