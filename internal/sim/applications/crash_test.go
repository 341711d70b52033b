package applications

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/client"
	"github.com/viewstamp/viewstamp/impl/protocol"
)

// In these cases a worker dies, or only seems to.

// closedLimit is the time within which the manual promises the partitions of a killed process.
const closedLimit = 7 * time.Second

func sharesOf(t *testing.T, admin *client.Client, group protocol.GroupRef) string {
	t.Helper()
	details, _, err := admin.Group(t.Context(), group, client.Linearizable)
	require.NoError(t, err)
	return fmt.Sprint(details.Assignments)
}

// restartInTurn restarts one node after the other, with a pause between two of them.
func (c *cluster) restartInTurn(rounds int, pause time.Duration) {
	for i := range rounds {
		c.crash(false, c.nodes[i%len(c.nodes)])
		time.Sleep(time.Second)
		c.start()
		time.Sleep(pause)
	}
}

func TestTheSuccessorOfAKilledWorkerSoonGetsItsPartitions(t *testing.T) {
	t.Parallel()
	withTopics(t, func(t *testing.T, c *cluster, admin *client.Client) {
		group, way := groupOf(persisted, "pool"), c.newPath(0)
		mustSend(t, admin, partitions[0], "m")
		mustJoin(t, way.open(), group)
		way.kill()
		began := time.Now()
		mustNext(t, mustJoin(t, admin, group))
		assert.Less(t, time.Since(began), closedLimit)
	})
}

func TestAMemberOutlastsAShortOutageOfItsProxy(t *testing.T) {
	t.Parallel()
	withTopics(t, func(t *testing.T, c *cluster, admin *client.Client) {
		group, way := groupOf(persisted, "pool"), c.newPath(0)
		mustJoin(t, way.open(), group)
		mustJoin(t, admin, group)
		before := sharesOf(t, admin, group)
		for range 3 { // The outages do not add up.
			way.kill()
			time.Sleep(3 * time.Second)
			c.locked(func() { way.closed = false })
			time.Sleep(3 * time.Second)
		}
		assert.Equal(t, before, sharesOf(t, admin, group))
	})
}

// The member closes its connection when the quorum is lost, and cannot log in anywhere.
func TestTimeWithoutAQuorumDoesNotCountAgainstAMember(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("it simulates over a minute")
	}
	for survivor := range 3 {
		withTopics(t, func(t *testing.T, c *cluster, admin *client.Client) {
			group, way := groupOf(persisted, "pool"), c.newPath(0)
			mustJoin(t, way.open(), group)
			before := sharesOf(t, admin, group)
			c.crash(false, c.nodes[(survivor+1)%3], c.nodes[(survivor+2)%3])
			way.kill()
			time.Sleep(2 * memberAbsence)
			c.start()
			time.Sleep(time.Second)
			c.locked(func() { way.closed = false })
			time.Sleep(settlingTime)
			assert.Equal(t, before, sharesOf(t, admin, group))
		})
	}
}

// A frozen machine closes no socket, and no primary lasts for clients.member_absence.
func TestRestartsRemoveAFrozenMemberAndMoveNoOtherPartition(t *testing.T) {
	t.Parallel()
	withTopics(t, func(t *testing.T, c *cluster, admin *client.Client) {
		topic, way := c.createTopic(admin, "in", 3).Topic, c.newPath(0)
		group := groupOf(topic, "pool")
		mustJoin(t, c.newPath(0).open(), group)
		mustJoin(t, c.newPath(0).open(), group)
		mustJoin(t, way.open(), group)
		require.Equal(t, "[{1 [0]} {2 [2]} {3 [1]}]", sharesOf(t, admin, group))
		c.locked(func() { way.silent = true })
		defer c.locked(func() { way.silent = false })
		c.restartInTurn(6, 2*time.Second)
		assert.Equal(t, "[{1 [0 1]} {2 [2]}]", sharesOf(t, admin, group))
	})
}

func TestAnAbsentMemberGetsItsShareOnlyWhenItReturns(t *testing.T) {
	t.Parallel()
	withTopics(t, func(t *testing.T, c *cluster, admin *client.Client) {
		group, way := groupOf(c.createTopic(admin, "in", 6).Topic, "pool"), c.newPath(0)
		leaving := mustJoin(t, admin, group)
		mustJoin(t, admin, group)
		mustJoin(t, way.open(), group)
		way.kill()
		time.Sleep(time.Second)
		require.NoError(t, leaving.Close(t.Context()))
		assert.Equal(t, "[{2 [0 1 3 4]} {3 [2 5]}]", sharesOf(t, admin, group))
		c.locked(func() { way.closed = false })
		time.Sleep(3 * time.Second)
		assert.Equal(t, "[{2 [0 1 3]} {3 [2 4 5]}]", sharesOf(t, admin, group))
	})
}

func TestOnlyCommitsThatRaiseTheOffsetExtendAHandover(t *testing.T) {
	t.Parallel()
	for name, raises := range map[string]bool{"rising": true, "repeated": false} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			withTopics(t, func(t *testing.T, _ *cluster, admin *client.Client) {
				group := groupOf(persisted, "pool")
				mustSend(t, admin, partitions[1], series("m", 30)...)
				old := mustJoin(t, admin, group)
				_, jobs := mustNext(t, old)
				successor := mustJoin(t, admin, group)
				for _, job := range jobs {
					time.Sleep(memberAbsence / 7)
					if !raises {
						job = jobs[0]
					}
					require.NoError(t, old.CommitThrough(t.Context(), 1, job.Offset))
				}
				_, next, err := successor.Next(within(t, 2*time.Second))
				require.NoError(t, err)
				assert.Equal(t, map[bool]string{true: "m10", false: "m1"}[raises], texts(next)[0])
			})
		})
	}
}
