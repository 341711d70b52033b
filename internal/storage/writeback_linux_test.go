package storage

import (
	"bytes"
	"os"
	"testing"

	"github.com/stretchr/testify/assert"
)

// The kernel rounds a length up to whole pages, which would clear a neighbour's bytes.
func TestDroppingPagesClearsOnlyTheWholePagesOfItsMemory(t *testing.T) {
	t.Parallel()
	page := os.Getpagesize()
	memory := Aligned(hugeBytes)[:5*page]
	ones := bytes.Repeat([]byte{1}, len(memory))
	copy(memory, ones)

	dropPages(memory[1 : page-1])
	dropPages(memory[1 : 2*page-1])
	assert.True(t, bytes.Equal(ones, memory), "no whole page")

	dropPages(memory[page-1 : 3*page+1])
	clear(ones[page : 3*page])
	assert.True(t, bytes.Equal(ones, memory), "two whole pages")
}
