package clientcmd_test

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/cmd/internal/cli/clitest"
	"github.com/viewstamp/viewstamp/impl/client/clienttest"
	"github.com/viewstamp/viewstamp/impl/protocol"
)

func TestAGroupSkipsItsBacklogAndGoesBackToATime(t *testing.T) {
	t.Parallel()
	a := newNode(t).withTopic("jobs --partitions 3 --option keep_unread=true")
	a.ok("group create shop jobs pool")
	a.ok("send shop jobs --partition 1", clitest.Write(t, "lines", "only\n"))
	a.ok("send shop jobs --partition 0", clitest.Write(t, "lines", "a\nb\n"))
	a.ok("send shop jobs --partition 0", clitest.Write(t, "lines", "c\n"))
	var polled struct{ Messages []struct{ Timestamp string } }
	require.NoError(t, json.Unmarshal([]byte(a.ok("poll shop jobs --json")), &polled))
	timeOfC := polled.Messages[2].Timestamp
	assert.Equal(t, "0/2  c\n", a.ok("poll shop jobs --from", timeOfC))

	for _, c := range []struct {
		store, offsets string
		warnings       int
	}{
		{"last", "0 2 1 0 2 none", 0},
		{timeOfC, "0 1 1 0 2 none", 0},
		{"2001-01-01 00:00:00+02:00", "0 none 1 none 2 none", 2},
		{"1960-01-01t00:00:00z", "0 none 1 none 2 none", 2},
		{time.Now().Add(30 * time.Second).Format(time.RFC3339), "0 2 1 0 2 none", 0},
	} {
		// A group is protected without an offset too.
		for who, warnings := range map[string]int{"--group pool": 0, "--consumer lone": c.warnings} {
			status, stdout, stderr := a.do("offset shop jobs "+who+" --store", c.store)
			require.Zero(t, status, stderr)
			assert.Equal(t, c.offsets, strings.Join(strings.Fields(stdout)[2:], " "), c.store)
			assert.Equal(t, warnings, strings.Count(stderr, "keep_unread does not protect"), c.store)
		}
	}
	assert.Contains(t, a.fails("offset shop jobs --group pool --store 1"), "need --partition")
	assert.Contains(t, a.fails("offset shop jobs --group pool --store last --partition -2"),
		"expected 0 or more")
	assert.Contains(t, a.fails("offset shop jobs --group pool --store 2027-01-31"), "RFC 3339")

	_, _, stderr := a.do("lag shop jobs")
	assert.Empty(t, stderr)
	_, _, stderr = a.do("lag shop jobs --consumer lone")
	assert.Contains(t, stderr, `"lone" has no stored offset in 1 of 3 partitions`)
	a.ok("topic update shop jobs --option keep_unread=false")
	_, _, stderr = a.do("lag shop jobs --consumer lone")
	assert.Empty(t, stderr)
}

func TestStoringAFutureTimeIsRefused(t *testing.T) {
	t.Parallel()
	a := newNode(t).withTopic("jobs --partitions 2")
	a.ok("send shop jobs", clitest.Write(t, "lines", "a\nb\n"))
	const store = "offset shop jobs --consumer c --store"
	in := func(ahead time.Duration) string { return time.Now().Add(ahead).Format(time.RFC3339) }
	for _, ahead := range []time.Duration{5 * time.Minute, 14 * time.Hour} {
		assert.Contains(t, a.fails(store, in(ahead)), "is in the future")
	}
	assert.Equal(t, 2, strings.Count(a.ok("offset shop jobs --consumer c"), "none"))
	a.ok(store, in(-time.Hour))
	a.ok(store, in(50*time.Second))
}

func TestAPartialChangeOfOffsetsExitsWith3(t *testing.T) {
	t.Parallel()
	a := newAsked(t).withTopic("jobs --partitions 2")
	a.ok("send shop jobs", clitest.Write(t, "lines", "a\nb\n"))
	refusal := clienttest.Fault{Code: protocol.CodeStoreOffset, Status: protocol.StatusUnauthorized}
	a.cluster.Inject(refusal)
	status, _, _ := a.do("offset shop jobs --consumer c --store last")
	assert.Equal(t, 1, status)

	a.cluster.Inject(clienttest.Fault{Code: protocol.CodeStoreOffset})
	a.cluster.Inject(refusal)
	status, _, stderr := a.do("offset shop jobs --consumer c --store last")
	assert.Equal(t, 3, status)
	assert.Contains(t, stderr, "those below partition 1")
}
