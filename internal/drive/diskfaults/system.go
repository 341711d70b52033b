package diskfaults

import (
	"context"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/inspect"
	"github.com/viewstamp/viewstamp/internal/broker/metadata"
	"github.com/viewstamp/viewstamp/internal/engine"
	"github.com/viewstamp/viewstamp/internal/storage"
	"github.com/viewstamp/viewstamp/internal/storage/superblock"
)

// System is the software that the three nodes run.
type System struct {
	// Name identifies it in reports.
	Name string

	// groups is the number of its groups. The last one is busy, and the others are quiet.
	groups int
	// replicated is set if all groups but the first have the policy replicated.
	replicated bool
	// level is the feature level of a new cluster.
	level uint8
	// check, unless it is nil, examines a directory before the boot changes it.
	check func(storage.Disk, superblock.Record) error
	// software makes the software of one boot.
	software func(*boot) software
}

// software is a broker or a node of the library.
type software interface {
	Start() error
	Tasks() []func(context.Context) error
	Receive(wire.ReplicaID, wire.Message)
	// setUp creates the groups of a new cluster. It runs in a task.
	setUp(ctx context.Context) error
	// writer returns the function with which one client stores texts in a group. It runs in a task.
	writer(ctx context.Context, group wire.GroupID) (func(text string) error, error)
	// read returns bytes that contain each text that the node's own replica holds. It runs in a task.
	read(ctx context.Context, group wire.GroupID) ([]byte, error)
	// stop ends the software, as a kill does.
	stop()
}

// Systems returns all systems that the sweep knows.
func Systems() []*System {
	const brokerGroups = 3 // The metadata, a quiet partition and a busy one.
	persisted := System{
		Name: "persisted", groups: brokerGroups, level: metadata.LevelMax(),
		check: inspect.CheckBoot, software: newBroker,
	}
	replicated := persisted
	replicated.Name, replicated.replicated = "replicated", true
	return []*System{
		&persisted, &replicated,
		{Name: "library", groups: 1, level: engine.AutomaticLevel, software: newLibraryInMemory},
		{Name: "durable", groups: 1, level: engine.AutomaticLevel, software: newLibraryOnDisk},
	}
}

func (s *System) busy() wire.GroupID { return wire.GroupID(s.groups - 1) }

// isPersisted reports whether a group syncs before it acknowledges.
func (s *System) isPersisted(group wire.GroupID) bool { return !s.replicated || group == 0 }
