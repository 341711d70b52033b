package main

import (
	"context"
	"errors"
	"io"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// failingWriter is an output on a full disk.
type failingWriter struct{}

func (failingWriter) Write([]byte) (int, error) { return 0, errors.New("no space left") }

// A member whose output is lost has not committed it, so the next member prints it again.
func TestAMemberCommitsOnlyWhatWasWrittenOut(t *testing.T) {
	t.Parallel()
	a := newNode(t)
	a.ok("stream create shop")
	a.ok("topic create shop orders --partitions 1")
	a.ok("group create shop orders billing")
	a.ok("send shop orders", write(t, "lines", strings.Repeat("message\n", 1000)))
	join := func(stdout io.Writer) int {
		line := strings.Fields("client group join shop orders billing --limit 1000")
		ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
		defer cancel()
		return run(ctx, append(line, a.flags...), stdout, io.Discard)
	}
	r, w, err := os.Pipe()
	require.NoError(t, err)
	go func() { // It is head -1.
		_, _ = r.Read(make([]byte, 4096))
		_ = r.Close()
	}()
	assert.Equal(t, statusPassed, join(w))
	require.NoError(t, w.Close())
	require.Equal(t, statusFailed, join(failingWriter{}))
	assert.Equal(t, "MEMBER  PARTITIONS\n", a.ok("group show shop orders billing"))
	a.ok("send shop orders", write(t, "more", "last\n"))
	require.Equal(t, "0/0  message\n", a.ok("group join shop orders billing --limit 1"))
	assert.Equal(t, "0/1  message\n", a.ok("group join shop orders billing --limit 1"))
}
