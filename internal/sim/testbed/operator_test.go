package testbed

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/viewstamp/viewstamp/internal/members"
)

// The removal of one of four voters gets no answer, and its repetition is refused. The first try
// may still take effect. A second removal that named no version would then leave only two voters.
func TestARefusalDoesNotSettleAnUnansweredAttempt(t *testing.T) {
	t.Parallel()
	for _, unanswered := range []bool{false, true} {
		c, _ := newPair(NetworkRates{})
		founders := members.Founders("c", []members.Address{
			Address(0), Address(1), Address(2), Address(3),
		})
		o := NewOperator(c, OperatorConfig{
			Random: c.config.Faults, Founders: founders, VotersMin: 3, VotersMax: 5,
		})
		o.begin(founders)
		if unanswered {
			o.answered(o.pending[0], nil)
		}
		o.answered(o.pending[0], &members.Report{Refusal: "a link is down"})
		o.begin(founders)
		assert.Equal(t, unanswered, o.pending[0].Seen != nil)
	}
}
