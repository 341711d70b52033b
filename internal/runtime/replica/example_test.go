package replica_test

import (
	"fmt"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/runtime/replica"
	"github.com/viewstamp/viewstamp/internal/runtime/statemachine"
	"github.com/viewstamp/viewstamp/internal/storage/memdisk"
)

// localGroup runs three replicas in one goroutine. It is their Clock and their Network.
type localGroup struct {
	storages [3]*replica.Storage
	hosts    [3]*replica.Host
	inboxes  [3][]wire.Message
	reply    *wire.Reply
	micros   uint64
}

func (g *localGroup) Now() uint64         { return g.micros }
func (g *localGroup) Reply(m *wire.Reply) { g.reply = m }

func (*localGroup) HasBacklog(wire.ReplicaID) bool { return false }

func (g *localGroup) Send(_ wire.GroupID, to wire.ReplicaID, m wire.Message) {
	g.inboxes[to] = append(g.inboxes[to], m)
}

// create formats the disk of replica i and boots it as a member of a new group.
func (g *localGroup) create(i int) error {
	cluster, disk := wire.ClusterIDOf("example"), memdisk.New(uint64(i))
	if err := replica.Format(disk, cluster); err != nil {
		return err
	}
	// A real process draws a random incarnation at each boot.
	options := replica.Options{Cluster: cluster, Incarnation: wire.Incarnation{Lo: uint64(i) + 1}}
	options.Log.FileBytes = 1 << 20 // The disk is in memory, so keep its files small.
	storage, err := replica.Open(disk, options)
	if err != nil {
		return err
	}
	config := replica.Config{GroupConfig: replica.GroupConfig{
		Replica: wire.ReplicaID(i), ReplicaCount: len(g.hosts), Fresh: true,
	}}
	g.storages[i] = storage
	g.hosts[i], err = replica.NewHost(config, storage, statemachine.NewRegister(), g, g)
	return err
}

// tick lets 10 ms pass, and drives each host and its I/O queues.
func (g *localGroup) tick() {
	g.micros += 10_000
	for i, host := range g.hosts {
		storage, inbox := g.storages[i], g.inboxes[i]
		g.inboxes[i] = nil
		storage.Tick()
		host.Tick()
		for _, m := range inbox {
			host.Receive(m)
		}
		for _, queue := range replica.Queues() {
			for storage.Ready(queue) {
				done, err := storage.Work(queue)
				if err != nil {
					panic(err)
				}
				for _, completion := range done {
					host.Complete(completion)
				}
			}
		}
		for host.Busy() {
			host.Work()
		}
	}
}

// call waits for a primary, sends it the request and returns the body of the reply.
func (g *localGroup) call(request *wire.Request) []byte {
	g.reply = nil
	sent := false
	for range 2000 {
		for _, host := range g.hosts {
			if !sent && host.Standing().Leads {
				host.Request(request)
				sent = true
			}
		}
		g.tick()
		if g.reply != nil {
			fmt.Println("status:", g.reply.Status)
			return g.reply.Body
		}
	}
	panic(fmt.Sprint("no reply; a primary was elected: ", sent))
}

// A new group of three replicas elects a primary, registers a client and commits its write.
func Example() {
	var group localGroup
	for i := range group.hosts {
		if err := group.create(i); err != nil {
			panic(err)
		}
	}

	client := wire.ClientID{Lo: 1}
	body := group.call(&wire.Request{Client: client, Number: 1, Operation: wire.OperationRegister})
	session, _, _, _ := replica.ParseSessionBody(body)
	group.call(&wire.Request{
		Client: client, Session: session, Number: 1,
		Operation: statemachine.RegisterWrite, Body: statemachine.RegisterBody(7, 42),
	})

	for range 100 { // The backups learn of the commit from the primary's next heartbeat.
		group.tick()
	}
	for i, host := range group.hosts {
		result, err := host.Query(statemachine.QueryRegister, statemachine.RegisterBody(7))
		if err != nil {
			panic(err)
		}
		_, value, _ := statemachine.ParseRegisterResult(result)
		fmt.Printf("replica %d holds %d\n", i, value)
	}
	// Output:
	// status: 0
	// status: 0
	// replica 0 holds 42
	// replica 1 holds 42
	// replica 2 holds 42
}
