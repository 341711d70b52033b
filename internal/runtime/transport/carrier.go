package transport

import (
	"crypto/tls"
	"net"
	"sync"
)

// Package tls writes each record by itself, and waits while the socket is full. A link would need a
// system call for each header and each body, and could not let its caller write. So a link has TLS
// encrypt into memory, and then writes those records as it writes frames without TLS.

// keptRecordBytes bounds the memory that a link keeps between writes. It holds the largest slice of
// an outbox that cuts large frames into pieces.
const keptRecordBytes = 4 * sliceBytes

// carrier is the connection below the TLS of a link.
type carrier struct {
	net.Conn
	// first is 0 until a byte has arrived. Neither a verdict nor a record of TLS begins with 0.
	first byte

	// mu guards the fields below. The reader of a TLS connection can write records too.
	mu sync.Mutex
	// collects is set after the handshakes. Write then keeps its bytes in records.
	collects bool
	// records are the encrypted bytes that have not been written.
	records []byte
	// taken is how many of those bytes the link is writing.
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

// encrypter encrypts what a link writes. The zero value serves a connection without TLS.
type encrypter struct {
	// secure encrypts into below.
	secure *tls.Conn
	// below is the carrier of secure.
	below *carrier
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
	below, _ := secure.NetConn().(*carrier) // A link dials all its TLS on one.
	below.mu.Lock()
	defer below.mu.Unlock()
	below.collects = true
	return encrypter{secure, below}, below.Conn
}

// encrypt replaces the parts from an index on by their records. Those are valid until release.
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
