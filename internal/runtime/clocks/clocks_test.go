package clocks_test

import (
	"testing"
	"time"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/runtime/clocks"
	"github.com/viewstamp/viewstamp/internal/runtime/detector"
)

const (
	tick   = 10 * time.Millisecond
	now    = uint64(1_800_000_000_000_000)
	month  = uint64(30 * 24 * time.Hour / time.Microsecond)
	ahead  = now + month
	behind = now - month
	allUp  = detector.Nodes(0x7f)
)

// clusterOf returns the view of node 0 after one heartbeat of each peer. A zero clock is silent.
func clusterOf(times []uint64) *clocks.Cluster {
	c := clocks.New(func() uint64 { return times[0] }, tick)
	for node := 1; node < len(times); node++ {
		c.Report(wire.ReplicaID(node), times[node])
	}
	c.Tick(members.Below(len(times)), allUp)
	return c
}

func TestAMinorityOfWrongClocksChangesNeitherTime(t *testing.T) {
	t.Parallel()
	choices := []uint64{now, ahead, behind}
	for nodes := 1; nodes <= 7; nodes++ {
		combinations := 1
		for range nodes {
			combinations *= len(choices)
		}
		for combination := range combinations {
			times, right := make([]uint64, nodes), 0
			for node := range times {
				times[node] = choices[combination%len(choices)]
				combination /= len(choices)
				if times[node] == now {
					right++
				}
			}
			c := clusterOf(times)
			// Of an even number of clocks, a wrong one must be outvoted by a majority of all.
			outvoted := times[0] == now || nodes%2 == 1 || right == nodes-1
			if 2*right > nodes && (c.Reached() != now || outvoted && c.Now() != now) {
				t.Fatalf("clocks %v: now %d, reached %d; want %d", times, c.Now(), c.Reached(), now)
			}
		}
	}
}

func TestTwoClocksThatDisagreeExpireByTheEarlier(t *testing.T) {
	t.Parallel()
	for _, times := range [][]uint64{{now, ahead, 0}, {ahead, now, 0}, {ahead, now}} {
		c := clusterOf(times)
		if c.Reached() != now || c.Now() != times[0] {
			t.Errorf("clocks %v: now %d, reached %d", times, c.Now(), c.Reached())
		}
	}
}

func TestNothingIsReachedWithoutAMajority(t *testing.T) {
	t.Parallel()
	if got := clusterOf([]uint64{ahead, ahead, 0, 0, 0}).Reached(); got != 0 {
		t.Errorf("reached %d with two of five clocks", got)
	}
}

func TestAJumpOfTheOwnClockIsCaughtBeforeTheNextHeartbeat(t *testing.T) {
	t.Parallel()
	times := []uint64{now, now, now}
	c := clusterOf(times)
	for range 100 {
		c.Tick(0b111, allUp)
	}
	for _, times[0] = range []uint64{ahead, behind} {
		if want := now + 1_000_000; c.Now() != want || c.Reached() != now {
			t.Errorf("own clock %d: now %d, reached %d", times[0], c.Now(), c.Reached())
		}
	}
}

func TestTheClockOfANodeThatIsDownExpiresNothing(t *testing.T) {
	t.Parallel()
	times := []uint64{now, now, ahead}
	c := clusterOf(times)
	c.Tick(0b111, detector.Only(0)|detector.Only(1))
	times[0] = ahead
	if got := c.Reached(); got != now {
		t.Errorf("reached %d, want %d", got, now)
	}
}

func TestOffsetIsThatOfTheLastHeartbeat(t *testing.T) {
	t.Parallel()
	c := clusterOf([]uint64{now, behind, 0})
	if got := c.Offset(1); got != -30*24*time.Hour || c.Offset(2) != 0 {
		t.Errorf("offsets %v and %v", got, c.Offset(2))
	}
}
