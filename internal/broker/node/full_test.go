package node_test

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/util/longtest"
)

// A disk that fills up is an answer to clients, not a crash: nothing that was acknowledged is
// lost, and when there is room again the process goes on, without a restart and after one.
func TestProcessWithAFullDisk(t *testing.T) {
	t.Parallel()
	p, c, disk := onSmallDisk(t, "persisted")
	reader := newTester(p.clients, rootPassword)
	chunk := strings.Repeat("x", 100<<10)
	require.NoError(t, c.sendOnce("persisted", chunk+"-0"))
	ballast := filepath.Join(disk, "ballast")
	fillDisk(t, ballast)
	p.eventually("the disk is full", func() bool { return p.status(0).StorageFull })
	c.limit = 200 * time.Millisecond
	sent, refused := 1, 0
	for refused < 3 {
		_, err := c.trySend("persisted", fmt.Sprintf("%s-%d", chunk, sent))
		if err != nil {
			refused++
			continue
		}
		require.Zero(t, refused, "room came from nowhere")
		sent++
	}
	require.Positive(t, sent)
	status, body := p.get(0, "/readyz")
	assert.Equal(t, http.StatusServiceUnavailable, status)
	assert.Contains(t, body, "disk is full")
	status, _ = p.get(0, "/livez")
	assert.Equal(t, http.StatusOK, status)
	assert.True(t, p.status(0).StorageFull)
	whole := func() {
		t.Helper()
		messages, err := reader.pollStrictly("persisted", 0, 1)
		require.NoError(t, err)
		assert.Equal(t, []string{chunk + "-0"}, messages)
		messages, err = reader.poll("persisted", 0, uint64(sent-1), 1)
		require.NoError(t, err)
		assert.Equal(t, []string{fmt.Sprintf("%s-%d", chunk, sent-1)}, messages)
	}
	whole()
	require.NoError(t, os.Remove(ballast))
	c.limit = patience
	p.ready(0)
	require.NoError(t, c.sendOnce("persisted", "again"))
	p.kill(0)
	p.startReady(0)
	whole()
	require.NoError(t, c.sendOnce("persisted", "and again"))
}

// onSmallDisk starts a process on a disk of 64 MiB, with one topic, and returns where the disk is.
func onSmallDisk(t *testing.T, topic string) (p *processes, c *tester, disk string) {
	t.Helper()
	disk = smallDisk(t, 64<<20)
	p = newProcessesAs(t, 1, layout{
		directory: func(int) string { return filepath.Join(disk, "data") },
	})
	return p, p.startWithTopic(topic, "persisted"), disk
}

// fillDisk takes all the room that a disk has.
func fillDisk(t *testing.T, name string) {
	t.Helper()
	file, err := os.Create(name)
	require.NoError(t, err)
	zeros := make([]byte, 64<<10)
	for {
		if _, err := file.Write(zeros); err != nil {
			require.ErrorContains(t, err, "no space left")
			break
		}
	}
	require.NoError(t, file.Close())
}

// When the disks of all nodes are full, an operator can still log in, read, purge and delete, and
// sends work again afterwards. It does not matter who has filled the disks.
func TestFullDisksAreNoLockOut(t *testing.T) {
	longtest.Skip(t)
	t.Parallel()
	for _, tc := range []struct {
		name    string
		ballast []int // The disks that another program fills; sends fill all if there are none.
		remedy  protocol.Code
	}{
		{"by sends", nil, protocol.CodePurgeTopic},
		{"by another program", []int{0, 1, 2}, protocol.CodeDeleteTopic},
		{"only the backups", []int{1, 2}, protocol.CodePurgeTopic},
	} {
		t.Run(tc.name, func(t *testing.T) {
			disks := []string{smallDisk(t, 64<<20), smallDisk(t, 64<<20), smallDisk(t, 64<<20)}
			p := newProcessesAs(t, 3, layout{
				directory: func(i int) string { return filepath.Join(disks[i], "data") },
			})
			c := p.startWithTopic("big", "persisted")
			require.NoError(t, c.createTopic("small", 1, "persisted"))
			chunk := strings.Repeat("x", 100<<10)
			for sent := 0; tc.ballast == nil && !p.status(0).StorageFull || sent < 200; sent++ {
				c.limit = patience
				if sent >= 200 {
					c.limit = time.Second
				}
				_, err := c.trySend("big", chunk)
				require.True(t, err == nil || sent >= 200, "%v", err)
			}
			for _, i := range tc.ballast {
				fillDisk(t, filepath.Join(disks[i], "ballast"))
				p.eventually("the node reports it", func() bool { return p.status(i).StorageFull })
				assert.Contains(t, p.metrics(i), "\nviewstamp_storage_full 1\n")
				p.awaitLog(i, "the disk is full")
				p.awaitOK(i, "/readyz?check=serving") // Its reserve has made room for the WAL.
			}
			p.eventually("sends are refused", func() bool {
				c := newTester(p.clients, rootPassword)
				defer c.leave()
				c.limit = time.Second
				_, err := c.trySend("big", "x")
				return err != nil && slices.ContainsFunc(c.heard, func(r *wire.Reply) bool {
					return r.Status == uint32(protocol.StatusDiskFull)
				})
			})
			for i := range 3 { // Each is a new login.
				messages, err := newTester(p.clients[i:i+1], rootPassword).pollStrictly("big", 0, 1)
				require.NoError(t, err)
				assert.Equal(t, []string{chunk}, messages)
			}
			c = newTester(p.clients, rootPassword)
			_, err := c.do(tc.remedy, topicOf("big"))
			require.NoError(t, err)
			for i := range 3 {
				p.ready(i)
				p.eventually("the reserve is whole", func() bool {
					return p.status(i).Disk.ReserveBytes == 3*2<<20
				})
			}
			require.NoError(t, c.sendOnce("small", "again"))
		})
	}
}

func TestADiskWithoutInodesIsNoLockOut(t *testing.T) {
	t.Parallel()
	p, c, disk := onSmallDisk(t, "big")
	chunk := strings.Repeat("x", 100<<10)
	for range 100 {
		require.NoError(t, c.sendOnce("big", chunk))
	}
	ballast := filepath.Join(disk, "ballast")
	require.NoError(t, os.Mkdir(ballast, 0o700))
	for i := 0; os.WriteFile(filepath.Join(ballast, fmt.Sprint(i)), nil, 0o600) == nil; i++ {
		require.Less(t, i, 1000)
	}
	p.eventually("the node reports it", func() bool { return p.status(0).StorageFull })
	p.awaitLog(0, "free_inodes=")
	for range 3 { // Each is a new login.
		_, err := newTester(p.clients, rootPassword).do(protocol.CodePurgeTopic, topicOf("big"))
		require.NoError(t, err)
	}
	p.eventually("a checkpoint has freed the purged messages", func() bool {
		segments, _ := filepath.Glob(filepath.Join(p.dirs[0], "groups/*/segments/*.log"))
		return !slices.ContainsFunc(segments, func(name string) bool {
			info, err := os.Stat(name)
			return err == nil && info.Size() > 100<<10
		})
	})
	require.NoError(t, os.RemoveAll(ballast))
	p.ready(0)
	require.NoError(t, c.sendOnce("big", "again"))
}

// A node that is idle meets its full disk first when it hosts a new partition.
func TestNewPartitionsWaitForSpace(t *testing.T) {
	t.Parallel()
	disk := smallDisk(t, 64<<20)
	p := newProcessesAs(t, 3, layout{directory: func(i int) string {
		return filepath.Join([]string{t.TempDir(), t.TempDir(), disk}[i], "data")
	}})
	p.startAll()
	c := newTester(p.clients[:2], rootPassword)
	require.NoError(t, c.createTopic("old", 1, "persisted"))
	require.NoError(t, c.sendOnce("old", strings.Repeat("x", 100<<10)))
	p.eventually("the node counts its messages, its WAL and its reserve", func() bool {
		d := p.status(2).Disk
		return d.MessageBytes > 100<<10 && d.WALBytes > 0 && d.ReserveBytes > 0
	})
	assert.Greater(t, p.metric(2, `viewstamp_disk_used_bytes{cause="messages"}`), float64(100<<10))

	ballast := filepath.Join(disk, "ballast")
	fillDisk(t, ballast)
	require.NoError(t, c.createTopic("new", 40, "persisted"))
	p.awaitLog(2, "cause=other")
	require.NoError(t, c.sendOnce("new", "first"))
	require.NoError(t, os.Remove(ballast))
	p.ready(2)
	p.eventually("the node has the new partitions", func() bool {
		groups := p.status(2).Groups
		return len(groups) == 42 && groups[2].Messages == 1
	})
}

func TestANodeThatIsShortOfSpaceAppliesSizeLimitsAtOnce(t *testing.T) {
	t.Parallel()
	disk := smallDisk(t, 64<<20)
	p := newProcessesAs(t, 1, layout{
		directory: func(int) string { return filepath.Join(disk, "data") },
	})
	p.startReady(0, "env", "VIEWSTAMP_RUN_RETENTION=24h")
	c := newTester(p.clients, rootPassword)
	require.NoError(t, c.createTopic("s", 1, "persisted",
		protocol.TextOption(protocol.OptionMaxTopicSize, "8 MiB")))
	for range 150 { // This is more than the disk holds.
		require.NoError(t, c.sendOnce("s", strings.Repeat("x", 500<<10)))
	}
}
