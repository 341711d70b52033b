package logcheck

import "math"

// Kind says what an operation does.
type Kind uint8

const (
	// Append adds Value to the log. Offset is the answer.
	Append Kind = iota + 1
	// Poll reads at most Max records from Offset on. Records are the answer.
	Poll
)

// Operation is one request of one client, from call to return.
type Operation struct {
	Kind Kind
	// Open says that no answer came: the operation may take effect at any moment from
	// Call on, or never. Return, and Offset of an append, are then without meaning.
	Open bool
	// Max is the number of records that a poll asks for, at least 1.
	Max int
	// ID identifies the operation for the caller. No verdict depends on it.
	ID int
	// Client is the client that issued the request. A client has one request at a time. Its stale
	// polls must not see a shorter log than its earlier polls did.
	Client int
	// Stale lets a poll read any prefix of the log that includes the records which earlier polls have
	// shown to its client. A poll that is not stale reads the current log.
	Stale bool
	// Value is the record of an append.
	Value uint64
	// Offset is the offset that an append returned, or the first offset that a poll reads. Offsets
	// start at 0.
	Offset int64
	// Records are the values that a poll returned.
	Records []uint64
	// Call and Return bound the operation, both included.
	Call, Return int64
}

func (o *Operation) end() int64 {
	if o.Open {
		return math.MaxInt64
	}
	return o.Return
}
