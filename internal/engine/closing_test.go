package engine

import (
	"io"
	"os"
	"testing"

	"github.com/stretchr/testify/assert"
)

type plain struct{}

func (plain) Apply(Command) []byte     { return nil }
func (plain) Snapshot(io.Writer) error { return nil }
func (plain) Restore(io.Reader) error  { return nil }

type (
	byPointer struct{ plain }
	byValue   struct{ plain }
	// handle is a resource whose Close is small enough to be inlined into a generated method.
	handle     struct{}
	embedsFile struct {
		plain
		*os.File
	}
	embedsHandle struct {
		handle
		plain
	}
	embedsCloser struct {
		plain
		io.Closer
	}
	flushesFirst   struct{ embedsFile }
	flushesAsValue struct{ embedsFile }
	wrapsMachine   struct{ *byPointer }
	wrapsEmbedder  struct{ embedsFile }
	hasDigest      struct{ embedsFile }
	owns           struct{ embedsFile }
)

func (*byPointer) Close() error       { return nil }
func (byValue) Close() error          { return nil }
func (handle) Close() error           { return nil }
func (*flushesFirst) Close() error    { return nil }
func (flushesAsValue) Close() error   { return nil }
func (hasDigest) StateDigest() []byte { return nil }
func (owns) Traits() Traits           { return Traits{OwnsResources: true} }

func TestOnlyADeliberateCloseIsCalled(t *testing.T) {
	t.Parallel()
	type machine interface {
		Apply(Command) []byte
		snapshotter
	}
	for want, machines := range map[Closing][]machine{
		CloseNever: {
			new(plain), new(embedsFile), new(embedsHandle), new(embedsCloser), new(wrapsEmbedder),
			machine(embedsFile{}), machine(embedsHandle{}),
		},
		CloseAtStop: {
			&byPointer{},
			byValue{},
			&byValue{}, &flushesFirst{},
			flushesAsValue{},
			&flushesAsValue{},
			wrapsMachine{},
		},
		CloseAtOnce: {hasDigest{}, &owns{}},
	} {
		for _, m := range machines {
			assert.Equal(t, want, Adapt[Command, Traits](m).Closing, "%T", m)
		}
	}
}
