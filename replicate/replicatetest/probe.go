package replicatetest

import (
	"bytes"
	"errors"
	"slices"

	"github.com/viewstamp/viewstamp/internal/runtime/engine"
)

// probe is a copy of the machine for an experiment. It may get commands in an order that no client
// could cause, so an error or a panic only voids the experiment.
type probe struct {
	// machine is the copy.
	machine *machine
	// void is set after such a failure.
	void bool
}

// observation is what a probe shows of its state. It is zero for a void experiment.
type observation struct {
	// image is the snapshot.
	image []byte
	// digest is nil if the machine has none.
	digest []byte
	// index is that of the last command, for a machine on disk.
	index uint64
}

// same and distinct compare two snapshots. Both report false for a void experiment.
func same(a, b []byte) bool     { return a != nil && bytes.Equal(a, b) }
func distinct(a, b []byte) bool { return a != nil && b != nil && !bytes.Equal(a, b) }

// openProbe returns a copy that begins with some files. The caller must end it.
func (s *simulation) openProbe(found files) *probe {
	return &probe{machine: s.openMachine("a new copy", found)}
}

func (p *probe) try(call func(*engine.Machine) error) {
	if p.void {
		return
	}
	err := errors.New("it has panicked")
	tryTo(func() error { err = call(p.machine.user); return nil })
	p.void = err != nil
}

func (p *probe) apply(batch ...engine.Command) {
	batch = slices.Clone(batch)
	for i := range batch {
		batch[i].Data = bytes.Clone(batch[i].Data)
	}
	p.try(func(m *engine.Machine) error {
		if m.Durable() {
			_, err := m.ApplyBatch(batch)
			return err
		}
		for _, c := range batch {
			m.Apply(c)
		}
		return nil
	})
}

// sync returns the files of a machine on disk after its Sync.
func (p *probe) sync() files {
	p.try(func(m *engine.Machine) error { return m.Sync() })
	return p.machine.sim.readFiles(p.machine.directory)
}

// crashes applies a batch, ends the probe, and returns what each [CrashPoint] would have left.
func (p *probe) crashes(batch []engine.Command) (left []observation) {
	s := p.machine.sim
	var copies []files
	stop := onCrashPoint(func() { copies = append(copies, s.readFiles(p.machine.directory)) })
	p.apply(batch...)
	stop()
	if p.machine.close(); p.void {
		return nil
	}
	for _, found := range copies {
		left = append(left, s.openProbe(found).end())
	}
	return left
}

// end closes the copy, and returns its last state.
func (p *probe) end() (last observation) {
	defer p.machine.close()
	p.try(func(m *engine.Machine) (err error) {
		var written bytes.Buffer
		if err := m.Snapshot(&written); err != nil {
			return err
		}
		last.image = written.Bytes()
		if m.StateDigest != nil {
			last.digest = bytes.Clone(m.StateDigest())
		}
		if m.Durable() {
			last.index, err = m.AppliedIndex()
		}
		return err
	})
	if p.void {
		return observation{}
	}
	return last
}
