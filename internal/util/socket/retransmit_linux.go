package socket

import (
	"net"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// retransmitFloor is the shortest retransmission timeout. It exceeds the 40 ms by which a receiver
// may delay its acknowledgement.
const retransmitFloor = 50 * time.Millisecond

// RetransmitSooner shortens the stalls that lost packets cause on a TCP socket.
//
// The kernel waits 200 ms before it retransmits, and doubles that wait each time. Four losses in a
// row would thus stall a request for 3 s. With a lower floor and linear timeouts they take 0.2 s.
// The kernel still backs off after six attempts, or if many packets are in flight.
//
// A kernel or sandbox without these options still gives a working socket, so errors are ignored.
func RetransmitSooner(conn syscall.RawConn) {
	_ = conn.Control(func(descriptor uintptr) {
		socket := int(descriptor)
		_ = unix.SetsockoptInt(socket, unix.IPPROTO_TCP, unix.TCP_RTO_MIN_US,
			int(retransmitFloor.Microseconds()))
		_ = unix.SetsockoptInt(socket, unix.IPPROTO_TCP, unix.TCP_THIN_LINEAR_TIMEOUTS, 1)
		replaceBBR(socket)
	})
}

// replaceBBR selects a congestion control that allows linear timeouts. These apply only after the
// initial slow start, which BBR does not leave on a connection with little traffic.
func replaceBBR(socket int) {
	name, err := unix.GetsockoptString(socket, unix.IPPROTO_TCP, unix.TCP_CONGESTION)
	if err != nil || !strings.HasPrefix(name, "bbr") {
		return
	}
	if unix.SetsockoptString(socket, unix.IPPROTO_TCP, unix.TCP_CONGESTION, "cubic") != nil {
		// A process without privileges may usually choose only the system's default and Reno.
		_ = unix.SetsockoptString(socket, unix.IPPROTO_TCP, unix.TCP_CONGESTION, "reno")
	}
}

// Packets returns how many packets a TCP connection, with or without TLS, has delivered and lost.
// A packet is lost if it was retransmitted, and the receiver did not report a duplicate. Both
// counts are 0 if the kernel does not tell.
func Packets(conn net.Conn) (delivered, lost int) {
	info := infoOf(conn)
	return int(info.Delivered), int(info.Total_retrans) - int(info.Dsack_dups)
}

// RoundTripBound returns a time within which the other machine lately has acknowledged nearly all
// packets. It is the kernel's mean plus four deviations, or 0 if the kernel does not tell.
func RoundTripBound(conn net.Conn) time.Duration {
	info := infoOf(conn)
	return time.Duration(info.Rtt+4*info.Rttvar) * time.Microsecond
}

// HasUnread reports whether bytes wait in the receive buffer of a TCP connection.
func HasUnread(conn net.Conn) (has bool) {
	control(conn, func(socket int) {
		bytes, err := unix.IoctlGetInt(socket, unix.SIOCINQ)
		has = err == nil && bytes > 0
	})
	return has
}

// infoOf returns the kernel's state of a TCP connection, or zeros.
func infoOf(conn net.Conn) (info unix.TCPInfo) {
	control(conn, func(socket int) {
		if got, err := unix.GetsockoptTCPInfo(socket, unix.IPPROTO_TCP, unix.TCP_INFO); err == nil {
			info = *got
		}
	})
	return info
}

// control calls use with the TCP socket below a connection, if there is one and it is open.
func control(conn net.Conn, use func(socket int)) {
	if raw := Below(conn); raw != nil {
		_ = raw.Control(func(descriptor uintptr) { use(int(descriptor)) })
	}
}
