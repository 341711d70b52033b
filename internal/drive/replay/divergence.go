package replay

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/viewstamp/viewstamp/internal/sim"
	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/traces"
)

// handOver delivers a packet and remembers it as the one in hand.
func (d *driver) handOver(p sim.Packet) {
	d.inHand = fmt.Sprintf("%s from %s to %s, view %d", p.Message.Command(),
		replicaName(p.From), replicaName(p.To), p.Message.InView())
	d.cluster.Deliver(p)
}

// divergence tells at which step model and cores parted: the step with its line in the file,
// the message that was handed over last, what is wrong, and for each replica that differs
// both states side by side; where none does, those of the replica that took the step.
func (d *driver) divergence(e traces.Event, model []traces.ReplicaState, wrong string) string {
	var text strings.Builder
	fmt.Fprintf(&text, "step %d (line %d): %s\n", e.Step, e.Line(), traces.Describe(e))
	fmt.Fprintf(&text, "in hand: %s\n%s\n", cmp.Or(d.inHand, "no message"), wrong)
	core := func(r int) traces.ReplicaState { return d.names.project(d.cluster.State(r)) }
	differs := func(r int) bool { return len(traces.Diff(model[r], core(r))) > 0 }
	shown := lists.Filter(lists.Span(0, len(model)-1), differs)
	if len(shown) == 0 && e.Replica < len(model) {
		shown = []int{e.Replica}
	}
	for _, r := range shown {
		text.WriteString(traces.Columns(replicaName(r), "model", "cores", model[r], core(r)))
	}
	return text.String()
}
