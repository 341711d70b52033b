package main

import (
	"context"
	"encoding/json"
	"os"
	"os/exec"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/nats-io/nuid"
	"github.com/viewstamp/viewstamp/internal/bench/closedloop"

	"github.com/viewstamp/viewstamp/bench/peers/internal/peer"
)

// The benchmark's own module does not depend on the NATS client. A gateway in front of the server
// would add a hop to each message, which the broker's callers do not have. So the stream's leader
// starts this program again, and that process runs the callers. Like the broker's callers, each has
// a connection of its own, and gives each message an id for deduplication.

const callersCommand = "callers"

// startCallers runs the callers of a plan against a server, and returns their result.
func startCallers(url string, plan []byte) []byte {
	command := exec.Command(peer.Must(os.Executable()), callersCommand, url, string(plan))
	command.Stderr = os.Stderr
	return peer.Must(command.Output())
}

// runCallers is the process that startCallers starts.
func runCallers(url, encodedPlan string) {
	var plan closedloop.Plan
	peer.Check(json.Unmarshal([]byte(encodedPlan), &plan))
	ctx := context.Background()
	callers := make([]closedloop.Caller, plan.Callers)
	for i := range callers {
		callers[i] = connect(url)
		// A client's first request subscribes to its replies, which is not the workload.
		peer.Check(callers[i](ctx, make([]byte, 16)))
	}
	result := closedloop.Run(ctx, plan, func(number int) closedloop.Caller { return callers[number] })
	peer.Check(json.NewEncoder(os.Stdout).Encode(result))
}

func connect(url string) closedloop.Caller {
	js, ids := peer.Must(jetstream.New(peer.Must(nats.Connect(url)))), nuid.New()
	return func(ctx context.Context, payload []byte) error {
		_, err := js.Publish(ctx, stream, payload, jetstream.WithMsgID(ids.Next()))
		return err
	}
}
