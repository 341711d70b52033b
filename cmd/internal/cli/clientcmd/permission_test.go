package clientcmd_test

import (
	"sync"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
)

// atOnce runs commands concurrently, and requires that each succeeds.
func (a *asked) atOnce(lines ...string) {
	var all sync.WaitGroup
	for _, line := range lines {
		all.Go(func() {
			out, status := a.typed("", line)
			assert.Equal(a.t, cli.StatusPassed, status, out)
		})
	}
	all.Wait()
}

func TestConcurrentGrantsAndRevokesAllTakeEffect(t *testing.T) {
	t.Parallel()
	a := newNode(t).withTopic("orders")
	_, status := a.typed("secret\n", "user create ann")
	require.Equal(t, cli.StatusPassed, status)
	for range 3 {
		a.atOnce("user grant ann send", "user grant ann read_topic shop orders",
			"user revoke ann poll", "user revoke ann read_stream shop")
		assert.Regexp(t, `^.*\n\* +\* +send\n#\d+ +#\d+ +read_topic\n$`, a.ok("user permissions ann"))
		a.atOnce("user revoke ann send", "user revoke ann read_topic shop orders",
			"user grant ann poll", "user grant ann read_stream shop")
		assert.Regexp(t, `^.*\n\* +\* +poll\n#\d+ +\* +read_stream\n$`, a.ok("user permissions ann"))
	}
}

func TestAnUpdateOfATopicByItsIDUndoesNoRename(t *testing.T) {
	t.Parallel()
	a := newNode(t).withTopic("orders")
	for _, name := range []string{"first", "second", "third", "fourth", "fifth", "sixth"} {
		a.atOnce("topic update shop #1 --option message_expiry=1h", "topic update shop #1 --name "+name,
			"topic update shop #1 --option message_expiry=2h")
		assert.Contains(t, a.ok("topic list shop"), name)
	}
}
