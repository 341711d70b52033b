package vsr_test

import (
	"slices"
	"testing"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// bareCores hosts three cores with the configuration of the package's example.
type bareCores struct {
	t     *testing.T
	seals bool
	boots uint64

	cores    [3]*vsr.Replica
	bodies   [3]map[wire.PrepareID]*wire.Prepare
	executed [3][]string
	answered []string

	inputs []coreInput
	// route decides whether a message is delivered now.
	route func(from, to wire.ReplicaID, m wire.Message) bool
}

type coreInput struct {
	to    wire.ReplicaID
	input vsr.Input
}

func deliverAll(_, _ wire.ReplicaID, _ wire.Message) bool { return true }

// boot starts a core on an empty disk.
func (c *bareCores) boot(r wire.ReplicaID, found vsr.Recovered) {
	c.boots++
	core, err := vsr.New(vsr.Config{
		Replica: r, ReplicaCount: 3, Timers: vsr.DefaultTimers(),
		Incarnation: wire.Incarnation{Lo: c.boots},
	}, found)
	if err != nil {
		c.t.Fatal(err)
	}
	c.cores[r], c.bodies[r], c.executed[r] = core, map[wire.PrepareID]*wire.Prepare{}, nil
	if c.seals {
		c.post(r, vsr.EnableSeals{})
	}
}

func (c *bareCores) post(to wire.ReplicaID, in vsr.Input) {
	c.inputs = append(c.inputs, coreInput{to, in})
}

func (c *bareCores) step(r wire.ReplicaID, in vsr.Input) {
	out := c.cores[r].Step(in)
	for _, m := range out.Messages {
		if c.route(r, m.To, m.Message) {
			c.post(m.To, vsr.Receive{Message: m.Message})
		}
	}
	for _, reply := range out.Replies {
		if reply.Op > 0 {
			c.answered = append(c.answered, string(reply.Body))
		}
	}
	for _, store := range out.StorePrepares {
		c.bodies[r][store.Prepare.Header.ID()] = store.Prepare
		c.post(r, vsr.PrepareStored{ID: store.Prepare.Header.ID()})
	}
	if out.StoreState != nil {
		c.post(r, vsr.StateStored{LogView: out.StoreState.LogView})
	}
	if out.StoreSuperblock != nil {
		c.post(r, vsr.SuperblockStored{Superblock: *out.StoreSuperblock})
	}
	for _, read := range out.Reads {
		answer := vsr.PreparesRead{To: read.To}
		for _, id := range read.IDs {
			answer.Prepares = append(answer.Prepares, c.bodies[r][id])
		}
		c.post(r, answer)
	}
	for _, id := range out.Executes {
		c.executed[r] = append(c.executed[r], string(c.bodies[r][id].Body))
		c.post(r, vsr.Executed{ID: id, Result: c.bodies[r][id].Body})
	}
}

// run takes all waiting inputs, and then gives each core so many ticks.
func (c *bareCores) run(ticks int) {
	for ; ; ticks-- {
		for ; len(c.inputs) > 0; c.inputs = c.inputs[1:] {
			c.step(c.inputs[0].to, c.inputs[0].input)
		}
		if ticks == 0 {
			return
		}
		for r := range wire.ReplicaID(3) {
			c.post(r, vsr.Tick{})
		}
	}
}

func (c *bareCores) submit(to wire.ReplicaID, client uint64, body string) {
	c.post(to, vsr.Receive{Message: &wire.Request{
		Client: wire.ClientID{Lo: client}, Session: 1, Number: 1, Operation: 240, Body: []byte(body),
	}})
}

// replaceDisk gives a replica an empty disk, and waits until it has rejoined.
func (c *bareCores) replaceDisk(r wire.ReplicaID) {
	c.route = deliverAll
	c.boot(r, vsr.Recovered{Wiped: true, Untrusted: true})
	c.run(20)
	if s := c.cores[r].State(); s.Status != vsr.StatusNormal || s.Untrusted {
		c.t.Fatalf("replica %d has not rejoined: %+v", r, s)
	}
}

// holdBack loses all messages of one replica, and returns those for one peer for later.
func (c *bareCores) holdBack(sender, peer wire.ReplicaID) *[]wire.Message {
	var held []wire.Message
	c.route = func(from, to wire.ReplicaID, m wire.Message) bool {
		if from == sender && to == peer {
			held = append(held, m)
		}
		return from != sender
	}
	return &held
}

// Two disks are replaced, one after the other, and each replica rejoins before the next fault.
// An answered request must survive that without a further call by the host.
func TestACoreWithDefaultsKeepsAnAnswerThroughTwoReplacedDisks(t *testing.T) {
	for name, seals := range map[string]bool{"defaults": false, "EnableSeals": true} {
		t.Run(name, func(t *testing.T) {
			c := &bareCores{t: t, seals: seals, route: deliverAll}
			for r := range wire.ReplicaID(3) {
				c.boot(r, vsr.Recovered{Formatted: true})
			}
			c.run(1)

			announcement := c.holdBack(1, 2)
			c.post(1, vsr.LeaveView{})
			c.run(0)
			c.replaceDisk(1)

			vote := c.holdBack(2, 1)
			for _, m := range *announcement {
				c.post(2, vsr.Receive{Message: m})
			}
			c.run(2)
			c.replaceDisk(2)

			// Replicas 0 and 2 commit a request. Replica 0 then fails.
			c.route = func(from, to wire.ReplicaID, _ wire.Message) bool { return from != 1 && to != 1 }
			c.submit(0, 1, "first")
			c.run(0)
			if !slices.Contains(c.answered, "first") {
				t.Fatal("the first request has no answer")
			}

			// The old messages of replica 2 arrive, and then its link to replica 1 heals.
			c.route = func(_, _ wire.ReplicaID, _ wire.Message) bool { return false }
			for _, m := range *vote {
				c.post(1, vsr.Receive{Message: m})
				c.run(0)
			}
			c.run(5)
			c.route = func(from, to wire.ReplicaID, _ wire.Message) bool { return from != 0 && to != 0 }
			c.run(3000)
			c.submit(wire.ReplicaID(c.cores[1].State().View%3), 2, "second")
			c.run(300)

			if want := []string{"first", "second"}; !slices.Equal(c.executed[1], want) {
				t.Errorf("answered %q, but replica 1 has executed %q", c.answered, c.executed[1])
			}
		})
	}
}
