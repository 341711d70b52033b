//go:build linux

package membercmd_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/klauspost/compress/zstd"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/harness/meshtest"
	"github.com/viewstamp/viewstamp/internal/harness/spawn"
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/util/longtest"
)

// partitionsVariable sets the number of partitions under load. "make members" sets 1,000.
const partitionsVariable = "VIEWSTAMP_PARTITIONS"

func partitionCount() int {
	if n, err := strconv.Atoi(os.Getenv(partitionsVariable)); err == nil {
		return n
	}
	return 50
}

// changePatience stops a change of members that hangs. Every partition moves by itself, so the
// limit grows with their number. On two cores, a fifth node can need four minutes for 1,000.
func changePatience() time.Duration {
	const partitionsPerPatience = 250
	return spawn.Patience * time.Duration(max(1, partitionCount()/partitionsPerPatience))
}

// operator changes the members of a cluster under load.
type operator struct {
	*cluster
	load *load
	// kills makes each step kill a node. steps counts the steps so far.
	kills bool
	steps int
	// longest is the longest send of all steps.
	longest time.Duration
}

// step runs "viewstamp member". The victims of the kills take turns, and one kill in two waits
// until the groups have begun to move.
func (o *operator) step(leaving *process, args ...string) {
	began, version := time.Now(), o.list().Version
	args = o.asRoot(append([]string{"member"}, args...)...)
	ended := make(chan string, 1)
	go func() {
		exit, stdout, stderr := o.executeWithin(changePatience(), args...)
		ended <- fmt.Sprintf("exit status %d\n%s%s", exit, stdout, stderr)
	}()
	o.steps++
	if o.kills {
		victim := o.nodes[len(o.nodes)-1-o.steps%len(o.nodes)]
		if args[1] != "remove" {
			version += uint64(o.steps % 2)
		}
		spawn.Eventually(o.t, "the change begins", func() bool { return o.list().Version > version })
		time.Sleep(rand.N(100 * time.Millisecond))
		victim.Kill()
		time.Sleep(rand.N(time.Second))
		o.start(victim)
	}
	outcome := <-ended
	require.True(o.t, strings.HasPrefix(outcome, "exit status 0"), "%v: %s", args, outcome)
	if leaving != nil {
		leaving.Wait()
		require.Contains(o.t, leaving.Log(), "removed from the cluster")
		o.forget(leaving)
	}
	took := time.Since(began)
	o.load.advance()
	o.ready()
	longest := time.Duration(o.load.longest.Swap(0))
	o.longest = max(o.longest, longest)
	o.t.Logf("%-7s to %d nodes in %4.1f s; the longest send took %.2f s", args[1], len(o.nodes),
		took.Seconds(), longest.Seconds())
}

// cycle grows the cluster to five nodes, shrinks it to three, and replaces each of those.
func (o *operator) cycle() {
	for len(o.nodes) < 5 {
		p := o.joiner()
		o.step(nil, "add", "--mesh", p.Mesh, "--client", p.Client)
	}
	for _, p := range slices.Clone(o.nodes[3:]) {
		o.step(p, "remove", o.number(p))
	}
	for _, old := range slices.Clone(o.nodes) {
		p := o.joiner()
		o.step(old, "replace", o.number(old), "--mesh", p.Mesh, "--client", p.Client)
	}
	o.load.verify()
	report := o.list()
	require.Len(o.t, report.Members, 3)
	for _, p := range o.nodes {
		require.Equal(o.t, members.RoleVoter, report.At(p.Mesh).Role)
	}
}

func TestClusterGrowsShrinksAndIsReplacedThroughKills(t *testing.T) {
	longtest.Skip(t)
	c := newCluster(t).format()
	(&operator{cluster: c, load: c.startLoad(partitionCount()), kills: true}).cycle()
}

// BenchmarkPause reports the longest time that any send waits during nine changes without a kill.
func BenchmarkPause(b *testing.B) {
	c := newCluster(b).format()
	o := &operator{cluster: c, load: c.startLoad(partitionCount())}
	o.cycle()
	afterLastStep := time.Duration(o.load.longest.Load())
	b.ReportMetric(max(o.longest, afterLastStep).Seconds(), "s-longest-send")
}

// stored is the part of a release's cluster.json that this test needs.
type stored struct {
	Cluster      string
	ClusterKey   string `json:"cluster_key"`
	RootPassword string `json:"root_password"`
	WALFile      string `json:"wal_file"`
	Topics       []struct{ Stream, Name string }
	// MembersChanged reports that the directories have a member list.
	MembersChanged bool `json:"members_changed"`
}

func TestStoredClusterOfEachReleaseChangesItsMembers(t *testing.T) {
	longtest.Skip(t)
	ledgers, err := filepath.Glob("../../../../internal/harness/compat/testdata/*/cluster.json")
	require.NoError(t, err)
	require.NotEmpty(t, ledgers)
	for _, file := range ledgers {
		release := filepath.Dir(file)
		t.Run(filepath.Base(release), func(t *testing.T) {
			// Each release takes minutes, so the long tests would grow with their number.
			if filepath.Base(release) != meshtest.LastRelease && os.Getenv(partitionsVariable) == "" {
				t.Skip("an earlier release; make members runs it")
			}
			var s stored
			text, err := os.ReadFile(file)
			require.NoError(t, err)
			require.NoError(t, json.Unmarshal(text, &s))
			c := newCluster(t)
			c.name, c.key, c.password, c.walFile = s.Cluster, s.ClusterKey, s.RootPassword, s.WALFile
			c.found(3, func(replica int, dir string) {
				unpack(t, filepath.Join(release, fmt.Sprintf("d%d.tar.zst", replica)), dir)
			})
			c.ready()
			before := c.messages(s)
			if s.MembersChanged { // The stored list has the ports of the run that made it.
				for i, p := range c.nodes {
					c.must("member", "address", fmt.Sprint(i), "--mesh", p.Mesh, "--client", p.Client)
				}
			}
			spawn.Eventually(t, "the cluster has enabled level 7 by itself", func() bool {
				return strings.Contains(c.must("level"), "enabled   level 7")
			})
			(&operator{cluster: c, load: c.startLoad(partitionCount()), kills: true}).cycle()
			require.Equal(t, before, c.messages(s))
		})
	}
}

func unpack(t *testing.T, archive, dir string) {
	t.Helper()
	packed, err := os.ReadFile(archive)
	require.NoError(t, err)
	content, err := zstd.NewReader(bytes.NewReader(packed))
	require.NoError(t, err)
	defer content.Close()
	tar := exec.CommandContext(t.Context(), "tar", "-x", "--strip-components=1", "-C", dir)
	tar.Stdin = content
	out, err := tar.CombinedOutput()
	require.NoError(t, err, "%s", out)
}

// messages returns a sorted line for each message that a release has stored.
func (c *cluster) messages(s stored) (lines []string) {
	for _, topic := range s.Topics {
		out := c.must("client", "--json", "tail", topic.Stream, topic.Name, "--from", "first")
		lines = slices.AppendSeq(lines, strings.Lines(out))
	}
	require.Greater(c.t, len(lines), 100)
	slices.Sort(lines)
	return lines
}
