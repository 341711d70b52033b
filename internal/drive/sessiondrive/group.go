package sessiondrive

import (
	"bytes"
	"fmt"
	"iter"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/drive"
	model "github.com/viewstamp/viewstamp/internal/models/sessions"
	"github.com/viewstamp/viewstamp/internal/runtime/clienttable"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// Table is what the model is compared with: [clienttable.Table], or one with a defect.
type Table interface {
	Op() wire.Op
	Capacity() int
	Rows() iter.Seq2[int, clienttable.Row]
	Execute(op wire.Op, m clienttable.Message) clienttable.Result
	Complete(op wire.Op, body []byte) clienttable.Answer
	Answer(m clienttable.Message) clienttable.Answer
	AppendSnapshot(dst []byte) []byte
}

// Maker makes tables.
type Maker struct {
	New     func(c clienttable.Config) Table
	Restore func(c clienttable.Config, snapshot []byte) (Table, error)
}

// Production makes the tables that run.
func Production() Maker {
	return Maker{
		New: func(c clienttable.Config) Table { return clienttable.New(c) },
		Restore: func(c clienttable.Config, snapshot []byte) (Table, error) {
			return clienttable.Restore(c, snapshot)
		},
	}
}

// Counts says how much was compared. A comparison that counted nothing showed nothing.
type Counts struct {
	// Steps are those of the walks, Executed the requests that the tables executed, Restored
	// the tables that came out of a snapshot.
	Steps, Executed, Restored int
	// Answers and Rows are those that were compared, Snapshots the pairs of equal ones.
	Answers, Rows, Snapshots int
}

// Group has the tables of the model's replicas.
type Group struct {
	Counts
	// RoundTrip sends each table through its snapshot after every op that it executes.
	RoundTrip bool

	config     clienttable.Config
	maker      Maker
	observer   model.Observer
	tables     []Table
	checkpoint []byte
	snapshots  [][]byte // of the tables, scratch
}

// NewGroup returns the tables of a model's initial state.
func NewGroup(c model.Config, maker Maker) *Group {
	g := &Group{config: configOf(c), maker: maker, observer: model.NewObserver(c)}
	for range c.N {
		g.tables = append(g.tables, maker.New(g.config))
	}
	g.checkpoint = g.tables[0].AppendSnapshot(nil)
	g.snapshots = make([][]byte, c.N)
	return g
}

// Follow takes the steps of a path, of the model with g's configuration, from its initial state
// on. The error is a [*drive.Mismatch] where the tables differ from the model.
func (g *Group) Follow(path Path) error {
	if err := g.compare(&path[0].State); err != nil {
		return fmt.Errorf("initial state: %w", err)
	}
	return drive.Follow(path, &g.Steps, func(a model.Action, _, after *model.State) error {
		if err := g.act(a, after); err != nil {
			return err
		}
		return g.compare(after)
	})
}

// act does what an action does to the tables. s is the model's state after it.
func (g *Group) act(a model.Action, s *model.State) error {
	r := int(a.Replica)
	switch a.Kind {
	case model.Execute:
		return g.execute(r, s)
	case model.CheckpointTable:
		g.checkpoint = g.tables[0].AppendSnapshot(nil)
		made, m := g.restore(0, g.checkpoint)
		if m != nil {
			return m
		}
		return g.compareRows(0, made, s.CheckpointOp, &s.CheckpointTable)
	case model.RestartReplica:
		return g.install(0, g.checkpoint)
	case model.InstallTable:
		return g.install(r, g.checkpoint)
	case model.CommitMessage, model.ProposeCapacity, model.Register, model.TakeSession,
		model.LearnTaken, model.IntruderRegister, model.SendRequest, model.ForeignRequest,
		model.TakeAnswer, model.LearnOver, model.Logout:
	}
	return nil
}

// execute lets replica r execute its next op.
func (g *Group) execute(r int, s *model.State) error {
	t, op := g.tables[r], s.CommitMin[r]
	message := g.observer.Committed(s, op)
	m := messageOf(message, g.config.Shape)
	done := t.Execute(wire.Op(op), m)
	executed := done.Outcome == clienttable.Execute
	if executed {
		g.Executed++
		done.Answer = t.Complete(wire.Op(op), bodyOf(message.Payload, op))
	}
	if want := g.observer.Executed(s, op); executed != want {
		return differ(r, fmt.Sprintf("%v at op %d executes", message, op), want, executed)
	}
	endings := lists.Map(done.Ended, endOf)
	if want := fmt.Sprint(g.observer.Endings(s, op)); fmt.Sprint(sorted(endings)) != want {
		return differ(r, fmt.Sprintf("sessions that op %d ended", op), want,
			fmt.Sprint(sorted(endings)))
	}
	if m.Kind != clienttable.Resize { // Who asked hears what who asks again hears.
		got, err := answerOf(done.Answer, message)
		if want := g.observer.Answer(s, r, message); err != nil || got != want {
			return differ(r, fmt.Sprintf("answer of executing %v", message), want,
				describe(got, err))
		}
	}
	if !g.RoundTrip {
		return nil
	}
	return g.install(r, t.AppendSnapshot(nil))
}

// install gives replica r the table of a snapshot.
func (g *Group) install(r int, snapshot []byte) error {
	made, m := g.restore(r, snapshot)
	g.tables[r] = made
	return m
}

func (g *Group) restore(r int, snapshot []byte) (Table, error) {
	made, err := g.maker.Restore(g.config, snapshot)
	if err != nil {
		return g.tables[r], differ(r, "snapshot", "one that can be restored", err.Error())
	}
	g.Restored++
	if again := made.AppendSnapshot(nil); !bytes.Equal(again, snapshot) {
		return made, differ(r, "snapshot of the restored table",
			fmt.Sprintf("%x", snapshot), fmt.Sprintf("%x", again))
	}
	return made, nil
}
