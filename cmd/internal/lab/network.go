//go:build linux

package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
)

// machine is a network namespace with one address on the bridge.
type machine struct {
	// name is that of the namespace, and of the bridge's end of the machine's cable.
	name, address string
}

// hostName is the name under which a node is known, whichever machine has it.
func hostName(id int) string { return fmt.Sprintf("node%d.test", id) }

// buildNetwork creates the bridge, on which the lab's clients have the last address.
func (c *cluster) buildNetwork() {
	c.needsPrograms("ip", "nft", "nsenter")
	c.needs("the right to mount", syscall.Mount("proc", "/proc", "proc", 0, ""))
	c.needs("the right to mount", syscall.Mount("tmpfs", "/run", "tmpfs", 0, "")) // For ip netns.
	c.publishNames()
	c.needs("/etc/hosts", syscall.Mount(c.hostsFile(), "/etc/hosts", "", syscall.MS_BIND, ""))
	c.needs("network bridges", c.try("ip", "link", "add", "bridge0", "up", "type", "bridge"))
	c.run("ip", "address", "add", "10.77.0.254/24", "dev", "bridge0")
	c.run("ip", "link", "set", "lo", "up")
	c.needs("nftables", c.try("nft", addFilter))
}

// addFilter creates the chain whose rules drop arriving packets.
const addFilter = "add table ip lab; add chain ip lab in { type filter hook input priority 0; }"

func (c *cluster) hostsFile() string { return filepath.Join(c.Scratch, "hosts") }

// publishNames maps the name of each node to its current machine.
func (c *cluster) publishNames() {
	var text strings.Builder
	for _, n := range c.nodes {
		fmt.Fprintln(&text, n.machine.address, hostName(n.id), n.alias)
	}
	c.must(os.WriteFile(c.hostsFile(), []byte(text.String()), 0o644))
}

func (c *cluster) addMachine() *machine {
	number := len(c.machines) + 1
	m := &machine{name: fmt.Sprint("machine", number), address: fmt.Sprint("10.77.0.", number)}
	c.machines = append(c.machines, m)
	c.needs("network namespaces", c.try("ip", "netns", "add", m.name))
	c.needs("veth devices", c.try("ip", "link", "add", m.name, "up", "master", "bridge0", "type",
		"veth", "peer", "name", "eth0", "netns", m.name))
	c.run(m.command("ip", "address", "add", m.address+"/24", "dev", "eth0")...)
	c.run(m.command("ip", "link", "set", "eth0", "up")...)
	c.run(m.command("ip", "link", "set", "lo", "up")...)
	c.needs("nftables", c.try(m.command("nft", addFilter)...))
	return m
}

// command returns the words that run a command on the machine. `ip netns exec` would also give it
// mounts of its own, and a node would then not trust its page cache after a crash.
func (m *machine) command(words ...string) []string {
	return append([]string{"nsenter", "--net=/run/netns/" + m.name}, words...)
}

// unplug makes a machine vanish: it sends nothing more, not even a reset.
func (c *cluster) unplug(m *machine) { c.run("ip", "link", "set", m.name, "down") }

func (c *cluster) plug(m *machine) { c.run("ip", "link", "set", m.name, "up") }

// drop discards the packets that arrive at a node from other nodes, if they match an expression of
// nftables. Clients still reach every node.
func (c *cluster) drop(at *node, match string, from ...*node) {
	var addresses []string
	for _, n := range from {
		if n != at {
			addresses = append(addresses, n.machine.address)
		}
	}
	if len(addresses) > 0 {
		c.run(at.machine.command("nft", fmt.Sprintf("add rule ip lab in ip saddr { %s } %s drop",
			strings.Join(addresses, ", "), match))...)
	}
}

// keepLinks cuts every link between two nodes for which keeps is false, in both directions.
func (c *cluster) keepLinks(keeps func(a, b *node) bool) {
	for _, a := range c.nodes {
		var cut []*node
		for _, b := range c.nodes {
			if !keeps(a, b) && !keeps(b, a) {
				cut = append(cut, b)
			}
		}
		c.drop(a, "", cut...)
	}
}

// heal ends all dropping of packets.
func (c *cluster) heal() {
	c.run("nft", "flush chain ip lab in")
	for _, n := range c.nodes {
		c.run(n.machine.command("nft", "flush chain ip lab in")...)
	}
}
