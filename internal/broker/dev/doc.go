// Package dev runs a local cluster for "viewstamp dev", with one ordinary server
// process for each node. It creates their directories, configurations and addresses.
//
// It does not restart a node that exits, so that a user can kill one and watch the failover. It
// stops all nodes when it ends; where the kernel supports it, they also die if it is killed. It
// reuses a directory that it created, with the same addresses, and refuses any other.
package dev
