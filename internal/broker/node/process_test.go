package node_test

import (
	"context"
	"fmt"
	"net/http"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/harness/spawn"
	lin "github.com/viewstamp/viewstamp/linearizability"
)

const rootPassword = "secret"

// iggy#4632, with real processes, in full: six producers fill six partitions with 40,000 messages
// of each policy, every process is killed at once, and after the restart every acknowledged
// message is there, on each replica.
func TestProcessesKilledAtOnceLoseNothing(t *testing.T) {
	t.Parallel()
	const partitions, batches, perBatch = 6, 14, 500
	p := newProcessesAs(t, 3, layout{shards: 2})
	p.startAll()
	admin := newTester(p.clients, rootPassword)
	for _, policy := range []string{"persisted", "replicated"} {
		require.NoError(t, admin.createTopic(policy, partitions, policy))
	}
	var producers sync.WaitGroup
	for _, policy := range []string{"persisted", "replicated"} {
		for partition := range uint32(partitions) {
			producers.Go(func() {
				c := newTester(p.clients, rootPassword)
				for n := range batches {
					var messages []string
					for m := range perBatch {
						messages = append(messages, fmt.Sprintf("%s-%d-%d", policy, partition,
							n*perBatch+m))
					}
					offset, err := c.send(policy, partition, messages...)
					if !assert.NoError(t, err) {
						return
					}
					assert.Equal(t, uint64(n*perBatch), offset)
				}
			})
		}
	}
	producers.Wait()
	p.killAll()
	p.startAll()
	for replica := range 3 {
		c := newTester(p.clients[replica:replica+1], rootPassword)
		for _, policy := range []string{"persisted", "replicated"} {
			for partition := range uint32(partitions) {
				p.holds(c, policy, partition, batches*perBatch)
			}
		}
	}
	for i := range 3 {
		p.stop(i)
	}
}

// sendCounted sends to the stream "persisted" the messages that holds expects from an offset on.
func (c *tester) sendCounted(t *testing.T, from, count int) {
	t.Helper()
	for n := from; n < from+count; n++ {
		require.NoError(t, c.sendOnce("persisted", fmt.Sprintf("persisted-0-%d", n)))
	}
}

// holds waits until a replica shows all messages of a partition, each at its place.
func (p *processes) holds(c *tester, policy string, partition uint32, count int) {
	p.t.Helper()
	var messages []string
	p.eventually(fmt.Sprintf("%s partition %d holds %d", policy, partition, count), func() bool {
		var err error
		messages, err = c.poll(policy, partition, 0, uint32(count+1))
		return err == nil && len(messages) == count
	})
	for n, m := range messages {
		require.Equal(p.t, fmt.Sprintf("%s-%d-%d", policy, partition, n), m)
	}
}

// One process is killed, then the primary of the metadata: a client goes on, at another process.
func TestProcessKillsAreSurvived(t *testing.T) {
	t.Parallel()
	p := newProcesses(t, 3)
	c := p.startWithTopic("persisted", "persisted")
	sent := 0
	send := func(n int) {
		t.Helper()
		c.sendCounted(t, sent, n)
		sent += n
	}
	send(20)
	primary := int(p.group(0, 0).Primary)
	backup := (primary + 1) % 3
	if p.clients[backup] == c.addresses[c.at] { // The client is not to be cut off here.
		backup = (primary + 2) % 3
	}
	p.kill(backup)
	send(10)
	p.startReady(backup)
	c.leave()
	c.session.Disconnected()
	c.addresses, c.at = []string{p.clients[backup]}, 0
	p.kill(primary)
	send(10)
	p.startReady(primary)
	p.holds(newTester(p.clients[primary:primary+1], rootPassword), "persisted", 0, sent)
}

// Clients append and read while processes are killed and started again: what they see is one
// log, of which strict reads show all that was acknowledged before, and local ones a beginning.
func TestProcessHistoryIsLinearizable(t *testing.T) {
	t.Parallel()
	p := newProcesses(t, 3)
	p.startWithTopic("persisted", "persisted")
	seen := &observed{began: time.Now()}
	var ended atomic.Bool
	var clients sync.WaitGroup
	for client := range 4 {
		clients.Go(func() {
			c := newTester(p.clients, rootPassword)
			for n := 0; !ended.Load(); n++ {
				time.Sleep(4 * time.Millisecond) // The machine has other tests to run.
				switch n % 8 {
				case 3:
					seen.poll(c, client, n, lin.LevelSerializable)
				case 1, 7:
					seen.poll(c, client, n, lin.LevelLinearizable)
				default:
					seen.send(c, client, n)
				}
			}
		})
	}
	for round := range 3 {
		victim := int(p.group(round, 1).Primary)
		if round == 1 {
			victim = (victim + 1) % 3
		}
		before := p.group(victim, 1).CommitMax
		p.kill(victim)
		other := (victim + 1) % 3
		p.eventually("the others go on", func() bool {
			return p.group(other, 1).CommitMax > before+20
		})
		p.startReady(victim)
	}
	ended.Store(true)
	clients.Wait()
	history := &lin.History{
		Model: lin.Partition, Unit: lin.Nanoseconds, Operations: seen.operations,
	}
	report, err := lin.Check(context.Background(), history, lin.CheckOptions{Workers: 1})
	require.NoError(t, err)
	assert.Equal(t, lin.Linearizable, report.Verdict, report.Summary())
	assert.Greater(t, len(seen.operations), 100)
	// A negative control: a message that was acknowledged and is gone is noticed.
	lost := *history
	lost.Operations = lose(history.Operations)
	report, err = lin.Check(context.Background(), &lost, lin.CheckOptions{Workers: 1})
	require.NoError(t, err)
	assert.Equal(t, lin.Violation, report.Verdict)
}

// What a person can get wrong ends a process with one line; what it says of itself is there.
func TestProcessRefusalsAndStatus(t *testing.T) {
	t.Parallel()
	p := started(t, 1)
	second := spawn.Run(t, spawn.Self(configVariable+"="+p.configs[0]))
	require.NotZero(t, second.Status)
	assert.Contains(t, second.Stderr, "another process uses it")
	_, err := newTester(p.clients, "wrong").poll("s", 0, 0, 1)
	require.ErrorContains(t, err, "invalid_credentials")
	c := newTester(p.clients, rootPassword)
	_, err = c.poll("s", 0, 0, 1)
	require.ErrorContains(t, err, "no stream")
	require.NoError(t, c.createTopic("s", 2, "replicated"))
	_, err = c.send("s", 1, "a", "b")
	require.NoError(t, err)
	messages, err := c.poll("s", 1, 1, 10)
	require.NoError(t, err)
	assert.Equal(t, []string{"b"}, messages)
	code, body := p.get(0, "/metrics")
	assert.Equal(t, http.StatusOK, code)
	assert.Contains(t, body, `viewstamp_primary{group="0"} 1`)
	code, _ = p.get(0, "/livez")
	assert.Equal(t, http.StatusOK, code)
	status := p.status(0)
	require.Len(t, status.Groups, 3)
	assert.Equal(t, "normal", status.Groups[2].Status)
}
