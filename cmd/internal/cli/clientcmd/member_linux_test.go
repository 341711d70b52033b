package clientcmd_test

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/cmd/internal/cli/clitest"
	"github.com/viewstamp/viewstamp/internal/util/longtest"
)

// A member whose output is lost has not committed it, so the next member prints it again.
func TestAMemberCommitsOnlyWhatWasWrittenOut(t *testing.T) {
	t.Parallel()
	a := newNode(t).withTopic("orders --partitions 1")
	a.ok("group create shop orders billing")
	a.ok("send shop orders", clitest.Write(t, "lines", strings.Repeat("message\n", 1000)))
	join := func(stdout io.Writer) int {
		line := strings.Fields("client group join shop orders billing --limit 1000")
		ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
		defer cancel()
		return program.Run(ctx, append(line, a.flags...), stdout, io.Discard)
	}
	r, w, err := os.Pipe()
	require.NoError(t, err)
	go func() { // It is head -1.
		_, _ = r.Read(make([]byte, 4096))
		_ = r.Close()
	}()
	assert.Equal(t, cli.StatusPassed, join(w))
	require.NoError(t, w.Close())
	require.Equal(t, cli.StatusUndecided, join(fullDisk{errors.New("no space left")}))
	assert.Equal(t, "MEMBER  PARTITIONS\n", a.ok("group show shop orders billing"))
	a.ok("send shop orders", clitest.Write(t, "more", "last\n"))
	require.Equal(t, "0/0  message\n", a.ok("group join shop orders billing --limit 1"))
	assert.Equal(t, "0/1  message\n", a.ok("group join shop orders billing --limit 1"))
}

// pipedMember sends a message to a new group, and starts a member that writes to a pipe. The
// function closes the pipe's reader, requires the member to end, and returns its standard error.
func pipedMember(a *asked) (*bufio.Reader, func() string) {
	t := a.t
	a.withTopic("orders")
	a.ok("group create shop orders billing")
	a.ok("send shop orders", clitest.Write(t, "lines", "one\n"))
	r, w, err := os.Pipe()
	require.NoError(t, err)
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	t.Cleanup(cancel)
	var stderr bytes.Buffer
	ended := make(chan int, 1)
	go func() {
		line := strings.Fields("client group join shop orders billing")
		ended <- program.Run(ctx, append(line, a.flags...), w, &stderr)
		_ = w.Close()
	}()
	return bufio.NewReader(r), func() string {
		require.NoError(t, r.Close())
		require.Equal(t, cli.StatusPassed, <-ended, stderr.String())
		require.NoError(t, ctx.Err(), "the member outlived its reader")
		assert.Equal(t, "MEMBER  PARTITIONS\n", a.ok("group show shop orders billing"))
		return stderr.String()
	}
}

func TestAMemberEndsWhenItsReaderHasTakenAllAndGone(t *testing.T) {
	t.Parallel()
	a := newNode(t)
	r, leave := pipedMember(a)
	_, err := r.ReadString('\n')
	require.NoError(t, err)
	assert.Empty(t, leave())
	assert.Contains(t, a.ok("lag shop orders --json"), `"stored":0`)
}

func TestAMemberWaitsForAReaderThatTakesNothing(t *testing.T) {
	longtest.Skip(t)
	t.Parallel()
	a := newNodeIn(t, filepath.Join(t.TempDir(), "data"), io.Discard,
		"[clients]", `idle = "5s"`, `member_absence = "1s"`)
	_, leave := pipedMember(a)
	joined := func() bool { return strings.Count(a.ok("group show shop orders billing"), "\n") == 2 }
	require.Eventually(t, joined, time.Minute, 10*time.Millisecond)
	time.Sleep(8 * time.Second) // Long enough for the node to remove a silent member.
	assert.True(t, joined())
	assert.Empty(t, leave())
	assert.Contains(t, a.ok("lag shop orders --json"), `"stored":null`)
}

func TestAMemberSaysThatItsTopicWasCreatedAgain(t *testing.T) {
	t.Parallel()
	a := newNode(t)
	create := func(message string) {
		a.ok("topic create shop orders")
		a.ok("group create shop orders billing")
		a.ok("send shop orders", clitest.Write(t, "lines", message))
	}
	a.ok("stream create shop")
	create("old")
	var stdout, stderr bytes.Buffer
	output := onWrite(func(p []byte) {
		if stdout.Len() == 0 { // The member makes no request while the topic is missing.
			a.ok("topic delete shop orders")
			create("new")
		}
		stdout.Write(p)
	})
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	line := strings.Fields("client group join shop orders billing --limit 2")
	require.Equal(t, cli.StatusPassed, program.Run(ctx, append(line, a.flags...), output, &stderr))
	assert.Equal(t, "0/0  old\n0/0  new\n", stdout.String())
	assert.Equal(t, 1, strings.Count(stderr.String(), "purged or created again"), stderr.String())
}

func TestChangingTheOffsetOfAGroupWithMembersSaysToStopThem(t *testing.T) {
	t.Parallel()
	a := newNode(t)
	output, stop := pipedMember(a)
	_, err := output.ReadString('\n')
	require.NoError(t, err)
	const store = "offset shop orders --group billing --partition 0 --store 0"
	assert.Contains(t, a.fails(store), "so stop them first")
	stop()
	a.ok(store)
}
