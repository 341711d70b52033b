package vsrtest

import (
	"fmt"
	"slices"

	"github.com/viewstamp/viewstamp/internal/judge/states"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// A replay skips the delivery of a message that was not sent. That is correct after the bug was
// fixed, because the fix may withhold a PrepareOK. But if the replica has only renamed its
// PrepareOK, the replay skips the steps that show the bug. To tell the two cases apart, the tester
// plays some further seeds: a fixed replica still sends PrepareOK in those, and a replica that has
// renamed it never does.

// kindSeeds bounds the runs that look for a kind of message. Consecutive seeds cycle through the
// runKinds types of run (plan.go), so each type is played six times.
const kindSeeds = 6 * runKinds

// unplayed returns the reason why c, a replay of the schedule s, has not really played that
// schedule, or "" if it has.
func (t *tester) unplayed(s Schedule, c *cluster) string {
	isDelivery := func(step Step) bool { return step.Type == Deliver }
	deliveries := lists.Filter(s.Steps, isDelivery)
	unsent := states.Union(nil, lists.Map(deliveries, func(step Step) string { return step.Kind }))
	strike := func(run *cluster) {
		unsent = slices.DeleteFunc(unsent, func(kind string) bool {
			return slices.ContainsFunc(run.packets, func(p *packet) bool { return p.Kind == kind })
		})
	}
	strike(c)
	t.options.Recovery = s.Recovery
	for i := uint64(0); i < kindSeeds && len(unsent) > 0 && t.broken == nil; i++ {
		run, _ := t.run(s.Seed + i)
		strike(run)
	}
	switch {
	case len(unsent) > 0:
		return fmt.Sprintf(`the schedule: it delivers messages of the "kind" %s, which the replicas `+
			"no longer send; change the kinds in the file, or run the seeds again",
			lists.Join(unsent, " and ", func(kind string) string { return fmt.Sprintf("%.40q", kind) }))
	case len(deliveries) > 0 && c.skipped == len(deliveries):
		return "the schedule: the replicas have sent none of the messages that it delivers; run the " +
			"seeds again"
	}
	return ""
}
