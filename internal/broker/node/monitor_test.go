package node_test

import (
	"net/http"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/batch"
	"github.com/viewstamp/viewstamp/impl/client"
	"github.com/viewstamp/viewstamp/impl/protocol"
)

const deployment = "../../../examples/deploy/"

func TestTheCountersOfTheOtherPartitionsNeverFall(t *testing.T) {
	t.Parallel()
	p, c := alone(t, "[monitor]\npartitions_max = 1\n")
	fill := func(topic string, messages int) {
		_, err := c.CreateTopic(t.Context(), inS.Stream, topic, 1)
		require.NoError(t, err)
		var b batch.Builder
		for range messages {
			require.NoError(t, b.Append(batch.Message{Payload: []byte("m")}))
		}
		to := client.Partition{Stream: inS.Stream, Topic: protocol.Named(topic)}
		_, err = c.Send(t.Context(), to, b.Bytes(), false)
		require.NoError(t, err)
	}
	const series = `_appended_messages_total{group="",partition="other",stream="",topic=""} `
	fill("a", 50)
	fill("b", 2)
	fill("c", 1)
	assert.Contains(t, p.metrics(0), series+"53\n")
	for _, topic := range []string{"b", "t"} { // The second deletion gives "a" a series of its own.
		require.NoError(t, c.DeleteTopic(t.Context(), inS.Stream, protocol.Named(topic)))
		assert.Contains(t, p.metrics(0), series+"53\n")
	}
	fill("d", 4)
	assert.Contains(t, p.metrics(0), series+"57\n")
}

func TestMetricsNamePartitionsAndConsumersWithinABound(t *testing.T) {
	t.Parallel()
	p, c := alone(t, "[monitor]\npartitions_max = 2\npprof = true\n")
	require.NoError(t, c.CreatePartitions(t.Context(), inS.Stream, inS.Topic, 4))
	_, err := c.CreateGroup(t.Context(), inS.Stream, inS.Topic, "billing")
	require.NoError(t, err)
	for range 3 {
		require.NoError(t, sendBytes(t, c, 100))
	}
	audit := protocol.Consumer{Kind: protocol.Single, ID: protocol.Named("audit")}
	require.NoError(t, c.StoreOffset(t.Context(), inS, audit, 0))
	p.eventually("all partitions have started", func() bool {
		s := p.status(0)
		return s.Ready && len(s.Groups) == 6
	})
	text := p.metrics(0)
	const place = `partition="0",stream="s",topic="t"}`
	for _, series := range []string{
		`partition_messages{group="1",` + place + " 3",
		`partition_appended_messages_total{group="1",` + place + " 3",
		`replica_lag_ops{group="1",` + place + " 0",
		`consumer_lag_messages{consumer="audit",group="1",kind="consumer",` + place + " 2",
		`consumer_lag_messages{consumer="billing",group="1",kind="group",` + place + " 3",
		`partition_messages{group="",partition="other",stream="",topic=""} 0`,
		`request_duration_seconds_count{kind="send"} 3`,
		"groups 6",
	} {
		assert.Contains(t, text, "\nviewstamp_"+series+"\n")
	}
	for _, name := range []string{
		"commit_duration_seconds_count", "wal_fsync_duration_seconds_count", "partition_size_bytes",
		"partition_written_bytes_total", "partition_commit_duration_seconds_count",
	} {
		assert.Regexp(t, `\nviewstamp_`+name+`(\{group="1".*\})? [1-9]`, text)
	}
	for _, name := range []string{"partition_messages{", "consumer_lag_messages{", "view{"} {
		assert.Equal(t, 3, strings.Count(text, "\nviewstamp_"+name), name)
	}
	code, _ := p.get(0, "/debug/pprof/heap")
	assert.Equal(t, http.StatusOK, code)

	// A cluster of one node without TLS has no series of peers or certificates.
	text += "\nviewstamp_mesh_connected \nviewstamp_mesh_relayed \nviewstamp_mesh_unstable " +
		"\nviewstamp_clock_offset_seconds \nviewstamp_certificate_expiry_timestamp_seconds " +
		"\nviewstamp_certificate_expires_soon "
	const manual = "../../../docs/broker/"
	for _, file := range []string{
		deployment + "alerts.yml", manual + "monitor.md", manual + "troubleshoot.md",
	} {
		content, err := os.ReadFile(file)
		require.NoError(t, err)
		for _, name := range regexp.MustCompile(`viewstamp_\w+`).FindAllString(string(content), -1) {
			assert.Regexp(t, `\n(# TYPE )?`+name+`[ {]`, text, file)
		}
	}
}

func TestAlertRulesPassPromtool(t *testing.T) {
	t.Parallel()
	if _, err := exec.LookPath("promtool"); err != nil {
		t.Skip("needs promtool, from the prometheus package")
	}
	for _, arguments := range [][]string{
		{"check", "rules", deployment + "alerts.yml"}, {"test", "rules", "testdata/alerts_test.yml"},
	} {
		out, err := exec.CommandContext(t.Context(), "promtool", arguments...).CombinedOutput()
		assert.NoError(t, err, "%s", out)
	}
}

func TestTheSystemdUnitIsValid(t *testing.T) {
	t.Parallel()
	if _, err := exec.LookPath("systemd-analyze"); err != nil {
		t.Skip("needs systemd-analyze")
	}
	unit, err := os.ReadFile(deployment + "viewstamp.service")
	require.NoError(t, err)
	self, err := os.Executable() // The check requires the programs to exist.
	require.NoError(t, err)
	file := t.TempDir() + "/viewstamp.service"
	text := strings.NewReplacer("/usr/local/bin/viewstamp", self, "=kill", "="+self)
	require.NoError(t, os.WriteFile(file, []byte(text.Replace(string(unit))), 0o644))
	out, err := exec.CommandContext(t.Context(), "systemd-analyze", "verify", file).CombinedOutput()
	require.NoError(t, err, "%s", out)
	assert.NotContains(t, string(out), "viewstamp.service", "a key is unknown or has a wrong value")
}

func TestTheLogTellsWhatHappensAndACleanRestartHasNoWarning(t *testing.T) {
	t.Parallel()
	p := started(t, 3)
	c := newTester(p.clients[:1], rootPassword)
	require.NoError(t, c.createTopic("s", 1, "replicated"))
	_, err := c.do(protocol.CodeCreateUser,
		&protocol.CreateUser{Name: "ann\n", Password: "hunter2", Status: protocol.UserActive})
	require.NoError(t, err)
	assert.Regexp(t, `change=create_topic by_user=0 \S+ stream=s name=t`, p.logOf(0))
	assert.Regexp(t, `change=create_user .* name="ann\\n"`, p.logOf(0))
	assert.NotContains(t, p.logOf(0), "hunter2")
	code, _ := p.get(0, "/debug/pprof/heap")
	assert.Equal(t, http.StatusNotFound, code)

	p.ready(2)
	p.stop(2)
	p.awaitLog(0, `msg="a peer has shut down" replica=2`)
	require.NoError(t, c.sendOnce("s", "missed"))
	p.startReady(2)
	p.awaitLog(0, `msg="a peer is back" replica=2`)
	p.eventually("the catch-up is logged", func() bool {
		return regexp.MustCompile(`(repairing the log|state transfer).* group=1`).MatchString(p.logOf(2))
	})
	// A busy machine can make any node suspect a peer, a link or a disk.
	suspicion := regexp.MustCompile(`WARN msg="(lost a peer|a peer keeps|the link to|the disk )`)
	rest := suspicion.ReplaceAllString(p.logOf(2), "")
	assert.NotRegexp(t, "level=(WARN|ERROR)", rest)

	primary := int(p.group(2, 0).Primary)
	other := (primary + 1) % 3
	views := strings.Count(p.logOf(other), `msg="view started" group=0`)
	p.kill(primary)
	p.awaitLog(other, `level=WARN msg="lost a peer"`)
	p.eventually("the next view is logged", func() bool {
		return strings.Count(p.logOf(other), `msg="view started" group=0`) > views
	})
}
