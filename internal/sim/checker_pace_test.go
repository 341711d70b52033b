package sim

import (
	"testing"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
)

func TestEachCheckOfThePaceOfRepairFails(t *testing.T) {
	t.Parallel()
	window := &wire.RequestPrepares{FromOp: 1, ToOp: 2, Wanted: make([]wire.Checksum, 2)}
	fails(t, map[string]spoiled{
		"a question is repeated at once": {FailBound, func(s *simulation) {
			s.ticking = true
			s.check.backsOff(1, window)
			s.check.keepsPace(1)
			s.check.backsOff(1, window)
		}},
		"the next window waits for the timer": {FailOwed, func(s *simulation) {
			s.cluster.Core(1).Step(vsr.Receive{Message: &wire.Commit{Cluster: ClusterID, Commit: 999}})
			s.cluster.members[1].writes = nil
			s.check.replicas[1].pacing = pacing{to: 2, whole: true}
			s.check.keepsPace(1)
		}},
		"the top of a hole is not served": {FailOwed, func(s *simulation) {
			s.check.arrived(0, &wire.RequestPrepares{
				Replica: 1, FromOp: 2, Wanted: []wire.Checksum{wire.AnyPrepare, s.check.committed[2]},
			})
			s.check.stepped(0)
		}},
	})
}
