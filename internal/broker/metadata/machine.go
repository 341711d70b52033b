package metadata

import (
	"fmt"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/credentials"
	"github.com/viewstamp/viewstamp/internal/runtime/statemachine"
)

// MetadataGroup is the group that replicates the metadata. No partition ever has this id.
const MetadataGroup wire.GroupID = 0

// Machine is the metadata of a cluster. It is not safe for concurrent use. Its results share no
// memory with it, except those of [Machine.Execute] and [Machine.MayBeMembers].
type Machine struct {
	statemachine.Plain
	limits  Limits
	streams named[*stream]
	users   named[*user]
	// tokens has the tokens of all users, by digest.
	tokens map[credentials.Digest]*token
	// nextGroup is the group id for the next new partition. homes locates the partition of each
	// existing group.
	nextGroup wire.GroupID
	homes     map[wire.GroupID]home

	// joined has the clients that may be members of consumer groups. For any other client,
	// SessionEnded need not search the groups. The set is not part of the replicated state.
	joined map[wire.ClientID]struct{}

	// levels are the cluster's feature levels. iggy is set if the cluster imitates Apache Iggy.
	// handovers has the partitions that are passing between two members of a consumer group.
	levels    Levels
	iggy      bool
	handovers map[Cursor]Handover

	observers

	// results caches the results without a payload that Execute has returned. requests holds reused
	// values to decode into. Neither is part of the state.
	results  map[protocol.Status][]byte
	requests struct {
		create protocol.CreateStream
		stream protocol.StreamRef
	}
}

// observers follow a machine's changes. They are not part of the replicated state, so Restore keeps
// them.
type observers struct {
	// feed tracks the changes for TakeChanges.
	feed feed
	// These are the callbacks from SetFigures, OnRevise and OnNewOptions.
	figures    Figures
	revised    func(group wire.GroupID, removed bool)
	newOptions func(group wire.GroupID)
}

// New returns the metadata of a new cluster, which has only the root user. It panics if the limits
// do not pass Validate.
func New(limits Limits) *Machine {
	if err := limits.Validate(); err != nil {
		panic(fmt.Sprintf("new metadata: %v", err))
	}
	m := &Machine{
		limits: limits, streams: newNamed[*stream](firstID), users: newNamed[*user](RootID),
		tokens: map[credentials.Digest]*token{}, nextGroup: MetadataGroup + 1,
		homes: map[wire.GroupID]home{}, joined: map[wire.ClientID]struct{}{},
		observers: observers{feed: newFeed()},
		results:   make(map[protocol.Status][]byte), handovers: map[Cursor]Handover{},
		levels: Levels{Enabled: 1, Proposed: 1},
	}
	m.users.add(newRoot())
	return m
}

// Limits returns the limits in effect.
func (m *Machine) Limits() Limits { return m.limits }

// Login holds what is needed to check a login by name and password.
type Login struct {
	// ID is the user's id. It means nothing if Hash is empty.
	ID uint32
	// Hash is the stored hash for [credentials.VerifyPassword], which is slow and should run where it
	// blocks no other request. If the user does not exist, Hash is empty and matches no password.
	Hash string
	// Active says whether the user may log in, if the password is right.
	Active bool
}

// Login looks a user up by name. An unknown user is not an error, so that the caller handles it
// like a wrong password and takes equally long.
func (m *Machine) Login(name string) Login {
	u, found := m.users.byName(name)
	if !found {
		return Login{}
	}
	return Login{ID: u.id, Hash: u.hash, Active: u.status == protocol.UserActive}
}

// TokenLogin returns the user who owns the token with this digest. now is the time of the caller's
// clock, in microseconds.
//
// Refusals: [protocol.StatusInvalidToken] if no user has that token, [protocol.StatusTokenExpired],
// [protocol.StatusUserInactive].
func (m *Machine) TokenLogin(digest credentials.Digest, now uint64) (uint32, protocol.Status) {
	t, found := m.tokens[digest]
	switch {
	case !found:
		return 0, protocol.StatusInvalidToken
	case t.expired(now):
		return 0, protocol.StatusTokenExpired
	case t.user.status != protocol.UserActive:
		return 0, protocol.StatusUserInactive
	}
	return t.user.id, protocol.StatusOK
}
