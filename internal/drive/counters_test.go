package drive

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestEachFieldIsAdded(t *testing.T) {
	t.Parallel()
	type counts struct{ Steps, Reads int }
	sum := counts{Steps: 1, Reads: 2}
	Add(&sum, counts{Steps: 10, Reads: 20})
	assert.Equal(t, counts{Steps: 11, Reads: 22}, sum)
}
