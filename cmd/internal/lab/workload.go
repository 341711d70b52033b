//go:build linux

package main

import (
	"context"
	"time"
)

// The ports of every node. They are those of the Kubernetes manifest.
const meshPort, clientPort, adminPort = 7100, 7101, 7102

// workload is a replicated system and its clients. Its nodes find each other by [hostName], at
// meshPort.
type workload interface {
	// build compiles the programs into a folder. If server is not empty, it is the program to test.
	build(ctx context.Context, folder, server string) (programs, error)
	// format prepares the empty data directory of a node. With replaces, it declares a lost one.
	format(c *cluster, n *node, replaces bool)
	// arguments returns those with which the server runs a node.
	arguments(c *cluster, n *node) []string
	// status asks a node. It is the zero value if the node does not answer.
	status(c *cluster, n *node) status
	// startLoad starts clients that write to each of about that many groups without an end.
	startLoad(c *cluster, groups int) load
}

var workloads = map[string]workload{
	"broker": broker{}, "kv": kv{"kv"}, "boltkv": kv{"boltkv"}, "kubernetes": podBroker{},
	"members": changingBroker{}, "operations": changingBroker{withRelease: true},
	"defaults": changingBroker{withRelease: true}, "tls": changingBroker{},
}

// programs are the paths of a workload's builds.
type programs struct {
	Server string
	// ClockAhead is the server with the build tag clockahead. It is empty if there is none.
	ClockAhead string
	// Release is the server of the last release. It is empty if there is none.
	Release string
	// Environment has the variables that the server needs, as NAME=VALUE.
	Environment []string
}

// status is what a node says of itself.
type status struct {
	ready bool
	// leads counts the groups of which the node is the primary, and views sums the views of all.
	leads, views int
}

// load is the running clients of a workload.
type load interface {
	// successes returns the time of each acknowledged write so far, by group.
	successes() map[string][]time.Time
	// verify stops the clients, and compares what the system holds with what they were told. It
	// returns the number of acknowledged writes that it looked for. With syncedOnly it ignores groups
	// that acknowledge a write before it is synced.
	verify(syncedOnly bool) (writes int, problems []string)
}
