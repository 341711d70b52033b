package roster

import (
	"encoding/binary"
	"errors"

	"github.com/viewstamp/viewstamp/internal/storage/advice"
)

// Directory identifies a data directory by a random ID and a generation. A directory that replaces
// another has a higher generation. The zero value means no directory.
type Directory struct {
	ID, Generation uint64
}

// Card is the part of the handshake in which a node identifies its data directory to a peer.
type Card struct {
	// Own is the sender's directory, and Known the one that it remembers for the receiver.
	Own, Known Directory
	// Boot distinguishes the sender's process from any other that runs on a copy of its directory.
	Boot uint64
	// Claims reports that the sender replaces a lost directory, and may still raise its generation.
	Claims bool
}

// CardBytes is the size of an encoded card: five little-endian numbers, and a flag.
const CardBytes = 41

// Encode returns the bytes of a card.
func (c Card) Encode() []byte {
	b := make([]byte, 0, CardBytes)
	for _, n := range []uint64{c.Own.ID, c.Own.Generation, c.Known.ID, c.Known.Generation, c.Boot} {
		b = binary.LittleEndian.AppendUint64(b, n)
	}
	if c.Claims {
		return append(b, 1)
	}
	return append(b, 0)
}

// Decode returns the card with the given bytes.
func Decode(b [CardBytes]byte) Card {
	number := func(i int) uint64 { return binary.LittleEndian.Uint64(b[8*i:]) }
	return Card{
		Own: Directory{number(0), number(1)}, Known: Directory{number(2), number(3)},
		Boot: number(4), Claims: b[40] == 1,
	}
}

// whoseDirectory is the remedy for both sides of a refusal. A node on a directory of an earlier
// cluster refuses healthy peers, so one refusal does not show which side is wrong.
const whoseDirectory = "find out which directory has the data before you empty any, because " +
	"blank nodes can outnumber the one that has it; stop the node whose directory is blank, " +
	"replaced or of an earlier cluster, and if it has lost its disk, format an empty directory as " +
	"a replacement (format --replace); " + advice.KeepDirectory

// The reasons why two nodes do not connect.
var (
	ErrPeerDirectory = errors.New("the peer runs on another data directory than the one that this " +
		"node knows for it; " + whoseDirectory)
	ErrOwnDirectory = errors.New("the peer knows another data directory for this replica; " +
		whoseDirectory)
	ErrPlaceTaken = errors.New("another process answers at this replica's address, and keeps its " +
		"place; stop the second process, which runs on a copy of the member's configuration or " +
		"directory")
	// ErrNotDialed asks for another handshake after the listener has dialed the member's address. It
	// is normal, unless it persists.
	ErrNotDialed = errors.New("a new or moved data directory is admitted only once it has answered " +
		"at its member's address; check that the peers reach this node there")
	// ErrOutdated asks for another handshake. It does not indicate a fault.
	ErrOutdated = errors.New("this node's generation has changed during the handshake")
)

// admittedBy decides whether a node admits the card's sender. known is the directory that this node
// has recorded for the sender. admittedBy returns the directory to record from now on, and false if
// the node refuses the sender.
func (c Card) admittedBy(known Directory) (Directory, bool) {
	own := c.Own
	switch {
	case known.ID == 0:
	case known.ID == own.ID: // The same directory. A crash may have undone a rise of its generation.
		own.Generation = max(own.Generation, known.Generation)
	case c.Claims: // A replacement gets a generation above that of the directory that it replaces.
		own.Generation = max(own.Generation, known.Generation+1)
	default:
		return own, own.Generation > known.Generation
	}
	return own, true
}
