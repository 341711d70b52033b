package nodes

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/runtime/replica"
	"github.com/viewstamp/viewstamp/internal/sim/nodes/walread"
	"github.com/viewstamp/viewstamp/internal/storage"
	"github.com/viewstamp/viewstamp/internal/storage/datadir"
	"github.com/viewstamp/viewstamp/internal/storage/superblock"
	"github.com/viewstamp/viewstamp/internal/storage/wal"
	lin "github.com/viewstamp/viewstamp/linearizability"
)

// withSegments is a sound run of one partition, and a process of it that has written segments.
func withSegments(t *testing.T) (*simulation, *process) {
	t.Helper()
	s := unstarted(t, Options{Seed: 1, Replicas: 3, Groups: 1, Clients: 4, Calm: true})
	s.plan.shape.workloads[0], s.plan.shape.checkpointOps = partitionLog{}, 8
	s.plan.faultLimits = faultLimits{}
	require.NoError(t, s.start())
	s.pass(200)
	require.Nil(t, s.result.Failure)
	return s, s.processes[1]
}

// Each case spoils one thing of a sound run, and is named by what the failure has to say.
func TestEachCheckOfRoomAndOfPartitionsFails(t *testing.T) {
	t.Parallel()
	for want, spoil := range map[string]func(*simulation, *process){
		"differs from the copy at process 0": func(s *simulation, p *process) {
			p.flipBit(segmentFiles(p.Disk, 0)[0], 100)
			s.compareSegments(p, 0)
		},
		"and has more": func(s *simulation, p *process) {
			s.pollBodies[0] = pollBody(0, 1)
			s.poll(p, 0, 0, pollMax, p.reader(), lin.LevelSerializable)
		},
		"has a different request at position 0": func(s *simulation, _ *process) {
			w := executionObserver{check: &s.check}
			w.observe(&wire.PrepareHeader{Op: wire.Op(len(s.check.groups[0].requestsByOp) - 1)})
		},
		"executes request 1 of session 1": func(s *simulation, _ *process) {
			w := executionObserver{check: &s.check}
			w.observe(&wire.PrepareHeader{Op: 999, Client: wire.ClientID{Lo: 1}, Session: 1, Request: 1})
		},
		"its WAL no longer records that": func(s *simulation, p *process) {
			p.wal = walRecord{
				oldest: walread.FileName(9), bootSequence: 8, untrusted: []wire.GroupID{0},
			}
			s.check.checkEvidenceKept(p)
		},
		"which its disk still has": func(s *simulation, p *process) {
			p.wal.oldest = walread.FileName(1)
			_ = p.Disk.Rename(walread.FileName(1), walread.FileName(9))
			s.check.checkReleasedStaysGone(p)
		},
		"has a checksum over all its bodies": func(s *simulation, p *process) {
			s.check.checkBatch(p, &walread.Batch{
				Vouches: true, Records: []walread.Record{{Kind: wal.KindPrepare}},
			})
		},
		"a copy of its superblock has view 7": func(s *simulation, p *process) {
			newer := []superblock.GroupState{{VsrState: superblock.VsrState{View: 7}}}
			s.check.checkRecovery(p, expectedRecovery{superblock: superblock.Record{Groups: newer}})
		},
		"keeps spare files": func(s *simulation, p *process) {
			_, _ = p.Disk.Create(datadir.Log + "/1.spare")
			p.storage = nil
			s.check.checkSparesGivenUp(p, storage.ErrFull)
		},
		"only crashes have struck its WAL": func(s *simulation, p *process) {
			corrupt := &vsr.Choices{Faulty: make([]wire.Checksum, 1)}
			s.check.checkCorruptionIsReal(p, 0, &vsr.Event{Action: vsr.ActionRestart, Choices: corrupt})
		},
		"has asked 5 times": func(s *simulation, p *process) {
			for range 5 {
				s.check.checkPrimaryRepair(p, &wire.RequestPrepares{FromOp: 1}, vsr.Standing{Leads: true})
			}
		},
		"writes a damaged copy": func(s *simulation, p *process) {
			s.check.checkCopiedBody(p, &p.wal.newest, walread.Record{Bytes: wire.HeaderBytes})
		},
		"its state machine at op 0": func(s *simulation, p *process) {
			s.check.noteBoot(p, 0)
			s.check.checkClientTable(p, p.hosts[0])
		},
		"its log is idle": func(s *simulation, p *process) {
			s.healed, p.wal.idleTicks = true, -replica.RestTicks/2 // A calm tape stands still.
			p.wal.newest.Records = []walread.Record{{Kind: wal.KindPrepare}}
			s.tickUntil(func() bool { return false })
		},
		"without op 999": func(s *simulation, _ *process) { s.check.checkPrimariesHave(999) },
		"missing from its superblock": func(s *simulation, p *process) {
			s.check.groups = append(s.check.groups, s.check.groups[0])
			s.check.checkInSuperblock(p, 1)
		},
		"acts on a commit": func(_ *simulation, p *process) {
			p.checkIgnored(p.hosts[0], &wire.Commit{Cluster: ClusterID, Commit: 999})
		},
		"received a log that lacks": func(_ *simulation, p *process) {
			p.run(p.hosts[0], func() { p.hosts[0].Receive(&wire.StartView{Cluster: ClusterID, View: 3}) })
		},
		"its log ends at op": func(s *simulation, p *process) {
			p.damage.beyondIndexes, s.plan.shape.policies[0] = true, vsr.PolicyPersisted
			s.tickUntil(func() bool { // A core hears later of a prepare than its disk has it.
				p.wal.live, _ = walread.Log(p.Disk)
				s.check.checkTailRecovered(p)
				return false
			})
		},
		"has used 4 client ids": func(s *simulation, _ *process) {
			(&connection{client: &client{s: s, group: 1}, unknownOutcomes: 1}).checkClientIDs(4)
		},
		"reports the metadata as restored": func(s *simulation, p *process) {
			p.disks, p.rejoining, p.formattedAt = 2, true, 1<<20
			s.check.checkRejoin(p)
		},
		"a purge recorded in the metadata is not applied": func(s *simulation, _ *process) {
			s.check.groups[0].purges = 1
			s.healAndWait()
		},
		"its data is still kept": func(s *simulation, p *process) {
			stranger := p.storage.Groups()[0]
			stranger.Group, s.check.groups = 1, append(s.check.groups, newGroupRecord())
			require.NoError(t, p.storage.Identify(stranger))
			s.healAndWait()
		},
		"does not refuse to go back": func(s *simulation, p *process) {
			s.options.Calm = false
			p.checkStaleUpdate(p.storage.Groups()[0])
		},
		"has lost the prepare record of op 999": func(_ *simulation, p *process) {
			absent := wal.Recovered{Head: wal.Head{Kind: wal.KindPrepare, Op: 999}, Present: true}
			p.checkStillHolds([]wal.Recovered{absent})
		},
		"boots from a disk with nothing": func(_ *simulation, p *process) {
			p.bootAfterFinalDamage(&finalDamage{name: "nothing", noticed: (*process).isUntrusted})
		},
		"refuses a disk with another version": func(_ *simulation, p *process) {
			p.newerSuperblock()
			p.bootAfterFinalDamage(&finalDamage{name: "another version", mustBoot: true})
		},
	} {
		t.Run(want, func(t *testing.T) {
			t.Parallel()
			s, p := withSegments(t)
			spoil(s, p)
			s.requireFailure(t, want)
		})
	}
}

func TestATailBehindTheCheckpointOfAReplicatedPartitionFails(t *testing.T) {
	t.Parallel()
	s := unstarted(t, Options{Seed: 1, Replicas: 3, Groups: 2, Clients: 4, Calm: true})
	shape := &s.plan.shape
	shape.workloads[1], shape.policies[1] = partitionLog{}, vsr.PolicyReplicated
	shape.checkpointOps, s.plan.faultLimits = 8, faultLimits{}
	require.NoError(t, s.start())
	s.pass(400)
	require.Nil(t, s.result.Failure)
	p := s.processes[1]
	p.overwrite(segmentFiles(p.Disk, 1)[0], segmentBytes, []byte("a tail"))
	s.check.checkSegmentsTruncated(p)
	s.requireFailure(t, "and its checkpoint covers")
}

func TestAnOffsetKeepsItsMessage(t *testing.T) {
	t.Parallel()
	s, _ := withSegments(t)
	require.Empty(t, s.clients[0].checkMessage(3, "one"))
	require.Empty(t, s.clients[1].checkMessage(3, "one"))
	require.Equal(t, `offset 3 has "two", but earlier had "one"`, s.clients[1].checkMessage(3, "two"))
}

func TestALogIsTooSmallForMoreThanHalfItsIndexOrThreeQuartersOfItsFilesButOne(t *testing.T) {
	t.Parallel()
	s, p := withSegments(t)
	s.plan.space.idleFrom, s.plan.shape.logFiles = 1, 2 // 4 ops and a state record: 5,024 bytes
	for _, tc := range []struct {
		records, fileBytes int
		want               bool
	}{{0, 6700, false}, {10, 6700, false}, {9, 6700, true}, {0, 6698, true}} {
		s.plan.space.records, s.plan.shape.logFileBytes = tc.records, tc.fileBytes
		require.Equal(t, tc.want, p.walTooSmall(), "%+v", tc)
	}
}

func TestAFailureInTheRunDoesNotShrinkOneAfterIt(t *testing.T) {
	t.Parallel()
	for _, afterRun := range []bool{false, true} {
		failure := &Failure{Kind: FailDurableFirst, AfterRun: afterRun}
		s := shrinker{ctx: t.Context(), best: &Result{Failure: failure}}
		require.Equal(t, !afterRun, s.try(Options{Seed: 1, Core: vsr.DefectSendFirst}))
	}
}
