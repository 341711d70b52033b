package detector

import (
	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// A relay hides a broken link so well that all nodes look healthy. An operator or an orchestrator
// would then restart the relay, which can leave the other nodes without a quorum.

// SoleRelay returns a peer whose stop would leave no voter with links to a view-change quorum, if a
// broken link of this node is the reason. It returns none while a voter is down, because that
// already forbids a restart.
func (d *Detector) SoleRelay(voters Nodes) (relay wire.ReplicaID, found bool) {
	now := d.Verdict()
	broken := voters & now.Bypassed &^ now.Links
	if broken == 0 || !voters.Has(d.self) || voters&^now.Up != 0 {
		return 0, false
	}
	quorum := vsr.QuorumsOf(voters.Count()).ViewChange
	for peer := range (voters & now.Links).All {
		if !d.someNodeLinks(quorum, voters&^Only(peer), now) {
			return peer, true
		}
	}
	return 0, false
}

// someNodeLinks reports whether one of the nodes has links to so many of them, itself included.
func (d *Detector) someNodeLinks(count int, nodes Nodes, now *Verdict) bool {
	for node := range nodes.All {
		if (d.neighboursOf(node, now) & nodes).Count() >= count {
			return true
		}
	}
	return false
}
