//go:build !linux

package socket

import (
	"net"
	"syscall"
	"time"
)

// RetransmitSooner leaves the socket's options as they are on this system.
func RetransmitSooner(syscall.RawConn) {}

// Packets counts nothing on this system.
func Packets(net.Conn) (delivered, lost int) { return 0, 0 }

// RoundTripBound measures nothing on this system.
func RoundTripBound(net.Conn) time.Duration { return 0 }

// HasUnread sees no bytes on this system.
func HasUnread(net.Conn) bool { return false }
