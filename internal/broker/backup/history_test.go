package backup_test

import (
	"context"
	"encoding/binary"
	"net"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/client"
	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/internal/broker/backup"
)

// lateMetadata lets other work happen before a backup's third read of the metadata, which follows
// the copies of the partitions.
type lateMetadata struct {
	*client.Client
	reads  int
	before func()
}

func (c *lateMetadata) Query(ctx context.Context, code protocol.Code, body []byte) ([]byte, error) {
	if group := binary.LittleEndian.Uint64(body); group == 0 {
		c.reads++
		if c.reads == 3 {
			c.before()
		}
	}
	return c.Client.Query(ctx, code, body)
}

func TestADeletionDuringABackupTakesNoMessageOfTheRestoredCluster(t *testing.T) {
	t.Parallel()
	_, c, _ := first(t)
	require.NoError(t, c.DeleteTopic(t.Context(), orders.Stream, orders.Topic))
	_, err := c.CreateTopic(t.Context(), orders.Stream, "orders", 1,
		protocol.TextOption("segment_size", "1048576"))
	require.NoError(t, err)
	send(t, c, "hello")
	fill := func(c *client.Client) {
		for range 5 {
			send(t, c, strings.Repeat("x", 400_000))
		}
	}
	name := filepath.Join(t.TempDir(), "backup")
	_, err = backup.CreateFrom(t.Context(), &lateMetadata{Client: c, before: func() {
		fill(c)
		require.NoError(t, c.DeleteSegments(t.Context(), orders, 100))
	}}, "first", name)
	require.NoError(t, err)
	require.Less(t, len(read(t, c)), 5)

	source, err := backup.Open(name)
	require.NoError(t, err)
	restored := restore(t, source)
	fill(restored)
	// A local read waits for a deletion that is due.
	polled, err := restored.Poll(t.Context(), orders, protocol.Consumer{},
		client.PollFrom{Strategy: protocol.FromFirst}, 1, false, client.Local)
	require.NoError(t, err)
	assert.Zero(t, polled.Messages[0].Offset)
}

// Both clusters come from the same backup, so they have the same name and the same views.
func TestACommitDoesNotCountInARestoredCluster(t *testing.T) {
	t.Parallel()
	_, c, _ := first(t)
	name := filepath.Join(t.TempDir(), "backup")
	_, err := backup.Create(t.Context(), c, name)
	require.NoError(t, err)
	var address atomic.Pointer[string]
	restoreWith := func(text string) (stop func()) {
		source, err := backup.Open(name)
		require.NoError(t, err)
		restored, stop := restoreUntil(t, source)
		send(t, restored, text)
		roster, err := restored.Roster(t.Context())
		require.NoError(t, err)
		address.Store(new(addressOf(roster.Members[0])))
		return stop
	}
	stop := restoreWith("lost")
	application, err := client.Open(t.Context(), client.Options{
		Addresses: []string{*address.Load()}, User: "root", Password: "secret",
		Dial: func(ctx context.Context, _ string) (net.Conn, error) {
			return new(net.Dialer).DialContext(ctx, "tcp", *address.Load())
		},
	})
	require.NoError(t, err)
	defer application.Close()
	consumer := application.NewConsumer(orders, client.ConsumerOptions{ID: worker})
	_, err = consumer.Poll(t.Context())
	require.NoError(t, err)
	stop()
	restoreWith("new")

	require.ErrorIs(t, consumer.Commit(t.Context()), client.ErrAhead)
	messages, err := consumer.Poll(t.Context())
	require.NoError(t, err)
	require.Len(t, messages, 2, "it has stored no offset")
	assert.Equal(t, "new", string(messages[1].Payload))
}
