package groupdrive

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/metadata"
	"github.com/viewstamp/viewstamp/internal/drive"
	model "github.com/viewstamp/viewstamp/internal/models/consumergroups"
	"github.com/viewstamp/viewstamp/internal/runtime/clienttable"
	"github.com/viewstamp/viewstamp/internal/runtime/statemachine"
	"github.com/viewstamp/viewstamp/model/explore"
)

// Path is a path of the model: an initial state and then a step at a time.
type Path = []explore.Step[model.State, model.Action]

// Counts say how much was compared.
type Counts struct {
	Steps, Executed, Members, Restored, Checksums int
}

// Maker wraps the metadata as the table shall see it.
type Maker func(*metadata.Machine) statemachine.Machine

// Production is the metadata as it is.
func Production(m *metadata.Machine) statemachine.Machine { return m }

// replica is one machine: the metadata, and the table before it.
type replica struct {
	metadata *metadata.Machine
	sessions *statemachine.Sessions
}

// Group is the machines of a group of replicas.
type Group struct {
	// Counts is what it has compared so far.
	Counts Counts

	config   model.Config
	maker    Maker
	who      protocol.GroupRef
	replicas []replica
	// snapshot is replica 0's checkpoint; nil if there is none.
	snapshot []byte
}

// NewGroup returns machines that have executed nothing, but for a stream with a topic of the
// model's partitions and one consumer group.
func NewGroup(c model.Config, maker Maker) *Group {
	g := &Group{config: c, maker: maker, who: protocol.GroupRef{
		Stream: protocol.ID(1), Topic: protocol.ID(1), Group: protocol.ID(1),
	}}
	for range c.N {
		g.replicas = append(g.replicas, g.boot())
	}
	return g
}

func (g *Group) boot() replica {
	m := metadata.New(metadata.DefaultLimits())
	for _, x := range []struct {
		operation wire.Operation
		body      protocol.Body
	}{
		{protocol.OperationCreateStream, &protocol.CreateStream{Name: "stream"}},
		{protocol.OperationCreateTopic, &protocol.CreateTopic{
			Stream: g.who.Stream, Name: "topic", Partitions: uint32(g.config.Partitions),
		}},
		{protocol.OperationCreateGroup, &protocol.CreateGroup{
			Stream: g.who.Stream, Topic: g.who.Topic, Name: "group",
		}},
	} {
		m.Execute(&wire.Prepare{
			Header: wire.PrepareHeader{Operation: x.operation}, Body: protocol.MustAppend(nil, x.body),
		})
	}
	if g.config.Sticky {
		const holder, nodes = 0, 1
		level := byte(6)
		if g.config.Absences {
			level = 7
		}
		m.Execute(&wire.Prepare{
			Header: wire.PrepareHeader{Operation: metadata.OperationLevel},
			Body:   []byte{level, holder, nodes},
		})
	}
	return replica{m, statemachine.NewSessions(g.maker(m), clienttable.Config{
		Shape: clienttable.Numbered, Capacity: g.config.Capacity, Ring: 1, ReplyBytes: 64,
	})}
}

// Follow takes the steps of a path and compares after each.
//
// Errors: a [*drive.Mismatch]; a snapshot that cannot be restored.
func (g *Group) Follow(p Path) error { return drive.Follow(p, &g.Counts.Steps, g.act) }

func (g *Group) act(a model.Action, before, after *model.State) error {
	switch a.Kind {
	case model.CommitMessage, model.Poll, model.CommitOffset: // No state machine sees them.
	case model.Execute:
		r := &g.replicas[a.Replica]
		r.sessions.Execute(g.prepare(r, before, before.CommitMin[a.Replica]+1))
		g.Counts.Executed++
	case model.CheckpointGroup:
		g.snapshot = g.replicas[0].sessions.AppendSnapshot(nil)
	case model.RestartReplica:
		g.Counts.Restored++
		g.replicas[0] = g.boot()
		if g.snapshot == nil {
			break
		}
		if err := g.replicas[0].sessions.Restore(g.snapshot); err != nil {
			return err
		}
	}
	return g.compare(after)
}

func clientOf(c uint8) wire.ClientID { return wire.ClientID{Lo: uint64(c)} }

// handoverOf converts the handover of a partition of the model, whose number is that of its group.
func handoverOf(partition uint8, h model.Handover) metadata.Handover {
	return metadata.Handover{
		Cursor: metadata.Cursor{Partition: wire.GroupID(partition), ConsumerGroup: 1},
		From:   clientOf(h.Client), Generation: uint64(h.Generation),
	}
}

// prepare is an op of the model as a machine gets it. A request has the next number of its
// client, a Register as many as there were.
func (g *Group) prepare(r *replica, s *model.State, op uint8) *wire.Prepare {
	x := s.Log[op-1]
	p := &wire.Prepare{Header: wire.PrepareHeader{
		Op: wire.Op(op), Client: clientOf(x.Client), Session: wire.SessionNumber(x.Number),
	}}
	h := &p.Header
	switch x.Kind {
	case model.RegisterKind:
		h.Operation = wire.OperationRegister
		for _, earlier := range s.Log[:op] {
			if earlier.Kind == model.RegisterKind && earlier.Client == x.Client {
				h.Request++
			}
		}
	case model.JoinKind, model.LeaveKind:
		h.Operation = protocol.OperationJoinGroup
		if x.Kind == model.LeaveKind {
			h.Operation = protocol.OperationLeaveGroup
		} else if g.config.Handovers {
			h.Operation = metadata.OperationJoinWithHandover
		}
		h.Request = 1
		for _, row := range r.sessions.Table().Rows() {
			if row.Client == h.Client {
				h.Request = row.Watermark + 1
			}
		}
		p.Body = protocol.MustAppend(nil, &g.who)
		h.RequestChecksum = wire.ChecksumOf(p.Body)
	case model.LogoutKind:
		h.Operation = wire.OperationLogout
	case model.ReleaseKind, model.ExpireKind:
		h.Operation, h.Client = metadata.OperationEndHandovers, wire.ClientID{}
		p.Body = metadata.HandoversBody(map[metadata.Cursor]metadata.Handover{
			{}: handoverOf(x.Number%10, model.Handover{Client: x.Client, Generation: x.Number / 10}),
		})
	case model.AbsenceKind:
		h.Operation, h.Client = metadata.OperationAbsences, wire.ClientID{}
		p.Body, _ = binary.Append(nil, binary.LittleEndian, // Its size is fixed.
			metadata.Absence{Client: clientOf(x.Client), Milliseconds: uint32(x.Number)})
	case model.ChangeKind:
		panic("members: the driver cannot change the number of partitions")
	}
	return p
}

// compare looks for a difference between the machines and a state.
func (g *Group) compare(s *model.State) error {
	for i := range g.replicas {
		r, at := &g.replicas[i], fmt.Sprintf("replica %d, ", i)
		for c := range uint8(g.config.Clients) {
			client := fmt.Sprint(at, "client ", c+1)
			session, _, _ := r.sessions.Table().SessionOf(clientOf(c + 1))
			if want := s.Table[i][c].Session; session != wire.SessionNumber(want) {
				return drive.Differ(client+", session", want, session)
			}
			if err := g.compareShare(r, c+1, &s.Group[i], client); err != nil {
				return err
			}
		}
		for p, held := range s.Group[i].Held {
			want := handoverOf(uint8(p+1), held)
			if got := r.metadata.Handovers()[want.Cursor]; got.From != want.From ||
				got.Generation != want.Generation {
				return drive.Differ(fmt.Sprint(at, "handover of partition ", p+1), want, got)
			}
		}
		for q := range i {
			if s.CommitMin[q] != s.CommitMin[i] {
				continue
			}
			g.Counts.Checksums++
			if sum := r.sessions.Checksum(); g.replicas[q].sessions.Checksum() != sum {
				return drive.Differ(at+"checksum", fmt.Sprint("that of replica ", q), sum)
			}
		}
	}
	return nil
}

// compareShare compares what a client may read. who names that client in a mismatch.
func (g *Group) compareShare(r *replica, client uint8, want *model.Group, who string) error {
	got, status := r.metadata.Sync(metadata.RootID, clientOf(client), g.who)
	members := want.Members[:want.Count]
	if !slices.ContainsFunc(members, func(m model.Member) bool { return m.Client == client }) {
		return drive.Unequal(who+", status", protocol.StatusMemberNotFound, status)
	}
	g.Counts.Members++
	var share []uint32
	for p := range int(want.Partitions) {
		if want.Owner(g.config, p) == client {
			share = append(share, uint32(p))
		}
	}
	return cmp.Or(
		drive.Unequal(who+", status", protocol.StatusOK, status),
		drive.Unequal(who+", generation", want.Generation, got.Generation),
		drive.Unequal(who+", partitions", share, got.Partitions),
	)
}
