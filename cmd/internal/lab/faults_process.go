//go:build linux

package main

import (
	"bytes"
	"fmt"
	"io"
	"net"
	"os"
	"slices"
	"sync"
	"syscall"
	"time"
)

// killed leaves the minority down. It notes the failover time, which the verdict takes for zero if
// it is below stallGap.
func killed(c *cluster) {
	c.serve()
	from := time.Now()
	c.endure(func() { c.kill(c.minority()...) }, nil)
	failover := longestGap(c.load.successes(), from, from.Add(resumeMax))
	c.notef("failover in %.2f s", failover.Seconds())
	c.start(c.minority()...)
	c.finish()
}

// crashLoop kills the minority whenever it has run for two seconds.
func crashLoop(c *cluster) {
	c.serveThrough(func() {}, func() {
		c.kill(c.minority()...)
		c.sleep(time.Second)
		c.start(c.minority()...)
		c.sleep(2 * time.Second)
	})
}

// rebootLoop lets the machines of the minority vanish without a reset, for 4 s in every 10 s.
func rebootLoop(c *cluster) {
	c.serveThrough(func() {}, func() {
		for _, n := range c.minority() {
			c.unplug(n.machine)
		}
		c.kill(c.minority()...)
		c.sleep(4 * time.Second)
		for _, n := range c.minority() {
			c.plug(n.machine)
		}
		c.start(c.minority()...)
		c.sleep(6 * time.Second)
	})
}

// pausing stops the minority again and again, each time too briefly for a timeout.
func pausing(c *cluster) {
	c.endurePauses(600*time.Millisecond, 1500*time.Millisecond)
	c.expectUnready("it keeps pausing")
	c.finish()
}

// rarePauses gives the failure detector less evidence.
func rarePauses(c *cluster) {
	c.endurePauses(520*time.Millisecond, 6*time.Second)
	c.finish()
}

func (c *cluster) endurePauses(stopped, running time.Duration) {
	c.serve()
	c.endure(func() {}, func() {
		c.signal(syscall.SIGSTOP, c.minority()...)
		c.sleep(stopped)
		c.signal(syscall.SIGCONT, c.minority()...)
		c.sleep(running)
	})
}

// gatedWriter blocks while its mutex is held.
type gatedWriter struct {
	gate *sync.RWMutex
	out  io.Writer
}

// Write implements io.Writer.
func (w gatedWriter) Write(p []byte) (int, error) {
	w.gate.RLock()
	defer w.gate.RUnlock()
	return w.out.Write(p)
}

// pipeLogs sends the logs of the minority through pipes, and returns their reading ends.
func (c *cluster) pipeLogs(gate *sync.RWMutex) (readers []*os.File) {
	for _, n := range c.minority() {
		reader, writer, err := os.Pipe()
		c.must(err)
		log := gatedWriter{gate, n.stderr}
		go func() { _, _ = io.Copy(log, reader) }() // It ends with the pipe.
		n.stderr, readers = writer, append(readers, reader)
	}
	return readers
}

// endureLogFault restarts a healthy node during the fault, so that all others have events to log.
func (c *cluster) endureLogFault(inject func()) {
	c.endure(func() {
		inject()
		c.restart(c.last())
	}, nil)
	for _, n := range c.minority() {
		if !c.status(n).ready {
			c.failf("%s is not ready without a reader of its log", n.name)
		}
	}
}

func blockedLog(c *cluster) {
	var gate sync.RWMutex
	c.pipeLogs(&gate)
	c.serve()
	c.endureLogFault(func() {
		gate.Lock()
		for _, n := range c.minority() {
			// This is more than the pipe and its reader hold, so the write waits for the gate.
			go func() { _, _ = n.stderr.Write(append(bytes.Repeat([]byte(" "), 256<<10), '\n')) }()
		}
	})
	gate.Unlock()
	c.finish()
}

func closedLog(c *cluster) {
	readers := c.pipeLogs(new(sync.RWMutex))
	c.serve()
	c.endureLogFault(func() {
		for _, reader := range readers {
			c.must(reader.Close())
		}
	})
	c.finish()
}

// descriptors keeps more idle connections open at every node than it may have open files.
func descriptors(c *cluster) {
	const limit = 1024
	c.needsPrograms("prlimit")
	for _, n := range c.nodes {
		n.program = slices.Insert(n.program, 0, "prlimit", fmt.Sprint("--nofile=", limit))
	}
	c.serve()
	c.endure(func() {}, func() {
		var idle []net.Conn
		for _, n := range c.nodes {
			for range limit + 50 {
				conn, err := net.DialTimeout("tcp", n.at(clientPort), 2*time.Second)
				if err != nil {
					c.failf("connect to %s: %v", n.name, err)
					break
				}
				idle = append(idle, conn)
			}
		}
		c.sleep(8 * time.Second)
		for _, conn := range idle {
			_ = conn.Close() // Nothing was written.
		}
	})
	c.finish()
}

// directoryWarning matches the log line with which a node refuses the data directory of a peer.
const directoryWarning = `(WARN|ERROR) .*data directory is refused`

// oldDirectory replaces the minority. The old machines then return, with their old directories.
func oldDirectory(c *cluster) {
	c.serve()
	old := slices.Clone(c.minority())
	for _, n := range old {
		c.unplug(n.machine)
		c.kill(n)
		c.expectRefusal(n)
		replacement := c.newNode(n.id, n.name+"-new")
		c.nodes[n.id] = replacement
		c.publishNames()
		c.workload.format(c, replacement, true)
		c.start(replacement)
		c.awaitReady(c.nodes...)
	}
	c.awaitWrites()
	c.endure(func() {
		for _, n := range old {
			c.plug(n.machine)
		}
		c.start(old...)
	}, nil)
	for _, n := range old {
		if c.status(n).ready {
			c.failf("%s serves from its old directory", n.name)
		}
	}
	if !c.logged(directoryWarning, c.majority()...) {
		c.failf("no healthy node has warned of an old directory")
	}
	c.finish()
}
