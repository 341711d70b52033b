package refine

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/model/explore"
)

// fetching are the smallest bounds at which somebody needs a checkpoint.
func fetching(b Bounds) Bounds {
	b.Replicas, b.Requests, b.Checkpoints, b.Suffix = 3, 1, 1, 1
	return b
}

func TestCoresWithCheckpointsOrLostDisksRefineCore(t *testing.T) {
	t.Parallel()
	requireRefinement(t, []Bounds{
		fetching(Bounds{}),
		fetching(Bounds{Crashes: 1, Chunks: 2, Retain: 1}),
		{Replicas: 3, Requests: 1, Wipes: 1},
		{Replicas: 3, Views: 1, Wipes: 1},
	})
}

// Each defect of a core or of its host is found, and the story tells why.
func TestADefectOfTransferIsFound(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct {
		name   string
		bounds Bounds
		says   string
	}{
		{
			"the walk goes on in a transfer",
			fetching(Bounds{Defects: vsr.DefectTransferRewinds}), "BeginExecute is not enabled",
		},
		{
			"a checkpoint of no known chain is fetched",
			fetching(Bounds{Defects: vsr.DefectLoose}), "StartTransfer is not enabled",
		},
		{
			"a fetch outlives its view",
			fetching(Bounds{Views: 1, Defects: vsr.DefectFetchOutlivesView}), "still being fetched",
		},
		{
			"the superblock names a snapshot that is not there",
			fetching(Bounds{Crashes: 1, Host: PairingBeforeSnapshot}), "not on the disk",
		},
		{
			"a replica without its disk adopts any view",
			Bounds{Replicas: 3, Views: 1, Wipes: 1, Defects: vsr.DefectWipedAnyView},
			"too few voters have confirmed",
		},
		{
			"a replica without its disk votes",
			Bounds{Replicas: 3, Views: 1, Wipes: 1, Defects: vsr.DefectWipedVotes},
			"has lost its disk, and boots as if it had not",
		},
		{
			"a new disk has no mark",
			Bounds{Replicas: 3, Views: 1, Wipes: 1, Host: ForgottenMark},
			"has lost its disk, and boots as if it had not",
		},
	} {
		t.Run(tc.name, func(t *testing.T) {
			t.Parallel()
			r := mustCheck(t, tc.bounds, explore.Options{Workers: 1})
			require.NotNil(t, r.Violation)
			require.Contains(t, r.Violation.Reason, tc.says)
		})
	}
}

// What the host of a core must not do is told as that.
func TestAMessageThatPromisesTooMuchIsTold(t *testing.T) {
	t.Parallel()
	header := wire.PrepareHeader{Op: 1, Checksum: wire.Checksum{Lo: 7}}
	stored := disk{
		superblock: vsr.Superblock{View: 2, LogView: 1}, logView: 1,
		bodies: []*wire.Prepare{{Header: header}},
	}
	for name, tc := range map[string]struct {
		message wire.Message
		says    string
	}{
		"a view that is durable": {message: &wire.StartViewChange{View: 2}},
		"a view that is not": {
			&wire.StartViewChange{View: 3}, "R1: StartViewChange of view 3, durable is 2",
		},
		"a vote of another log view": {
			&wire.DoViewChange{View: 2, LogView: 2},
			"R1: DoViewChange of view 2, log view 2, durable are 2 and 1",
		},
		"a vote that shows a body": {
			message: &wire.DoViewChange{
				View: 2, LogView: 1, Headers: []wire.PrepareHeader{header}, Present: wire.Bits{true},
			},
		},
		"a vote that shows one that is not here": {
			&wire.DoViewChange{
				View: 2, LogView: 1, Headers: []wire.PrepareHeader{{Op: 2}}, Present: wire.Bits{true},
			}, "R3: a vote says that op 2 is stored, but it is not",
		},
		"a view that begins before its log": {
			&wire.StartView{View: 2}, "R1: StartView of view 2, durable is log view 1",
		},
		"a promise that is kept": {
			message: &wire.PrepareOK{View: 1, Op: 1, PrepareChecksum: header.Checksum},
		},
		"a promise of another body": {
			&wire.PrepareOK{View: 1, Op: 1},
			"R3: PrepareOK of op 1 in view 1, but the op is not stored in that view",
		},
		"a promise under a log view to come": {
			&wire.PrepareOK{View: 2, Op: 1, PrepareChecksum: header.Checksum},
			"R3: PrepareOK of op 1 in view 2, but the op is not stored in that view",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			require.Equal(t, tc.says, stored.untrue(tc.message))
		})
	}
}
