package nodes

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/sim/nodes/walread"
	"github.com/viewstamp/viewstamp/internal/storage/wal"
)

func TestTheFaultLimitsLeaveEachOpACopyInEveryQuorum(t *testing.T) {
	t.Parallel()
	s := newSimulation(Options{Replicas: 5, Season: SeasonScattered})
	require.NoError(t, s.start())
	s.check.groups[0].log = make([]executedOp, 3)
	op := func(op wire.Op) walread.Record { return walread.Record{Kind: wal.KindPrepare, Op: op} }
	state := func(head wire.Op) walread.Record { return walread.Record{Kind: wal.KindState, Op: head} }
	for _, step := range []struct {
		name    string
		process int
		records []walread.Record
		granted bool
	}{
		{"two copies count once", 0, []walread.Record{op(1), op(1), state(1)}, true},
		{"a second process", 1, []walread.Record{op(1), state(9)}, true},
		{"the first again", 0, []walread.Record{op(1)}, true},
		{"not a third", 2, []walread.Record{op(2), op(1)}, false},
		{"nor its state record, whatever the head", 2, []walread.Record{state(3)}, false},
		{"but at another op", 2, []walread.Record{op(3)}, true},
		{"not what is uncommitted", 3, []walread.Record{op(4)}, false},
	} {
		granted := s.plan.faultLimits.tryGrant(s.processes[step.process], step.records)
		assert.Equal(t, step.granted, granted, step.name)
	}
	assert.True(t, s.plan.faultLimits.mayLack(s.processes[2], 0, 3))
	assert.False(t, s.plan.faultLimits.mayLack(s.processes[2], 0, 2), "a refusal excuses nothing")
}

func TestAnIllegibleBatchTakesThoseAlongThatShareItsFlush(t *testing.T) {
	t.Parallel()
	var batches []walread.Batch
	for i, synced := range []uint64{0, 0, 2} {
		batches = append(batches, walread.Batch{
			Sequence: uint64(i + 1), Synced: synced, Records: []walread.Record{{Op: wire.Op(i + 1)}},
		})
	}
	lost, resumes := lostWith(batches)
	assert.Equal(t, []walread.Record{{Op: 1}, {Op: 2}}, lost)
	assert.True(t, resumes)
	_, resumes = lostWith(batches[2:])
	assert.False(t, resumes)
}
