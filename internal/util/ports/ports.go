package ports

import (
	"fmt"
	"math/rand/v2"
	"net"
	"sync"
)

// A port is unbound from the moment that it is found free until its node listens, and again while
// the node is stopped. The ports therefore lie below those that systems assign on their own (from
// 32768 on Linux), and a process takes them only from blocks that it has reserved.
const (
	portFirst  = 10_240
	portBlocks = 704
	blockPorts = 32
	triesMax   = 1_000
)

// own is what this process has reserved. It listens on the first port of each of its blocks
// until it ends, so that no other process reserves the same block.
var own struct {
	sync.Mutex
	blocks []net.Listener
	next   int // A multiple of blockPorts if the last block is used up.
}

// Free returns n loopback addresses at which nobody listens. No other call returns one
// of them while this process runs, not even a call in another process.
func Free(n int) (addresses []string, err error) {
	own.Lock()
	defer own.Unlock()
	for tries := 0; len(addresses) < n; {
		reserve := own.next%blockPorts == 0
		if reserve {
			own.next = portFirst + blockPorts*rand.IntN(portBlocks)
		}
		address := fmt.Sprintf("127.0.0.1:%d", own.next)
		listener, err := net.Listen("tcp", address)
		switch {
		case err != nil:
			if tries++; tries == triesMax {
				return nil, fmt.Errorf("find a free port: %w", err)
			}
			if reserve {
				continue
			}
		case reserve:
			own.blocks = append(own.blocks, listener)
		case listener.Close() == nil:
			addresses = append(addresses, address)
		}
		own.next++
	}
	return addresses, nil
}
