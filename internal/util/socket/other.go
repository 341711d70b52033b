//go:build !linux || race

package socket

import "net"

// Wrap returns conn. The race detector needs package net to see that a write precedes a read.
func Wrap(conn net.Conn) net.Conn { return conn }
