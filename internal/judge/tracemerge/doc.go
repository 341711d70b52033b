// Package tracemerge merges the traces of a cluster's nodes without a shared clock.
//
// Each node's file has its own events in order. An event that uses a message must also come after
// the event that sent the message. In spec/Core.tla a guard reads only the replica's own state, and
// sets of messages that never shrink. An event that is enabled therefore stays enabled, and the
// merge needs no search. It takes the next event of any node that the specification allows, again
// and again. If it allows none of them, then no order of the events is a behaviour of Core.
//
// The result is a causal order, which may differ from the order in real time. For example, a node's
// restart follows its last event at once, however long the node was down.
package tracemerge
