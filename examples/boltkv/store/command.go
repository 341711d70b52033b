package store

import (
	"encoding/binary"
	"slices"

	bolt "go.etcd.io/bbolt"
)

// A command is its kind, the length of its key in two bytes, the key, and the value.
const (
	kindPut, kindAppend = 'p', 'a'
	headerBytes         = 3
)

// KeyBytesMax is the length of the longest key. A key must not be empty.
const KeyBytesMax = bolt.MaxKeySize

// Put returns the command that sets a value. Its result is empty.
func Put(key string, value []byte) []byte { return encode(kindPut, key, value) }

// Append returns the command that appends to a value. Its result is the new value.
func Append(key string, tail []byte) []byte { return encode(kindAppend, key, tail) }

func encode(kind byte, key string, value []byte) []byte {
	if len(key) > KeyBytesMax {
		return nil // Its length would not fit. An empty command changes nothing.
	}
	header := binary.BigEndian.AppendUint16([]byte{kind}, uint16(len(key)))
	return slices.Concat(header, []byte(key), value)
}

// decode reports false for a command that bbolt would refuse. Such a command is committed, so an
// error would stop every node, again after each restart.
func decode(command []byte) (kind byte, key, value []byte, valid bool) {
	if len(command) < headerBytes {
		return 0, nil, nil, false
	}
	kind, rest := command[0], command[headerBytes:]
	size := int(binary.BigEndian.Uint16(command[1:]))
	if kind != kindPut && kind != kindAppend || size == 0 || size > min(KeyBytesMax, len(rest)) {
		return 0, nil, nil, false
	}
	return kind, rest[:size], rest[size:], true
}
