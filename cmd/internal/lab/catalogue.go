//go:build linux

package main

import (
	"fmt"
	"io"
	"strings"
)

// minorityNote explains the word that most descriptions use.
const minorityNote = `The minority is one node of three, or two of five.
It includes the first primary of the metadata.
Names with kv- or boltkv- run the same fault on the library.`

// catalogue says what happens in each scenario.
var catalogue = []struct{ title, description string }{
	{"deaf-primary", "the minority's mesh port is closed"},
	{"deaf-backup", "the mesh port of a minority that leads no group is closed"},
	{"mute", "the minority receives from its peers, but cannot send"},
	{"cut-off", "the minority reaches clients, but no peer; the verdict also covers its " +
		"return"},
	{"flapping-link", "one link fails for one second of three"},
	{"flapping-node", "all links of the minority fail for one second of three"},
	{"rotating-cut", "the minority hears only one healthy node, which changes every 6 s"},
	{"brief-cuts", "every 6 s, the next healthy node does not hear the minority for 0.75 s"},
	{"loose-cable", "the minority is unplugged for 0.4 s every 1.4 s"},
	{"star", "only the links of the last node work"},
	{"chain", "only the links between neighbours work"},
	{"short-chain", "one node is cut off, and the other four form a chain whose ends no " +
		"relay joins"},
	{"tail", "the minority hangs on the majority as a chain; the majority must be " +
		"ready"},
	{"new-address", "the minority vanishes without a reset, and returns under its names at " +
		"new addresses; it must rejoin within 30 s"},
	{"slow-link", "each node sends 100 Mbit/s, and a further client sends messages of 15 " +
		"MB"},
	{"congested-in", "the minority receives only 200 kbit/s from its peers"},
	{"congested-out", "the minority sends only 200 kbit/s to its peers"},
	{"congested-card", "the minority sends only 400 kbit/s, to peers and clients together"},
	{"closed-to-clients", "the minority's client port drops all packets"},
	{"resets", "3 % of the packets to the minority's mesh port reset their connection"},
	{"lossy-links", "the links between the minority and its peers lose 15 % of the packets"},
	{"lossy-card", "the minority loses 30 % of the arriving packets, also those of clients"},
	{"dying-card", "the minority loses 50 % of the arriving packets, also those of clients"},
	{"failing-card", "the minority loses 75 % of the arriving packets, also those of clients"},
	{"dying-sender", "65 % of the packets that the minority sends are lost"},
	{"dying-replies", "65 % of the packets that the minority sends to clients are lost"},
	{"lossy-clients", "the minority loses 30 % of the packets that clients send"},
	{"dying-clients", "the minority loses 60 % of the packets that clients send"},
	{"dying-link", "the minority loses half of the packets from one healthy node"},
	{"policed-link", "the minority gets only 30 packets a second from one healthy node"},
	{"small-mtu", "the minority drops packets of over 1,400 bytes; messages have 2 kB"},
	{"small-mtu-clients", "the minority drops clients' packets of over 1,400 bytes; messages have " +
		"2 kB"},
	{"dead-path", "half of the minority's connections lose all packets, chosen by port"},
	{"loss-10", "all links between nodes lose 10 % of the packets; stalls are only " +
		"measured, but no view may change"},
	{"loss-20", "all links between nodes lose 20 % of the packets; stalls are only " +
		"measured"},
	{"frozen-disk", "no write of the minority completes; it must not report ready"},
	{"stalling-disk", "the minority's disks hang for 0.8 s every 5 s; it must not report " +
		"ready"},
	{"slow-disk", "the minority's disks hang for 0.6 s again and again; it must not " +
		"report ready"},
	{"full-disk", "another program fills the minority's disks; it must not report ready"},
	{"no-room", "a returning node has no room for what it has missed, with the default WAL; no " +
		"send may take over 5 s, and a purge must free that node"},
	{"pausing", "the minority is stopped for 0.6 s every 2 s; it must not report ready"},
	{"rare-pauses", "the minority is stopped for 0.52 s every 6.5 s"},
	{"killed", "the minority gets SIGKILL, and stays down; the summary has the " +
		"failover time"},
	{"crash-loop", "the minority is killed after every two seconds, and starts a second " +
		"later"},
	{"reboot-loop", "the minority vanishes without a reset for 4 s of every 10 s, and " +
		"starts again"},
	{"frozen-and-deaf", "one node's disk hangs, and a second node's mesh port is closed"},
	{"frozen-relay", "one node's disk hangs, and a second node has a link only to the first"},
	{"stalls-and-pauses", "every 8 s, one node's disk hangs for 2 s, and then a second node is " +
		"stopped for 1 s"},
	{"blocked-log", "the reader of the minority's log stalls, and another node restarts"},
	{"closed-log", "the reader of the minority's log exits, and another node restarts"},
	{"descriptors", "every node gets more idle connections than its limit of 1,024 open " +
		"files"},
	{"clock-ahead", "the minority runs a build whose clock is 30 days ahead; a node must " +
		"warn, and no message may expire early or late"},
	{"old-directory", "the minority is replaced, and the old machines return; they must be " +
		"refused with a warning"},
	{"no-quorum", "the negative control: all links are cut, and the verdict must notice"},
	{"blank-volume", "one node of the smallest quorum gets a plain format, and returns with " +
		"the nodes that lack the writes; no persisted message may be lost"},
	{"lost-wal", "one node of the smallest quorum gets zeros in its newest WAL file, and " +
		"returns with the nodes that lack the writes; no persisted message may " +
		"be lost"},
	{"write-back", "the write-back of a segment fails on a single node, and the kernel " +
		"forgets the error"},
	{"power-minority", "the minority loses power once for each 8 s of -hold, on ext4 over a " +
		"disk with a volatile cache"},
	{"power-all", "all nodes skip syncs, and lose power once for each 8 s of -hold; only the " +
		"persisted topic is checked"},
	{"power-large", "as power-all, and every tenth send has 250 kB"},
	{"power-member", "all nodes lose power, and a message that a group's member is working " +
		"on; that member must get the next message with the same offset"},
	{"power-replace", "a disk is replaced, and a minority of other nodes loses power before " +
		"that node is back; all nodes must become ready, and keep the persisted " +
		"topic"},
	{"readers", "of two members without a vote, one is killed and one has a full disk; the voters " +
		"must stay ready, and keep their primary"},
	{"new", "all nodes have the default settings, and lose power once for each 8 s of -hold; a " +
		"new topic without options must keep every message and offset"},
	{"old", "as defaults-new, with a topic that the last release has created"},
	{"iggy", "as defaults-new, with a topic that Apache Iggy's Python SDK has created"},
	{"remove-relay", "the node to be removed is the only link between others; the change " +
		"must wait until the network is repaired"},
	{"replace-relay", "the node to be replaced is the only link between others; the change " +
		"must wait until the network is repaired"},
	{"remove-beside-full", "a node is removed while the disk of a remaining voter is full; the " +
		"command must name that voter"},
	{"full-learner", "the disk of a new node is full; the command must name that node"},
	{"operations", "a cluster goes through an upgrade, a join, a replacement, a backup, a " +
		"restore and a rebuild"},
	{"move", "clients move to TLS one by one, and the certificate is renewed, by the manual's " +
		"commands; no write may wait over 5 s"},
	{"kubernetes", "the pods of the example's StatefulSet are installed, scaled and " +
		"killed, and one loses its volume"},
}

// description returns what happens in the trial, or "" if the catalogue lacks it.
func (t trial) description() string {
	title := strings.TrimPrefix(t.title, t.workload+"-")
	if t.workload == "operations" { // The rest of such a title is a seed.
		title = t.workload
	}
	for _, entry := range catalogue {
		if entry.title == title {
			return entry.description
		}
	}
	return ""
}

// describe prints one line for each trial, with its name and what happens in it.
func describe(out io.Writer, trials []trial) {
	for _, t := range trials {
		fmt.Fprintf(out, "%-24s %s\n", t.name(), t.description())
	}
	fmt.Fprintf(out, "\n%s\n", minorityNote)
}
