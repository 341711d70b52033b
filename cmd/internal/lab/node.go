//go:build linux

package main

import (
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"syscall"
)

// node is one replica on one machine, with its data directory.
type node struct {
	id int
	// name is that of the node's files. A replacement has the same id and another name.
	name      string
	machine   *machine
	directory string
	// program is the server, with any words that precede it.
	program []string
	// alias is a further host name, and namespaces has the clone flags of the process. Pods have both.
	alias      string
	namespaces uintptr
	// stderr takes the node's log. It is the file logName unless a scenario sets another.
	stderr *os.File
	// joins is set if the node of examples/kv is not among the cluster's first nodes.
	joins bool
	// trace is the file for the steps of the present data directory.
	trace string

	process *os.Process
	// ended is closed when the process has exited.
	ended chan struct{}
}

func (c *cluster) newNode(id int, name string) *node {
	n := &node{
		id: id, name: name, machine: c.addMachine(), directory: filepath.Join(c.Scratch, name),
		program: []string{c.Programs.Server},
	}
	c.must(os.Mkdir(n.directory, 0o750))
	c.newTrace(n)
	var err error
	n.stderr, err = os.OpenFile(c.logName(n), os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o644)
	c.must(err)
	return n
}

func (c *cluster) logName(n *node) string { return filepath.Join(c.Logs, n.name+".log") }

// logged reports whether the log of one of the nodes matches a pattern.
func (c *cluster) logged(pattern string, nodes ...*node) bool {
	return slices.ContainsFunc(nodes, func(n *node) bool {
		text, err := os.ReadFile(c.logName(n))
		c.must(err)
		return regexp.MustCompile(pattern).Match(text)
	})
}

func (c *cluster) start(nodes ...*node) {
	for _, n := range nodes {
		c.logf("start %s, with skip_sync=%t", n.name, c.skipsSync)
		words := n.machine.command(slices.Concat(n.program, c.workload.arguments(c, n))...)
		command := exec.Command(words[0], words[1:]...)
		command.Stderr = n.stderr
		command.SysProcAttr = &syscall.SysProcAttr{Cloneflags: n.namespaces}
		command.Env = append([]string{"PATH=" + os.Getenv("PATH")}, c.Programs.Environment...)
		// A release would refuse the key, and ignores the variable.
		command.Env = append(command.Env, fmt.Sprint("VIEWSTAMP_STORAGE_SKIP_SYNC=", c.skipsSync))
		c.must(command.Start())
		if !slices.Contains(c.started, n) {
			c.started = append(c.started, n)
		}
		ended := make(chan struct{})
		n.process, n.ended = command.Process, ended
		go func() {
			_ = command.Wait() // The node's log has the reason.
			close(ended)
		}()
	}
}

func (n *node) running() bool {
	select {
	case <-n.ended:
		return false
	default:
		return n.process != nil
	}
}

func (c *cluster) signal(s syscall.Signal, nodes ...*node) {
	for _, n := range nodes {
		if n.running() {
			c.logf("send %s the signal %q", n.name, s)
			_ = n.process.Signal(s) // It may have just ended.
		}
	}
}

// end sends the nodes a signal, and waits until they have exited.
func (c *cluster) end(s syscall.Signal, nodes ...*node) {
	c.signal(s, nodes...)
	for _, n := range nodes {
		if n.process != nil {
			<-n.ended
		}
	}
}

func (c *cluster) kill(nodes ...*node) { c.end(syscall.SIGKILL, nodes...) }

// stop shuts nodes down cleanly.
func (c *cluster) stop(nodes ...*node) {
	c.signal(syscall.SIGTERM, nodes...)
	for _, n := range nodes {
		c.await(n.name+" has stopped", func() bool { return !n.running() })
	}
}

// restart stops a node cleanly, and waits until it is back.
func (c *cluster) restart(n *node) {
	c.stop(n)
	c.start(n)
	c.awaitReady(n)
}

// at returns the address of one of the node's ports, on its current machine.
func (n *node) at(port int) string {
	return net.JoinHostPort(n.machine.address, strconv.Itoa(port))
}
