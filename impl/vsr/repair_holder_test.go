package vsr

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

func TestAPrimaryElectFirstAsksAVoterThatHasTheBody(t *testing.T) {
	t.Parallel()
	headers := []wire.PrepareHeader{{Op: 1, Checksum: wire.Checksum{Lo: 1}}}
	others := []wire.PrepareHeader{{Op: 1, Checksum: wire.Checksum{Lo: 2}}}
	inTurn, voterFirst := []wire.ReplicaID{3, 4, 0, 1}, []wire.ReplicaID{0, 1, 3, 4}
	for name, tc := range map[string]struct {
		vote wire.DoViewChange
		want []wire.ReplicaID
	}{
		"in its suffix":    {wire.DoViewChange{Headers: headers, Present: wire.Bits{true}}, voterFirst},
		"below its suffix": {wire.DoViewChange{Base: headers[0].ID()}, voterFirst},
		"only the header":  {wire.DoViewChange{Headers: headers, Present: wire.Bits{false}}, inTurn},
		"another prepare":  {wire.DoViewChange{Headers: others, Present: wire.Bits{true}}, inTurn},
	} {
		v := newVoter(t, 2, 5, formatted)
		v.view, v.status, v.merged = 2, StatusViewChange, &merged{log: log{headers: headers}}
		v.merged.unstored = v.bodies.unstoredOf(headers)
		v.votes[0] = &tc.vote
		for range tc.want {
			v.requestPrepares()
		}
		asked := lists.Map(v.out.Messages, func(e Envelope) wire.ReplicaID { return e.To })
		assert.Equal(t, tc.want, asked, name)
	}
}
