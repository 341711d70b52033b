package vsr_test

import (
	"fmt"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// group hosts three replicas, with disks and a network in memory.
type group struct {
	replicas [3]*vsr.Replica
	disks    [3]map[wire.PrepareID]*wire.Prepare
	down     [3]bool
	pending  []delivery
}

type delivery struct {
	to    wire.ReplicaID
	input vsr.Input
}

func (g *group) post(to wire.ReplicaID, input vsr.Input) {
	g.pending = append(g.pending, delivery{to, input})
}

// carryOut performs the effects of one step, and reports each completion as a later input.
func (g *group) carryOut(r wire.ReplicaID, out vsr.Output) {
	for _, m := range out.Messages {
		g.post(m.To, vsr.Receive{Message: m.Message})
	}
	for _, reply := range out.Replies {
		fmt.Printf("replica %d replies in view %d: op %d is %s\n", r, reply.View, reply.Op, reply.Body)
	}
	for _, store := range out.StorePrepares {
		id := store.Prepare.Header.ID()
		g.disks[r][id] = store.Prepare
		g.post(r, vsr.PrepareStored{ID: id})
	}
	// A real host syncs these two records, and passes them to vsr.New after a restart.
	if out.StoreState != nil {
		g.post(r, vsr.StateStored{LogView: out.StoreState.LogView})
	}
	if out.StoreSuperblock != nil {
		g.post(r, vsr.SuperblockStored{Superblock: *out.StoreSuperblock})
	}
	for _, read := range out.Reads {
		answer := vsr.PreparesRead{To: read.To}
		for _, id := range read.IDs {
			answer.Prepares = append(answer.Prepares, g.disks[r][id])
		}
		g.post(r, answer)
	}
	for _, id := range out.Executes { // The state machine echoes the request.
		g.post(r, vsr.Executed{ID: id, Result: g.disks[r][id].Body})
	}
}

// run delivers all pending inputs in each of so many ticks.
func (g *group) run(ticks int) {
	for range ticks {
		for r := range wire.ReplicaID(3) {
			g.post(r, vsr.Tick{})
		}
		for ; len(g.pending) > 0; g.pending = g.pending[1:] {
			if d := g.pending[0]; !g.down[d.to] {
				g.carryOut(d.to, g.replicas[d.to].Step(d.input))
			}
		}
	}
}

func (g *group) request(to wire.ReplicaID, number wire.RequestNumber, body string) {
	const echo = 240 // The state machine chooses the numbers of its operations.
	g.post(to, vsr.Receive{Message: &wire.Request{
		Client: wire.ClientID{Lo: 1}, Session: 1, Number: number, Operation: echo, Body: []byte(body),
	}})
}

// Three replicas commit an op. The primary crashes, and the other two change view and commit
// another op.
func Example() {
	var g group
	for r := range wire.ReplicaID(3) {
		replica, err := vsr.New(vsr.Config{
			Replica: r, ReplicaCount: 3, Timers: vsr.DefaultTimers(),
			Incarnation: wire.Incarnation{Lo: 1}, // A real host draws a new one at each boot.
		}, vsr.Recovered{Formatted: true})
		if err != nil {
			panic(err)
		}
		g.replicas[r], g.disks[r] = replica, map[wire.PrepareID]*wire.Prepare{}
	}

	g.request(0, 1, "first") // The primary of view v is replica v mod 3.
	g.run(100)

	g.down[0] = true
	g.run(1000) // The backups miss the heartbeat and start view 1.

	g.request(1, 2, "second")
	g.run(100)
	for r := 1; r < 3; r++ {
		s := g.replicas[r].State()
		fmt.Printf("replica %d is %s in view %d and has executed %d ops\n",
			r, s.Status, s.View, s.CommitMin)
	}
	// Output:
	// replica 0 replies in view 0: op 1 is first
	// replica 1 replies in view 1: op 2 is second
	// replica 1 is normal in view 1 and has executed 2 ops
	// replica 2 is normal in view 1 and has executed 2 ops
}
