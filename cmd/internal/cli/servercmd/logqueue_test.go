package servercmd

import (
	"bufio"
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestAStalledReaderOfTheLogBlocksNoWriterAndLearnsWhatItMissed(t *testing.T) {
	t.Parallel()
	reader, writer := io.Pipe()
	queue := &logQueue{out: writer}
	queue.onDropped = func(lines int) { fmt.Fprintln(queue, "dropped", lines) }
	const lines = 3 * logQueueBytes / 1000
	for range lines {
		fmt.Fprintln(queue, strings.Repeat("x", 999))
	}
	read, dropped := 0, 0
	for in := bufio.NewScanner(reader); read+dropped < lines; {
		require.True(t, in.Scan())
		more := 0
		if _, err := fmt.Sscanf(in.Text(), "dropped %d", &more); err != nil {
			read++
		}
		dropped += more
	}
	assert.Equal(t, lines, read+dropped)
	assert.Positive(t, dropped)
	queue.flush()
}
