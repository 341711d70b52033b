//go:build !race

package socket

import (
	"net"
	"os"
	"sync"
	"syscall"
	"unsafe"
)

type rawConn struct {
	net.Conn
	in, out direction
}

// direction is the state of a read or a write. A closure for each call would cost allocations.
type direction struct {
	name string
	trap uintptr
	wait func(try func(uintptr) bool) error
	try  func(uintptr) bool

	mu    sync.Mutex
	left  []byte
	errno syscall.Errno
}

// Wrap returns a connection that behaves like conn.
func Wrap(conn net.Conn) net.Conn {
	tcp, ok := conn.(*net.TCPConn)
	if !ok {
		return conn
	}
	raw, _ := tcp.SyscallConn() // It fails only for a zero TCPConn.
	c := &rawConn{
		Conn: conn, in: direction{name: "read", trap: syscall.SYS_READ, wait: raw.Read},
		out: direction{name: "write", trap: syscall.SYS_WRITE, wait: raw.Write},
	}
	c.in.try, c.out.try = c.in.call, c.out.call
	return c
}

// NetConn returns the wrapped connection.
func (c *rawConn) NetConn() net.Conn { return c.Conn }

func (c *rawConn) Read(p []byte) (int, error)  { return c.in.move(p, c.Conn.Read) }
func (c *rawConn) Write(p []byte) (int, error) { return c.out.move(p, c.Conn.Write) }

// move leaves it to package net to report the end of the stream, a deadline or a closed connection.
func (d *direction) move(p []byte, standard func([]byte) (int, error)) (int, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.left, d.errno = p, 0
	err := d.wait(d.try)
	n := len(p) - len(d.left)
	d.left = nil
	if d.errno != 0 && d.errno != syscall.EAGAIN {
		return n, &net.OpError{Op: d.name, Net: "tcp", Err: os.NewSyscallError(d.name, d.errno)}
	}
	if n > 0 && err == nil {
		return n, nil
	}
	more, err := standard(p[n:])
	return n + more, err
}

// call returns false if it must wait for the socket.
func (d *direction) call(socket uintptr) bool {
	for len(d.left) > 0 {
		n, _, errno := syscall.RawSyscall(d.trap, socket, uintptr(unsafe.Pointer(&d.left[0])),
			uintptr(len(d.left)))
		d.errno = errno
		if errno != 0 {
			return errno != syscall.EAGAIN
		}
		d.left = d.left[n:]
		if d.trap == syscall.SYS_READ {
			break
		}
	}
	return true
}
