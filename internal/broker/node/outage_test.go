package node_test

import (
	"context"
	"fmt"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/batch"
	"github.com/viewstamp/viewstamp/impl/client"
	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/internal/storage"
	"github.com/viewstamp/viewstamp/internal/storage/datadir"
	"github.com/viewstamp/viewstamp/internal/storage/superblock"
)

// A node that only closed its connections would leave the same views behind at the others. So the
// test looks at the superblock of the node that has stopped.
func TestSIGTERMHandsOverFirst(t *testing.T) {
	t.Parallel()
	p := newProcessesAs(t, 3, layout{tick: "10ms"})
	p.startAll()
	s := p.newShop(t, 3)
	s.put("before", 1, true)
	p.readyAll()
	before := p.group(0, 1)
	node := int(before.Primary)
	p.stop(node)
	disk, err := storage.OpenDirectory(p.dirs[node])
	require.NoError(t, err)
	defer func() { assert.NoError(t, disk.Close()) }()
	outcome, err := superblock.Read(disk, datadir.Superblock)
	require.NoError(t, err)
	present, ok := outcome.(superblock.Present)
	require.True(t, ok)
	state, _ := present.Record.Find(1)
	assert.Greater(t, state.View, before.View)
	s.put("after", 1, true)
	assert.Equal(t, []string{"before-0", "after-0"}, s.all())
}

// BenchmarkOutage measures, with default timers and client options, how long a send takes that
// begins with a fault of the node which leads its partition and the metadata.
func BenchmarkOutage(b *testing.B) {
	for _, partitions := range []uint32{1, 1000} {
		for _, fault := range []struct {
			name   string
			inject func(p *processes)
		}{
			{"SIGKILL", func(p *processes) { p.kill(0) }},
			{"SIGSTOP", func(p *processes) { p.signal(0, syscall.SIGSTOP) }},
			{"SIGTERM", func(p *processes) { p.signal(0, syscall.SIGTERM) }},
			{"restart", func(p *processes) {
				p.killAll()
				for i := range 3 {
					p.start(i)
				}
			}},
		} {
			b.Run(fmt.Sprintf("%s/partitions=%d", fault.name, partitions), func(b *testing.B) {
				var longest time.Duration
				for range b.N {
					longest = max(longest, outage(b, partitions, fault.inject))
				}
				b.ReportMetric(0, "ns/op")
				b.ReportMetric(longest.Seconds(), "s-longest")
			})
		}
	}
}

// outage returns the longest time that one of the sends in the second after a fault takes.
func outage(b *testing.B, partitions uint32, inject func(*processes)) (longest time.Duration) {
	b.Helper()
	p := newProcessesAs(b, 3, layout{tick: "10ms"})
	defer p.killAll()
	p.startAll()
	ctx, cancel := context.WithTimeout(b.Context(), time.Minute)
	defer cancel()
	c, err := client.Open(ctx, client.Options{
		Addresses: p.clients, User: "root", Password: rootPassword,
	})
	require.NoError(b, err)
	defer c.Close()
	createInS(b, c, partitions, protocol.TextOption(protocol.OptionDurability, "persisted"))
	var messages batch.Builder
	require.NoError(b, messages.Append(batch.Message{Payload: []byte("m")}))
	send := func() {
		_, err := c.Send(ctx, inS, messages.Bytes(), false)
		require.NoError(b, err)
	}
	send()
	p.readyAll()
	time.Sleep(time.Second) // The partitions fall asleep.
	require.Zero(b, p.group(1, 0).Primary)
	require.Zero(b, p.group(1, 1).Primary)
	began := time.Now()
	inject(p)
	for last := began; time.Since(began) < time.Second || last.Equal(began); last = time.Now() {
		send()
		longest = max(longest, time.Since(last))
	}
	return longest
}
