package detector

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/viewstamp/viewstamp/impl/wire"
)

func TestANodeThatWellConnectedNodesCannotReachIsUnstable(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		links    [5]uint8
		unstable Nodes
	}{
		"a triangle with a tail": {[5]uint8{0b00010, 0b00101, 0b11010, 0b10100, 0b01100}, 0b00001},
		"a chain":                {[5]uint8{0b00010, 0b00101, 0b01010, 0b10100, 0b01000}, 0b10001},
		"a star":                 {[5]uint8{0b00100, 0b00100, 0b11011, 0b00100, 0b00100}, 0},
	} {
		const centre = 2
		d := New(centre)
		d.Start(times, 0b11111)
		for node, links := range tc.links {
			d.Report(wire.ReplicaID(node), &wire.Heartbeat{Hears: links, Links: links})
		}
		for _, want := range []Nodes{0, tc.unstable} { // The reports need time to agree.
			for range times.linkTicks() {
				for peer := range Nodes(tc.links[centre]).All {
					d.Heard(peer)
				}
				d.Tick(0b11111, true)
			}
			assert.Equal(t, want, d.Verdict().Unstable, name)
		}
	}
}
