package clientcmd_test

import (
	"sync"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
)

func TestConcurrentGrantsAndRevokesAllTakeEffect(t *testing.T) {
	t.Parallel()
	a := newNode(t).withTopic("orders")
	_, status := a.typed("secret\n", "user create ann")
	require.Equal(t, cli.StatusPassed, status)
	atOnce := func(lines ...string) {
		var all sync.WaitGroup
		for _, line := range lines {
			all.Go(func() {
				out, status := a.typed("", "user "+line)
				assert.Equal(t, cli.StatusPassed, status, out)
			})
		}
		all.Wait()
	}
	for range 3 {
		atOnce("grant ann send", "grant ann read_topic shop orders", "revoke ann poll",
			"revoke ann read_stream shop")
		assert.Regexp(t, `^.*\n\* +\* +send\n#\d+ +#\d+ +read_topic\n$`, a.ok("user permissions ann"))
		atOnce("revoke ann send", "revoke ann read_topic shop orders", "grant ann poll",
			"grant ann read_stream shop")
		assert.Regexp(t, `^.*\n\* +\* +poll\n#\d+ +\* +read_stream\n$`, a.ok("user permissions ann"))
	}
}
