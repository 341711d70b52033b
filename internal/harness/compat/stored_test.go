package compat

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/klauspost/compress/zstd"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/harness/spawn"
	"github.com/viewstamp/viewstamp/internal/spec"
	"github.com/viewstamp/viewstamp/internal/tla/tlatest"
)

func TestTheStoredClusterOfEachReleaseOpensWhole(t *testing.T) {
	t.Parallel()
	forEachRelease(t, func(t *testing.T, release string) {
		c := startCluster(t, release)
		require.Empty(t, c.lostData())

		group, topic, user := c.ledger.Group, c.ledger.Topics[0], c.ledger.User
		var unread, read []string
		for partition, stored := range group.Stored {
			for offset := stored + 1; offset < topic.Messages[partition]; offset++ {
				unread = append(unread, fmt.Sprint(partition, offset))
			}
		}
		for _, m := range client[message](c.program, "group", "join", group.Stream, group.Topic,
			group.Name, "--limit", fmt.Sprint(len(unread))) {
			read = append(read, fmt.Sprint(m.Partition, m.Offset))
		}
		assert.ElementsMatch(t, unread, read, "the consumer group continues at its offsets")

		c.stdin = "new\n"
		send := []string{"client", "send", topic.Stream, topic.Name, "--partition", "0", "--json"}
		for _, reader := range []program{
			c.with("VIEWSTAMP_USER="+user.Name, "VIEWSTAMP_PASSWORD="+user.Password),
			c.with("VIEWSTAMP_PASSWORD=", "VIEWSTAMP_TOKEN="+user.Token),
		} {
			assert.Zero(t, reader.run("client", "poll", topic.Stream, topic.Name).status)
			assert.Equal(t, 1, reader.run(send...).status, "the stored user may not send")
		}
		assert.Contains(t, c.run(send...).stdout, fmt.Sprintf(`"first":%d`, topic.Messages[0]))

		// The negative control: the comparison notices an extra message and a lost topic.
		other := c.ledger.Topics[1]
		require.Zero(t, c.run("client", "topic", "delete", other.Stream, other.Name).status)
		assert.Equal(t, []string{
			"messages of " + topic.Name, "messages of " + other.Name, "options of " + other.Name,
			"offsets of " + c.ledger.Offsets[1].Consumer,
		}, c.lostData())
	})
}

func TestTheStoredClientOfEachReleaseWorks(t *testing.T) {
	t.Parallel()
	forEachStored(t, "client/main.go", func(t *testing.T, release, file string) {
		c := startCluster(t, release)
		program := filepath.Join(c.dir, "client")
		out, err := exec.CommandContext(t.Context(), "go", "build", "-o", program, file).CombinedOutput()
		require.NoError(t, err, "%s", out)
		assert.NotZero(t, spawn.Run(t, spawn.Command(program)).Status, "the negative control: no cluster")

		command := spawn.Command(program)
		command.Env = append(command.Env, c.env...)
		ended := spawn.Run(t, command)
		assert.Zero(t, ended.Status, ended.Stderr)
	})
}

func TestTheStoredBackupOfEachReleaseRestoresWhole(t *testing.T) {
	t.Parallel()
	forEachStored(t, "cluster.backup.zst", func(t *testing.T, release, file string) {
		c := newCluster(t, release)
		backup := decompress(t, file)
		require.NoError(t, os.WriteFile(filepath.Join(c.dir, "whole"), backup, 0o600))
		require.NoError(t, os.WriteFile(filepath.Join(c.dir, "cut"), cutShort(backup), 0o600))
		assert.Equal(t, 1, c.run("backup", "verify", "cut").status, "the negative control")

		restore := c.run("backup", "restore", "--from", "whole", "d0", "d1", "d2")
		require.Zero(t, restore.status, restore.stderr)
		name := regexp.MustCompile(`cluster.name = "(.*)"`).FindStringSubmatch(restore.stdout)
		require.NotNil(t, name, restore.stdout)
		c.ledger.Cluster, c.ledger.MembersChanged = name[1], false
		c = c.serve()
		assert.Empty(t, c.lostData())
		topic := c.ledger.Topics[0]
		reader := c.with("VIEWSTAMP_PASSWORD=", "VIEWSTAMP_TOKEN="+c.ledger.User.Token)
		assert.Zero(t, reader.run("client", "poll", topic.Stream, topic.Name).status)
	})
}

func TestTheRecordedStatesOfEachReleaseOpenWhole(t *testing.T) {
	t.Parallel()
	forEachStored(t, "run.states.jsonl", func(t *testing.T, _, file string) {
		p := newProgram(t)
		assert.Equal(t, len(lines(t, file))-1,
			figure(t, p.run("trace", "conform", "--json", p.copyIn(file, nil)), "events"))
		assert.NotZero(t, p.run("trace", "conform", p.copyIn(file, cutShort)).status)
	})
}

func TestTheStoredBehaviourOfEachReleaseOpensWhole(t *testing.T) {
	t.Parallel()
	forEachStored(t, "election/behaviour-00001.jsonl", func(t *testing.T, _, file string) {
		if _, err := exec.LookPath("javac"); err != nil && os.Getenv("CI") == "" {
			t.Skip("a user's spec needs a JDK")
		}
		p := newProgram(t)
		folder, err := filepath.Abs(filepath.Dir(file))
		require.NoError(t, err)
		conform := func(edit func([]byte) []byte) result {
			return p.run("trace", "conform", "--json", "--spec", folder, p.copyIn(file, edit))
		}
		assert.Equal(t, len(lines(t, file))-1, figure(t, conform(nil), "events"))
		assert.Equal(t, 1, conform(func(text []byte) []byte {
			return bytes.Replace(text, []byte(`"args":["n1"]`), []byte(`"args":["n3"]`), 1)
		}).status, "the negative control")
	})
}

// withExampleReplica returns a program whose folder has the example replica in Go, as "node".
func withExampleReplica(t *testing.T) program {
	t.Helper()
	p := newProgram(t)
	out, err := exec.CommandContext(t.Context(), "go", "build", "-o",
		filepath.Join(p.dir, "node"), root+"/examples/go").CombinedOutput()
	require.NoError(t, err, "%s", out)
	return p
}

// A schedule with an outage has version 2. The paper's protocol stalls under this one.
func TestTheSavedOutageOfEachReleaseReplays(t *testing.T) {
	t.Parallel()
	forEachStored(t, "outage.schedule.json", func(t *testing.T, _, file string) {
		p := withExampleReplica(t)
		stalled := p.run("test", "--exec", "./node", "--replay", p.copyIn(file, nil))
		assert.Equal(t, 1, stalled.status, stalled.stderr)
		assert.Contains(t, stalled.stdout, "progress-with-one-way-cut")
		cut := p.run("test", "--exec", "./node", "--replay", p.copyIn(file, cutShort))
		assert.Equal(t, 2, cut.status, "the negative control")
	})
}

func TestTheSavedScheduleOfEachReleaseReplays(t *testing.T) {
	t.Parallel()
	forEachStored(t, "failure.schedule.json", func(t *testing.T, _, file string) {
		p := withExampleReplica(t)
		schedule := p.copyIn(file, nil)
		broken := p.run("test", "--exec", "./node transfer_truncates", "--replay", schedule)
		assert.Equal(t, 1, broken.status, broken.stderr)
		assert.Contains(t, broken.stdout, "committed-ops-survive")
		assert.NotEqual(t, 1, p.run("test", "--exec", "./node", "--replay", schedule).status,
			"the negative control: a correct replica")
	})
}

// A schedule with damage has version 3. Its replica acts as a new one after a lost disk.
func TestTheSavedDamageOfEachReleaseReplays(t *testing.T) {
	t.Parallel()
	forEachStored(t, "damage/lost-disk.json", func(t *testing.T, _, file string) {
		if _, err := exec.LookPath("python3"); err != nil && os.Getenv("CI") == "" {
			t.Skip("the stored replica needs Python")
		}
		p := newProgram(t)
		require.NoError(t, os.CopyFS(p.dir, os.DirFS(filepath.Dir(file))))
		broken := p.run("test", "--exec", "python3 -B node.py", "--replay", filepath.Base(file))
		assert.Equal(t, 1, broken.status, broken.stderr)
		assert.Contains(t, broken.stdout, "committed-ops-survive")
		cut := p.run("test", "--exec", "python3 -B node.py", "--replay", p.copyIn(file, cutShort))
		assert.Equal(t, 2, cut.status, "the negative control")
	})
}

func TestTheStoredRunOfEachReleasePlays(t *testing.T) {
	t.Parallel()
	forEachStored(t, "stored.run", func(t *testing.T, _, file string) {
		p := newProgram(t)
		played := p.run("trace", "play", p.copyIn(file, nil))
		assert.Zero(t, played.status, "%s%s", played.stdout, played.stderr)
		assert.NotZero(t, p.run("trace", "play", p.copyIn(file, cutShort)).status,
			"the negative control")
	})
}

// figure returns a counter of the only check in a JSON report.
func figure(t *testing.T, r result, name string) int {
	t.Helper()
	require.Zero(t, r.status, "%s%s", r.stdout, r.stderr)
	var report struct {
		Checks []struct{ Figures map[string]float64 }
	}
	require.NoError(t, json.Unmarshal([]byte(r.stdout), &report))
	require.Len(t, report.Checks, 1)
	return int(report.Checks[0].Figures[name])
}

// cutShort is the damage of the negative controls: the file ends within its last record.
func cutShort(content []byte) []byte { return content[:len(content)-10] }

func TestTheStoredTraceAndHistoryOfEachReleaseOpenWhole(t *testing.T) {
	t.Parallel()
	forEachRelease(t, func(t *testing.T, release string) {
		p := newProgram(t)
		trace := filepath.Join("testdata", release, "run.trace.jsonl.zst")
		events := bytes.Count(decompress(t, trace), []byte("\n")) - 1
		assert.Equal(t, events,
			figure(t, p.run("trace", "conform", "--json", p.copyIn(trace, nil)), "events"))
		assert.NotZero(t, p.run("trace", "conform", p.copyIn(trace, cutShort)).status)

		history := filepath.Join("testdata", release, "run.history.jsonl")
		assert.Equal(t, len(lines(t, history))-2, // Without the header and the end mark.
			figure(t, p.run("lin", "check", "--json", p.copyIn(history, nil)), "operations"))
		assert.NotZero(t, p.run("lin", "check", p.copyIn(history, cutShort)).status)
	})
}

// A trace with a change of members need not pass, because release 0.3.0 could check it only against
// invariants. It must not be rejected.
func TestTheStoredTraceWithEpochsOfEachReleaseOpensWhole(t *testing.T) {
	t.Parallel()
	forEachStored(t, "members.trace.jsonl.zst", func(t *testing.T, _, file string) {
		p := newProgram(t)
		verdict := p.run("trace", "conform", p.copyIn(file, nil))
		assert.Contains(t, []int{0, 3}, verdict.status, "%s%s", verdict.stdout, verdict.stderr)
		shown := p.run("trace", "show", p.copyIn(file, nil)).stdout
		assert.Contains(t, shown, "epoch=1")
		assert.NotEqual(t, shown, p.run("trace", "show", p.copyIn(file, cutShort)).stdout,
			"the negative control")
	})
}

// deletedCfgs matches the cfgs of the modules Journal, JournalGroups and Transfer, which are gone.
var deletedCfgs = regexp.MustCompile(`^(journal|groups|transfer)-`)

// A search goes on, or starts again if its module has changed or has no Go model.
func TestEachSavedSearchOfEachReleaseGivesItsVerdict(t *testing.T) {
	t.Parallel()
	manifest, err := spec.Read()
	require.NoError(t, err)
	forEachRelease(t, func(t *testing.T, release string) {
		p := newProgram(t)
		files, err := filepath.Glob(filepath.Join("testdata", release, "searches", "*.search*"))
		require.NoError(t, err)
		require.NotEmpty(t, files)
		for _, file := range files {
			name, _, _ := strings.Cut(filepath.Base(file), ".search")
			cfg, err := manifest.Lookup(name)
			if deletedCfgs.MatchString(name) {
				require.ErrorContains(t, err, "unknown cfg")
				continue
			}
			require.NoError(t, err)
			t.Run(cfg.Name, func(t *testing.T) {
				if cfg.Tier == spec.TierNever {
					tlatest.Tools(t)
				}
				p := p
				p.t = t
				saved := p.copyIn(file, nil)
				assert.Equal(t, cfg.Distinct, figure(t, p.run("check", "--json", "--cfg", cfg.Name,
					"--resume", saved, "--save", saved+".next"), "distinct"))
			})
		}
		assert.NotZero(t, p.run("check", "--cfg", "ci-110", "--resume", p.copyIn(files[0], nil)).status,
			"the negative control: the search of another cfg")
	})
}

func writeFacts(t *testing.T, name string, facts []string) {
	t.Helper()
	text := []byte(strings.Join(facts, "\n") + "\n")
	if filepath.Ext(name) == ".zst" {
		encoder, err := zstd.NewWriter(nil)
		require.NoError(t, err)
		text = encoder.EncodeAll(text, nil)
	}
	require.NoError(t, os.WriteFile(filepath.Join("testdata", *record, name), text, 0o600))
}
