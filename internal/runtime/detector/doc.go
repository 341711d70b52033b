// Package detector is a node's failure detector. It decides which peers are up, which nodes may
// lead groups, and by which route a message reaches a peer (R27; spec/Failover.tla).
//
// Hearing a peer does not show that the peer is of use: it may receive nothing, or its disk may
// hang. So each node sends every other node a [wire.Heartbeat] that reports whom it hears, and
// whether its disk answers. From those reports the detector derives:
//
//	link      this node hears the peer, is connected to it, and the peer reports that it hears
//	          this node
//	route     the link, or else a third node that has links to both
//	up        the peer has had a route within the timeout
//	congested the node's links to a majority are slow or lose packets, unlike those of another node
//	unstable  the peer has lost its route or stalled twice within a short time, it keeps
//	          missing heartbeats, it is congested, its links keep being interrupted, well
//	          connected nodes cannot reach it, or its disk is much slower than the others
//
// The package is deterministic. It reads no clock, starts no goroutine and sends nothing.
package detector
