package retrace

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/viewstamp/viewstamp/internal/tla/term"
)

func TestAReplyWithAnotherFieldIsNearerThanNoReply(t *testing.T) {
	t.Parallel()
	const reply = `[net |-> {0, [to |-> a, term |-> 2, granted |-> %s]}, vote |-> a]`
	wanted := term.Parse(fmt.Sprintf(reply, "TRUE"))
	assert.Less(t, distance(term.Parse(fmt.Sprintf(reply, "FALSE")), wanted),
		distance(term.Parse("[net |-> {0}, vote |-> a]"), wanted))
}
