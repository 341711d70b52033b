package transport

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

// A client of Apache Iggy's older framing sends less than a header, and waits for its reply.
func TestOldIggyClientsAreRecognized(t *testing.T) {
	t.Parallel()
	assert.True(t, isOldIggy([]byte{4, 0, 0, 0, 1, 0, 0, 0}))
	assert.True(t, isOldIggy([]byte{6, 0, 0, 0, 38, 0, 0, 0, 1, 'a'}))
	assert.False(t, isOldIggy(make([]byte, 256)))
	assert.False(t, isOldIggy([]byte{4, 0, 0, 0}))
}
