package node_test

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/inspect"
	"github.com/viewstamp/viewstamp/internal/storage/datadir"
	"github.com/viewstamp/viewstamp/internal/util/longtest"
)

func TestManyPartitionsNeedFewOpenFiles(t *testing.T) {
	longtest.Skip(t)
	t.Parallel()
	const partitions, files = 100, 64
	p := newProcesses(t, 1)
	start := func() {
		p.startReady(0, "sh", "-c", fmt.Sprintf(`ulimit -n %d && exec "$0"`, files))
	}
	start()
	c := newTester(p.clients, rootPassword)
	require.NoError(t, c.createTopic("many", partitions, "persisted"))
	for i := range uint32(partitions) {
		_, err := c.send("many", i, fmt.Sprint(i))
		require.NoError(t, err)
	}
	p.stop(0) // Every partition takes a checkpoint.
	start()
	for i := range uint32(partitions) {
		messages, err := c.poll("many", i, 0, 1)
		require.NoError(t, err)
		require.Equal(t, []string{fmt.Sprint(i)}, messages)
	}
}

// damage flips a bit in the first file that matches a pattern.
func (p *processes) damage(i int, directory, pattern string, at int) {
	p.t.Helper()
	names, err := filepath.Glob(filepath.Join(p.dirs[i], directory, pattern))
	require.NoError(p.t, err)
	f, err := os.OpenFile(names[0], os.O_RDWR, 0)
	require.NoError(p.t, err)
	b := make([]byte, 1)
	_, err = f.ReadAt(b, int64(at))
	require.NoError(p.t, err)
	_, err = f.WriteAt([]byte{b[0] ^ 1}, int64(at))
	require.NoError(p.t, err)
	require.NoError(p.t, f.Close())
}

func TestNodesStartWithDamagedPartitionsAndRepairThem(t *testing.T) {
	longtest.Skip(t)
	t.Parallel()
	p := started(t, 3)
	p.fillLarge()
	p.stop(1)
	p.damage(1, datadir.Snapshots(1), "*.snapshot", 150)
	p.startReady(1)
	p.requireLarge(1)

	p.stop(2)
	first := filepath.Join(p.dirs[2], datadir.Segments(1), "00000000000000000000.log")
	require.NoError(t, os.Truncate(first, 3*largeBytes))
	p.startReady(2)
	p.requireLarge(2)

	primary := int(p.group(0, 1).Primary)
	p.damage(primary, datadir.Segments(1), "*.log", largeBytes/2)
	p.requireLarge(primary)
	p.ready(primary)
	require.Contains(t, p.logOf(primary), "the corrupt segments are repaired")
}

func TestASmallSegmentThatIsCutAtBootIsRepaired(t *testing.T) {
	t.Parallel()
	p := newProcesses(t, 3)
	c := p.startWithTopic("small", "persisted")
	require.NoError(t, c.sendOnce("small", "small-0-0"))
	p.holds(newTester(p.clients[2:], rootPassword), "small", 0, 1)
	p.eventually("node 2 has executed the send", func() bool {
		return p.group(2, 1).CommitMin >= max(p.group(0, 1).CommitMin, p.group(1, 1).CommitMin)
	})
	p.stop(2)
	name := filepath.Join(p.dirs[2], datadir.Segments(1), "00000000000000000000.log")
	whole, err := os.ReadFile(name)
	require.NoError(t, err)
	require.NoError(t, os.Truncate(name, int64(len(whole)-1)))
	report, err := inspect.Directory(p.dirs[2], wire.ClusterID{})
	require.NoError(t, err)
	require.True(t, report.Groups[1].Repairable)
	require.Contains(t, report.Groups[1].Refused, "keep the directory and start the node")
	p.startReady(2)
	repaired, err := os.ReadFile(name)
	require.NoError(t, err)
	require.Equal(t, whole, repaired)
}

func TestASingleNodeServesItsOtherPartitionsBesideADamagedOne(t *testing.T) {
	longtest.Skip(t)
	t.Parallel()
	p := started(t, 1)
	p.fillLarge()
	c := newTester(p.clients, rootPassword)
	require.NoError(t, c.createTopic("other", 1, "persisted"))
	p.stop(0)
	p.damage(0, datadir.Snapshots(1), "*.snapshot", 150)
	p.start(0)
	for n := range largeMessages {
		require.NoError(t, c.sendOnce("other", largeMessage(n)))
	}
	code, body := p.get(0, "/readyz")
	require.Equal(t, http.StatusServiceUnavailable, code)
	require.Contains(t, body, "group 1: a segment or snapshot is corrupt")
	p.stop(0)
}

// The answer to a deletion of segments holds for the next poll, at any node.
func TestAPollRightAfterADeletionOfSegmentsSkipsThem(t *testing.T) {
	t.Parallel()
	const rounds = 3
	p := started(t, 3)
	c := newTester(p.clients, rootPassword)
	require.NoError(t, c.createTopic("cut", 1, "replicated",
		protocol.TextOption(protocol.OptionSegmentSize, "1048576")))
	for n := range 4*rounds + 1 { // Four fill a segment.
		require.NoError(t, c.sendOnce("cut", fmt.Sprintf("%02d%s", n, chunk)))
	}
	for round := range rounds {
		reader := newTester(p.clients[round:round+1], rootPassword)
		_, err := reader.pollStrictly("cut", 0, 1) // It logs in, and caches the route.
		require.NoError(t, err)
		_, err = c.do(protocol.CodeDeleteSegments, &protocol.DeleteSegments{
			Stream: protocol.Named("cut"), Topic: protocol.Named(topicName), Segments: 1,
		})
		require.NoError(t, err)
		messages, err := reader.pollStrictly("cut", 0, 1)
		require.NoError(t, err)
		require.Len(t, messages, 1)
		require.Equal(t, fmt.Sprintf("%02d", 4*(round+1)), messages[0][:2])
	}
}
