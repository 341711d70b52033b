package diskfaults

import (
	"context"
	"encoding/binary"
	"errors"
	"io"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/engine"
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/runtime/groups"
)

// A state file has several blocks, and a run takes several snapshots.
const blockBytes, snapshotSpacing = 512, 16 << 10

var errKilled = errors.New("the node was killed")

// libraryNode is a whole node of the library. Its machine appends each command to one text.
type libraryNode struct {
	*engine.Engine
}

// machineState is the state of that machine.
type machineState struct {
	// text is all commands in a row.
	text string
	// index is that of the last command.
	index uint64
}

// machineFiles stand for the files of a machine on disk. No fault of the sweep strikes them.
type machineFiles struct {
	// current survives a kill, and synced a loss of power.
	current, synced machineState
}

func (s *machineState) apply(c engine.Command) []byte {
	s.text, s.index = s.text+string(c.Data), c.Index
	return nil
}

func (s *machineState) snapshot(w io.Writer) error {
	_, err := w.Write(append(binary.LittleEndian.AppendUint64(nil, s.index), s.text...))
	return err
}

func (s *machineState) restore(r io.Reader) error {
	if err := binary.Read(r, binary.LittleEndian, &s.index); err != nil {
		return err
	}
	text, err := io.ReadAll(r)
	s.text = string(text)
	return err
}

func newLibraryInMemory(b *boot) software {
	return newLibrary(b, func() *engine.Machine {
		s := new(machineState)
		return &engine.Machine{Value: s, Apply: s.apply, Snapshot: s.snapshot, Restore: s.restore}
	})
}

func newLibraryOnDisk(b *boot) software {
	files := &b.node.files
	s := &files.current
	return newLibrary(b, func() *engine.Machine {
		return &engine.Machine{
			Value: s, Apply: s.apply, Snapshot: s.snapshot, Restore: s.restore,
			ApplyBatch: func(commands []engine.Command) ([][]byte, error) {
				for _, c := range commands {
					s.apply(c)
				}
				return make([][]byte, len(commands)), nil
			},
			AppliedIndex: func() (uint64, error) { return s.index, nil },
			Sync:         func() error { files.synced = *s; return nil },
			StateDigest:  func() []byte { return []byte("digest of " + s.text) },
		}
	})
}

func newLibrary(b *boot, machine func() *engine.Machine) software {
	return &libraryNode{Engine: engine.New(engine.Config{
		Config: groups.Config{
			Cluster: clusterName, Replica: wire.ReplicaID(b.node.id), Tick: tickTime, Log: discard,
			Founders: make([]members.Address, nodeCount),
		},
		Machine: func() (*engine.Machine, error) { return machine(), nil },
		Go:      b.tasks.Spawn, Host: b.hostConfig(groups.First), Close: func() error { return nil },
		BlockBytes: blockBytes, SnapshotSpacing: snapshotSpacing,
	}, b.storage, b.environment())}
}

func (n *libraryNode) Receive(from wire.ReplicaID, m wire.Message) { n.Runtime().Receive(from, m) }

func (n *libraryNode) stop() { n.Stop(errKilled) }

func (*libraryNode) setUp(context.Context) error { return nil }

func (n *libraryNode) writer(ctx context.Context, _ wire.GroupID) (func(string) error, error) {
	return func(text string) error {
		_, err := n.Submit(ctx, []byte(text))
		return err
	}, nil
}

func (n *libraryNode) read(ctx context.Context, _ wire.GroupID) (text []byte, err error) {
	err = n.Read(ctx, false, func(machine any) {
		if s, is := machine.(*machineState); is {
			text = []byte(s.text)
		}
	})
	return text, err
}
