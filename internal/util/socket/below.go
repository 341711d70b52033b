package socket

import (
	"net"
	"syscall"
)

// Below returns the TCP socket of a connection, or nil if it has none. It looks through each
// wrapper that has a method NetConn, as a connection with TLS does.
func Below(conn net.Conn) syscall.RawConn {
	switch conn := conn.(type) {
	case interface{ NetConn() net.Conn }:
		return Below(conn.NetConn())
	case *net.TCPConn:
		raw, _ := conn.SyscallConn() // It fails only for a zero TCPConn.
		return raw
	}
	return nil
}
