// Package statuscmd implements "viewstamp status": one table of all nodes of a cluster, and one
// verdict with the next step.
//
// It reads /status of each node's admin address, so it needs no login and no quorum.
package statuscmd
