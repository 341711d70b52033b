package check

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/model/explore"
)

type add struct{ Amount int }

func (add) Name() string     { return "Add" }
func (a add) String() string { return fmt.Sprintf("Add(%d)", a.Amount) }

// A log may name the arguments of an action, which are the fields of the type inside the box.
func TestABoxedModelFollowsALogWithNamedArguments(t *testing.T) {
	t.Parallel()
	model := box(explore.Model[int, add]{
		Init: func() []int { return []int{0} },
		Next: func(sum int, yield func(add, int)) {
			yield(add{1}, sum+1)
			yield(add{2}, sum+2)
		},
		Key: func(dst []byte, sum int) []byte { return append(dst, byte(sum)) },
	})
	followed, err := explore.Follow(t.Context(),
		strings.NewReader(`{"action":"Add","with":{"amount":2}}`), model, 0)
	require.NoError(t, err)
	assert.Equal(t, []explore.Step[int, add]{{}, {Action: add{2}, State: 2}},
		unboxPath[int, add](followed.Path))

	_, err = explore.Follow(t.Context(),
		strings.NewReader(`{"action":"Add","with":{"amount":3}}`), model, 0)
	assert.ErrorIs(t, err, explore.ErrNotABehaviour)
}
