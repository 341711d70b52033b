// Command client is a program written against release 54912582 of packages client and
// linearizability. It works off jobs that fail once, and checks two histories with its own model.
//
// VIEWSTAMP_ADDRESS has the addresses of nodes, separated by commas, and VIEWSTAMP_PASSWORD has the
// password of root. The program makes its own stream, and deletes it if it passes.
package main

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"log"
	"os"
	"strings"
	"sync"
	"time"

	"github.com/anishathalye/porcupine"
	"github.com/viewstamp/viewstamp/impl/client"
	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/linearizability"
)

const partitions, jobs = 3, 90

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func must[T any](value T, err error) T { check(err); return value }

func main() {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	root := must(client.Open(ctx, client.Options{
		Addresses: strings.Split(os.Getenv("VIEWSTAMP_ADDRESS"), ","),
		User:      "root", Password: os.Getenv("VIEWSTAMP_PASSWORD"),
	}))
	defer root.Close()

	name := "compat-" + strings.ToLower(rand.Text())
	group := protocol.GroupRef{
		Stream: protocol.Named(name), Topic: protocol.Named("jobs"), Group: protocol.Named("workers"),
	}
	must(root.CreateStream(ctx, name))
	must(root.CreateTopic(ctx, group.Stream, "jobs", partitions))
	must(root.CreateGroup(ctx, group.Stream, group.Topic, "workers"))
	producer := root.NewTopicProducer(group.Stream, group.Topic, client.ProducerOptions{})
	for job := range jobs {
		must(producer.SendKeyed(ctx, fmt.Append(nil, job), fmt.Append(nil, job)))
	}
	check(producer.Close(ctx))

	var mu sync.Mutex
	calls, done := map[string]int{}, 0
	working, stop := context.WithCancel(ctx)
	defer stop()
	member := must(root.NewGroupConsumer(ctx, group, client.GroupOptions{Interval: 20 * time.Millisecond}))
	check(member.Work(working, 8, func(_ context.Context, _ uint32, m client.Message) error {
		mu.Lock()
		defer mu.Unlock()
		job := string(m.Payload)
		calls[job]++
		if calls[job] == 1 && strings.HasSuffix(job, "7") {
			return errors.New("the first attempt fails")
		}
		done++
		if done == jobs {
			stop()
		}
		return nil
	}))
	check(member.Close(ctx))
	if done != jobs || len(calls) != jobs {
		log.Fatalf("%d calls succeeded for %d jobs, expected %d", done, len(calls), jobs)
	}
	for _, lag := range must(root.Lag(ctx, group.Stream, group.Topic, protocol.Consumer{Kind: protocol.Group, ID: group.Group})) {
		if lag.Messages != 0 {
			log.Fatalf("partition %d has %d uncommitted jobs", lag.Partition, lag.Messages)
		}
	}
	check(root.DeleteStream(ctx, group.Stream))

	checkHistories(ctx)
	fmt.Println("PASSED:", jobs, "jobs, each done once, and two histories")
}

// sum adds its input, and returns the total.
var sum = porcupine.Model{
	Init: func() any { return 0 },
	Step: func(state, input, output any) (bool, any) {
		total := state.(int) + input.(int)
		return total == output.(int), total
	},
}

// checkHistories checks a valid history of operations, and a history of events that loses an update.
func checkHistories(ctx context.Context) {
	valid := []porcupine.Operation{
		{ClientId: 0, Input: 1, Call: 0, Output: 3, Return: 10},
		{ClientId: 1, Input: 2, Call: 1, Output: 2, Return: 9},
	}
	if r := must(linearizability.CheckModel(ctx, sum, valid)); r.Verdict != linearizability.Linearizable {
		log.Fatal(r.Explanation())
	}
	lost := []porcupine.Event{
		{ClientId: 0, Kind: porcupine.CallEvent, Value: 1, Id: 0},
		{ClientId: 0, Kind: porcupine.ReturnEvent, Value: 1, Id: 0},
		{ClientId: 1, Kind: porcupine.CallEvent, Value: 2, Id: 1},
		{ClientId: 1, Kind: porcupine.ReturnEvent, Value: 2, Id: 1},
	}
	r := must(linearizability.CheckModel(ctx, sum, lost))
	if r.Witness == nil || r.Witness.First.ID != 1 || r.Witness.Short != nil {
		log.Fatal(r.Explanation())
	}
}
