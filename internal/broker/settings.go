package broker

import (
	"cmp"
	"context"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/metadata"
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/runtime/replica"
	"github.com/viewstamp/viewstamp/internal/runtime/statemachine"
)

// Replicas that execute one log with different settings end in different states. The only setting
// that execution reads is the capacity of the client table. The cluster therefore agrees on one
// capacity, in the op that gives the cluster its identity (R33). A node's own value counts only
// until then. This file applies that capacity, and tells clients the identity. Other settings, such
// as that for retention, only decide what a primary proposes.

// mayFound reports whether all nodes can execute the op that gives the cluster its identity. Call
// it in the metadata's event loop.
func (b *Broker) mayFound() bool { return b.meta.machine.Levels().Enabled >= members.FoundingLevel }

// warnOfSettings tells the operator once if the cluster's setting overrides this node's.
func (b *Broker) warnOfSettings() {
	if agreed := b.Members().SessionsMax; agreed != 0 && agreed != b.sessionsMax {
		b.config.Log.Warn("clients.sessions_max is only the initial value, and this node uses the "+
			"cluster's", "configured", b.sessionsMax, "cluster", agreed)
	}
}

// withClusterID puts the cluster's identity into a reply, so that a client can tell the nodes of
// two clusters apart (R31). A cluster that has no identity yet uses an ID derived from its name.
func (b *Broker) withClusterID(reply []byte) []byte {
	wire.NameCluster(reply, b.clusterID())
	return reply
}

// awaitIdentity waits until this node knows the cluster's identity, if the feature level allows
// one. It reports false if the context ends first.
//
// Two clusters that are restored from one backup have the same name. If both used the ID derived
// from that name, even briefly, a client could confuse them. A client that saw a cluster's ID
// change from the derived one to its own would also take it for two clusters (R35).
func (s *Session) awaitIdentity(ctx context.Context) bool {
	b := s.broker
	for b.FeatureLevel() >= members.FoundingLevel && !b.executedMembers().Founded() {
		if s.pause(ctx); ctx.Err() != nil {
			return false
		}
	}
	return true
}

// clusterID returns the cluster's identity, which a restore changes.
func (b *Broker) clusterID() wire.ClusterID {
	if list := b.executedMembers(); list.Founded() { // The stored list lags if the disk is full.
		return wire.ClusterIDOf(list.ID)
	}
	return b.cluster
}

func (b *Broker) hostConfig(id wire.GroupID) replica.Config {
	config := b.config.Host(id)
	config.Sessions = cmp.Or(config.Sessions, replica.DefaultSessions())
	if id == metadata.MetadataGroup {
		b.sessionsMax = config.Sessions.Capacity
	}
	config.Sessions.Capacity = cmp.Or(b.Members().SessionsMax, config.Sessions.Capacity)
	return config
}

// registerBody returns the body of a Register op. If sparing is set, a full client table does not
// evict the members of consumer groups to admit the new session.
func (b *Broker) registerBody(sparing bool) []byte {
	if capacity := b.Members().SessionsMax; capacity > 0 {
		return statemachine.SizedRegister(sparing, capacity)
	}
	if sparing {
		return []byte(statemachine.SparingRegister)
	}
	return nil
}
