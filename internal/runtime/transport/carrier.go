package transport

import (
	"crypto/tls"
	"net"
	"sync"
)

// Package tls writes each record separately, and blocks while the socket is full. A link, the
// connection on which a node sends to a peer, would then need a system call for each header and
// each body. It also could not write on its caller's goroutine, which must not block. So a link has
// TLS encrypt into memory, and then writes those records in the same way as it writes frames
// without TLS.

// keptRecordBytes bounds the memory that a link keeps between writes. It is enough for the largest
// single write of a link that cuts large frames into pieces (outbox.go).
const keptRecordBytes = 4 * sliceBytes

// carrier is the connection underneath a link's TLS. After the handshakes it collects the encrypted
// records in memory instead of writing them.
type carrier struct {
	net.Conn
	// first is the first byte that has arrived, or 0 before then. After a failed TLS handshake it
	// shows whether the peer has answered without TLS. Neither such an answer nor a TLS record begins
	// with 0.
	first byte

	// mu guards the fields below. The reader of a TLS connection can write records too.
	mu sync.Mutex
	// collects is set after the handshakes. Write then keeps its bytes in records.
	collects bool
	// records are the encrypted bytes that have not been written.
	records []byte
	// taken is how many bytes at the start of records encrypt has handed to the link.
	taken int
}

func (c *carrier) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	if c.first == 0 && n > 0 {
		c.first = p[0]
	}
	return n, err
}

func (c *carrier) Write(p []byte) (int, error) {
	c.mu.Lock()
	collects := c.collects
	if collects {
		c.records = append(c.records, p...)
	}
	c.mu.Unlock()
	if collects {
		return len(p), nil
	}
	return c.Conn.Write(p)
}

// NetConn returns the wrapped connection.
func (c *carrier) NetConn() net.Conn { return c.Conn }

// encrypter encrypts what a link writes. The zero value is for a connection without TLS.
type encrypter struct {
	// secure encrypts into below.
	secure *tls.Conn
	below  *carrier
}

// newEncrypter takes over the writes of a dialed connection whose handshakes have ended. It also
// returns the connection to which the link writes the results of encrypt.
func newEncrypter(conn net.Conn) (encrypter, net.Conn) {
	if keyed, is := conn.(keyedConn); is {
		conn = keyed.Conn
	}
	secure, is := conn.(*tls.Conn)
	if !is {
		return encrypter{}, conn
	}
	below, _ := secure.NetConn().(*carrier) // A link's TLS always runs over a carrier.
	below.mu.Lock()
	defer below.mu.Unlock()
	below.collects = true
	return encrypter{secure, below}, below.Conn
}

// encrypt replaces parts[from:] by their encrypted records. The records are valid until the next
// call of release.
func (e encrypter) encrypt(parts [][]byte, from int) [][]byte {
	if e.secure == nil {
		return parts
	}
	for _, part := range parts[from:] {
		if _, err := e.secure.Write(part); err != nil {
			_ = e.below.Close() // TLS has ended, so the link must dial again.
		}
	}
	e.below.mu.Lock()
	defer e.below.mu.Unlock()
	records := e.below.records[e.below.taken:]
	e.below.taken = len(e.below.records)
	clear(parts[from:])
	return append(parts[:from], records)
}

// release forgets the records that encrypt has returned.
func (e encrypter) release() {
	if e.secure == nil {
		return
	}
	c := e.below
	c.mu.Lock()
	defer c.mu.Unlock()
	rest := c.records[c.taken:]
	if cap(c.records) > keptRecordBytes {
		c.records = append([]byte(nil), rest...)
	} else {
		c.records = append(c.records[:0], rest...)
	}
	c.taken = 0
}
