package backup_test

import (
	"context"
	"fmt"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/batch"
	"github.com/viewstamp/viewstamp/impl/client"
	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/internal/broker/backup"
)

// interleaved lets other work happen before each query of a backup.
type interleaved struct {
	*client.Client
	before func()
}

func (c interleaved) Query(ctx context.Context, code protocol.Code, body []byte) ([]byte, error) {
	c.before()
	return c.Client.Query(ctx, code, body)
}

var (
	worker    = protocol.Consumer{Kind: protocol.Single, ID: protocol.Named("worker")}
	auditor   = protocol.Consumer{Kind: protocol.Single, ID: protocol.Named("auditor")}
	latecomer = protocol.Consumer{Kind: protocol.Single, ID: protocol.Named("latecomer")}
)

// pipeline has a worker that reads the topic jobs, and writes to orders. That topic is the older
// one and has a consumer too, so a backup copies it first.
type pipeline struct {
	t    *testing.T
	c    *client.Client
	jobs client.Partition
	done uint64
}

func newPipeline(t *testing.T) *pipeline {
	t.Helper()
	_, c, _ := first(t)
	p := &pipeline{t: t, c: c}
	p.jobs = client.Partition{Stream: orders.Stream, Topic: protocol.Named("jobs")}
	_, err := c.CreateTopic(t.Context(), orders.Stream, "jobs", 1)
	require.NoError(t, err)
	require.NoError(t, c.StoreOffset(t.Context(), orders, auditor, 0))
	p.work()
	return p
}

// work adds a job, writes its result, and commits it.
func (p *pipeline) work() {
	var b batch.Builder
	require.NoError(p.t, b.Append(batch.Message{Payload: []byte("job")}))
	_, err := p.c.Send(p.t.Context(), p.jobs, b.Bytes(), false)
	require.NoError(p.t, err)
	send(p.t, p.c, fmt.Sprint("result ", p.done))
	require.NoError(p.t, p.c.StoreOffset(p.t.Context(), p.jobs, worker, p.done))
	p.done++
}

func (p *pipeline) backUp(meanwhile func()) (name, summary string) {
	name = filepath.Join(p.t.TempDir(), "backup")
	summary, err := backup.CreateFrom(p.t.Context(), interleaved{p.c, meanwhile}, "first", name)
	require.NoError(p.t, err)
	return name, summary
}

func TestARestoreHasTheResultOfEachCommittedJob(t *testing.T) {
	t.Parallel()
	p := newPipeline(t)
	name, summary := p.backUp(func() {
		if p.work(); p.done > 4 { // The backup has read the offsets by then.
			require.NoError(t, p.c.StoreOffset(t.Context(), p.jobs, latecomer, p.done-1))
		}
	})
	assert.NotContains(t, summary, "warning")
	source, err := backup.Open(name)
	require.NoError(t, err)
	restored := restore(t, source)

	offset, found, err := restored.StoredOffset(t.Context(), p.jobs, worker, client.Linearizable)
	require.NoError(t, err)
	require.True(t, found, "the worker had committed before the backup began")
	assert.Contains(t, read(t, restored), fmt.Sprint("result ", offset.Stored))
	_, found, err = restored.StoredOffset(t.Context(), p.jobs, latecomer, client.Linearizable)
	require.NoError(t, err)
	assert.False(t, found)
}

func TestABackupWarnsOfJobsThatWereDeletedWhileItRan(t *testing.T) {
	t.Parallel()
	p := newPipeline(t)
	_, summary := p.backUp(func() {
		p.work()
		require.NoError(t, p.c.PurgeTopic(t.Context(), p.jobs.Stream, p.jobs.Topic))
	})
	assert.Contains(t, summary, `topic "jobs", partition 0) has deleted messages`)
}
