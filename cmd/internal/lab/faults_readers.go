//go:build linux

package main

import (
	"fmt"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"go.uber.org/multierr"
)

// deadAndFullReaders gives three voters of examples/kv two readers, which are members that never
// vote. One is killed, and another program fills the disk of the other. The voters must not notice.
func deadAndFullReaders(c *cluster) {
	voters := c.nodes
	c.boot()
	dead, full := c.newReader(), c.newReader()
	c.makeImage(full.directory+".image", imageBytes)
	c.needs("loop devices", c.mountImage(full.directory+".image", full))
	for _, n := range []*node{dead, full} {
		c.start(n)
		c.addReader(n)
	}
	c.startLoad(0)
	filler, err := os.Create(filepath.Join(full.directory, "filler"))
	c.must(err)

	c.endure(func() { c.kill(dead) }, func() {
		fillDisk(filler)
		if c.status(full).ready {
			c.burden(voters[0])
		}
		for _, n := range voters {
			if !c.status(n).ready {
				c.failf("%s is not ready beside a dead and a full reader", n.name)
			}
		}
		c.sleep(time.Second)
	})
	if c.result.ViewChanges > 0 {
		c.failf("the primary has changed %d times, expected never", c.result.ViewChanges)
	}
	if c.status(full).ready {
		c.failf("%s reports ready although its disk is full", full.name)
	}
	c.must(multierr.Combine(filler.Close(), os.Remove(filler.Name())))
	c.start(dead)
	c.finish()
}

// newReader returns a further node, which joins the cluster when it starts.
func (c *cluster) newReader() *node {
	n := c.newNode(len(c.nodes), fmt.Sprint("reader", len(c.nodes)))
	n.joins = true
	c.nodes = append(c.nodes, n)
	c.publishNames()
	return n
}

func (c *cluster) addReader(n *node) {
	url := fmt.Sprintf("http://%s/members?reader=%s=%s", c.nodes[0].at(adminPort), n.name,
		net.JoinHostPort(hostName(n.id), strconv.Itoa(meshPort)))
	request, err := http.NewRequestWithContext(c.ctx, http.MethodPut, url, http.NoBody)
	c.must(err)
	response, err := (&http.Client{Timeout: patience}).Do(request)
	c.must(err)
	c.must(response.Body.Close())
	if response.StatusCode != http.StatusOK {
		c.must(fmt.Errorf("%s is not added as a reader: %s", n.name, response.Status))
	}
}

// burden appends 1 MiB to a value that no client checks. The usual load is so small that a node's
// WAL would need no new file, and the node would not notice that its disk is full.
func (c *cluster) burden(n *node) {
	key := fmt.Sprint("burden", time.Now().UnixNano())
	if _, o := kvRequest(c.ctx, n.at(clientPort), key, strings.Repeat("x", 1<<20)); o != acknowledged {
		c.failf("%s has not acknowledged a large write in %s", n.name, kvTimeout)
	}
}
