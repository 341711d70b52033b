package aged

import (
	"encoding/binary"
	"reflect"
	"slices"
	"sync"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/engine"
	"github.com/viewstamp/viewstamp/internal/runtime/clienttable"
	"github.com/viewstamp/viewstamp/internal/storage/checkpoint"
)

// A library node keeps its sessions in memory, and each new one counts from 1. No directory can
// therefore give a node high request numbers: only a process that has run for days has them. So a
// test writes old sessions into the client table, and puts the same ones into one node's pool.

// oldSessions is their number. An unknown outcome ends a session, so a busy machine needs spares.
const oldSessions = 16

// AddSessions gives a library's snapshot, whose client table must be empty, sessions whose last
// request is [Count]. Session i belongs to client i, and was opened by op i.
func AddSessions(s *checkpoint.Snapshot) {
	const headerBytes, capacityAt, rowsAt = 32, 8, 20 // Package clienttable documents the format.
	le := binary.LittleEndian
	table := slices.Clone(s.Clients[:headerBytes+le.Uint32(s.Clients[capacityAt:])])
	le.PutUint32(table[rowsAt:], oldSessions)
	for i := uint64(1); i <= oldSessions; i++ {
		table[headerBytes+i-1] = 1
		op := oldSessions + i
		table, _ = binary.Append(table, le, row{ // Its size is fixed.
			Client: [2]uint64{i}, Replies: 1, Session: i, Born: i, Watermark: Count, Newest: op,
			Reply: reply{Session: i, Number: Count, Op: op},
		})
	}
	sum := wire.ChecksumOf(table)
	s.Clients = le.AppendUint64(le.AppendUint64(table, sum.Lo), sum.Hi)
}

// row is the encoding of a [clienttable.Row] with one reply.
type row struct {
	Client                                                         [2]uint64
	Owner                                                          uint32
	Replies, Place                                                 uint16
	Registration, Session, Born, Watermark, BoundWatermark, Newest uint64
	Reply                                                          reply
}

// reply is the encoding of a [clienttable.Reply] with an empty body.
type reply struct {
	Session, Number uint64
	Checksum        [clienttable.ChecksumBytes]byte
	Op              uint64
	Size            uint32
}

// ResumeSessions makes a node submit its commands in the sessions of [AddSessions]. Only one boot
// of one node may do that, because another would repeat their request numbers.
func ResumeSessions(e *engine.Engine) {
	pool, unlock := lockPool(e)
	defer unlock()
	idle := field(pool, "idle")
	for i := uint64(1); i <= oldSessions; i++ {
		s, client := reflect.New(idle.Type().Elem().Elem()), reflect.ValueOf(wire.ClientID{Lo: i})
		field(s.Elem(), "client").Set(client)
		field(s.Elem(), "number").SetUint(i)
		field(s.Elem(), "last").SetUint(Count)
		field(pool, "byClient").SetMapIndex(client, s)
		idle.Set(reflect.Append(idle, s))
	}
}

// LastRequest returns the highest number of an executed request among a node's unused sessions.
func LastRequest(e *engine.Engine) (last uint64) {
	pool, unlock := lockPool(e)
	defer unlock()
	for _, s := range field(pool, "idle").Seq2() {
		last = max(last, field(s.Elem(), "last").Uint())
	}
	return last
}

// lockPool reaches the engine's sessions by reflection, so that a node needs no setting for tests.
func lockPool(e *engine.Engine) (pool reflect.Value, unlock func()) {
	pool = field(reflect.ValueOf(e).Elem(), "sessions")
	mu := field(pool, "mu").Addr().Interface().(*sync.Mutex)
	mu.Lock()
	return pool, mu.Unlock
}

// field returns an unexported field as a value that can be set.
func field(of reflect.Value, name string) reflect.Value {
	f := of.FieldByName(name)
	return reflect.NewAt(f.Type(), f.Addr().UnsafePointer()).Elem()
}
