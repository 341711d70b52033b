package nodes

import (
	"bytes"
	"context"
	"errors"
	"slices"
	"strconv"
	"time"

	"github.com/viewstamp/viewstamp/impl/batch"
	library "github.com/viewstamp/viewstamp/impl/client"
	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/sender"
	"github.com/viewstamp/viewstamp/internal/sim/virtual"
	"github.com/viewstamp/viewstamp/internal/util/combine"
	lin "github.com/viewstamp/viewstamp/linearizability"
)

// A run with many connections also has goroutines that share one Go client. They are tasks here,
// and call the real sender, which combines and numbers their sends. Further clients with
// connections, the carriers, take its requests to the brokers. Each message is an operation of the
// partition's history. A wrong offset, a duplicate, or an effect after a failure thus fails the
// run.

const (
	// sharedFromConnections is the number of connections from which a run has a shared client.
	sharedFromConnections = 5
	// sharedCallers is how many goroutines share it.
	sharedCallers = 6
	// sharedCarriers is how many of its requests can be in flight.
	sharedCarriers = 2
	// sharedFirstID is above the number of any other client in the history.
	sharedFirstID = (processesMax + 2) * readerIDsPerProcess
)

// sharedClient is one Go client with several callers.
type sharedClient struct {
	// s is the run.
	s *simulation
	// group is the partition that all callers send to.
	group wire.GroupID
	// sender is the code under test.
	sender *sender.Sender
	// tasks are the callers, and the sender's own goroutines.
	tasks virtual.Tasks
	// ended is set when the run is over.
	ended bool
	// waiting are the requests that no carrier has taken, oldest first.
	waiting []*sharedRequest
	// calls has the operations of each caller's unfinished call.
	calls [sharedCallers][]lin.Operation
	// producers counts the sessions that the sender has opened.
	producers uint64
}

// sharedRequest is one request of the sender.
type sharedRequest struct {
	// request is what the carrier submits.
	request library.Request
	// carrier is nil until a client has taken the request.
	carrier *client
	// outcome is nil until the request has ended.
	outcome *library.Outcome
	// done is closed then.
	done chan struct{}
}

// carrier is the state of a client that only carries the requests of the shared client.
type carrier struct {
	// of is the shared client.
	of *sharedClient
	// carried is the request in flight, or the last one.
	carried *sharedRequest
}

// sharedGroup returns the partition of the run's shared client, and false if the run has none.
func (p *plan) sharedGroup() (wire.GroupID, bool) {
	group := slices.Index(p.shape.workloads, workload(partitionLog{}))
	return wire.GroupID(group), group >= 0 && p.clients.connections >= sharedFromConnections
}

// startSharedClient adds the carriers to the clients, and starts the callers.
func (s *simulation) startSharedClient() {
	group, exists := s.plan.sharedGroup()
	if !exists {
		return
	}
	k := &sharedClient{s: s, group: group}
	s.shared = k
	k.sender = sender.New(sender.Config{
		Stream: groupsStream, Topic: protocol.Named(groupKey(group)), Partition: partitionOfLog,
		Do: k.do, NewProducer: k.newProducer,
		Environment: combine.Environment{Now: s.Now, Wait: k.wait, Go: k.tasks.Spawn},
		// With these limits, six callers reach both a full request and a wait for a reply.
		Limits: combine.Limits{
			Calls: 3, Bytes: segmentBytes, Requests: sharedCarriers, WindowMin: 1, WindowMax: 1,
		},
	})
	for number := range sharedCarriers {
		c := &client{
			s: s, index: len(s.clients), group: group, target: number % s.plan.shape.replicas,
			carrier: &carrier{of: k},
		}
		c.connected = c.newConnected(rootToken)
		s.clients = append(s.clients, c)
	}
	for caller := range sharedCallers {
		k.tasks.Spawn(func() {
			for k.think(); !k.ended; k.think() {
				k.call(caller)
			}
		})
	}
}

func (k *sharedClient) newProducer() wire.ClientID {
	k.producers++
	return wire.ClientID{Hi: k.producers} // The producers of single clients have a low half too.
}

func (k *sharedClient) wait(ctx context.Context, signal <-chan struct{}, _ time.Duration) bool {
	return k.tasks.Wait(ctx, signal, k.s.schedule.Now, never)
}

// think pauses a caller between two calls.
func (k *sharedClient) think() {
	now := k.s.schedule.Now
	pause := k.s.random.clients.Between(1, k.s.plan.shape.thinkTicks)
	k.tasks.Wait(context.Background(), nil, now, now+pause)
}

// call sends one or two messages, and records the outcome. While faults last, some calls have a
// deadline that may end before or after their request has left.
func (k *sharedClient) call(caller int) {
	s, chance := k.s, k.s.random.clients
	var builder batch.Builder
	timestamp := uint64(chance.Between(1, 9))
	for range chance.Between(1, 2) {
		step := s.history.nextStep()
		payload := strconv.FormatInt(step, 10) + " of caller " + strconv.Itoa(caller)
		_ = builder.Append(batch.Message{Timestamp: timestamp, Payload: []byte(payload)}) // It fits.
		k.calls[caller] = append(k.calls[caller], lin.Operation{
			Client: sharedFirstID + int(step), ID: uint64(step), Call: step, Key: groupKey(k.group),
			Kind: lin.Append, Input: lin.Input{Value: lin.Text(payload)},
		})
	}
	ctx := &callerContext{Context: context.Background(), client: k, until: never}
	if !s.healed && chance.Chance(1, 8) {
		ctx.until = s.schedule.Now + chance.Between(1, 40)
	}
	b, _ := batch.View(builder.Bytes())
	result := k.sender.Send(ctx, b)
	clear(b.Bytes()) // The caller owns its memory again.
	if !k.ended {
		k.record(caller, result)
	}
}

// record adds a caller's messages to the history, unless its call has failed. The check of the
// history then finds a message that was appended all the same.
func (k *sharedClient) record(caller int, result sender.Result) {
	s := k.s
	for i, o := range k.calls[caller] {
		switch {
		case o.Call < s.check.groups[k.group].lostAt: // Its op may no longer exist.
			s.history.add(lin.Partition, withoutOutcome(o))
		case result.Err == nil:
			o.Output.Number = lin.Int(int64(result.Offset-s.plan.firstOffset(k.group)) + int64(i))
			o.Return = s.history.nextStep()
			s.history.add(lin.Partition, o)
			s.result.Operations++
		case result.Unknown:
			o.Open = true
			s.history.add(lin.Partition, o)
		}
	}
	k.calls[caller] = nil
}

// do implements sender.Config.Do. It waits for a carrier, and then for the outcome.
func (k *sharedClient) do(ctx context.Context, r sender.Request) sender.Result {
	if !r.Flight.Depart() {
		return sender.Result{Err: context.Canceled}
	}
	q := &sharedRequest{done: make(chan struct{}), request: library.Request{
		Code: r.Code, Body: bytes.Clone(r.Body), Repeat: r.Repeat, Incarnation: r.Incarnation,
	}}
	k.waiting = append(k.waiting, q)
	answered := k.wait(ctx, q.done, 0)
	switch {
	case answered:
	case q.carrier == nil || k.ended:
		k.waiting = slices.DeleteFunc(k.waiting, func(other *sharedRequest) bool { return other == q })
		return sender.Result{Err: context.Canceled}
	default:
		q.carrier.apply(q.carrier.connected.session.GiveUp(), nil)
	}
	o := q.outcome
	if o.Status == protocol.StatusProducerExpired {
		k.s.result.Brokers[brokerExpired]++
	}
	return sender.Result{
		Payload: o.Payload, Err: o.Err(), Unknown: o.Verdict == library.Unknown, Status: o.Status,
	}
}

// carry takes the oldest request of the shared client, and reports false if there is none.
func (c *client) carry() (library.Request, bool) {
	k := c.carrier.of
	if len(k.waiting) == 0 {
		return library.Request{}, false
	}
	q := k.waiting[0]
	k.waiting = k.waiting[1:]
	q.carrier, c.carrier.carried = c, q
	c.busy, c.begunHealed = true, c.s.healed
	return q.request, true
}

// finishCarrying hands the outcome of a request to the sender. Only a send that has succeeded
// counts as progress.
func (c *client) finishCarrying(o *library.Outcome) {
	q := c.carrier.carried
	q.outcome = o
	close(q.done)
	if o.Verdict == library.Succeeded && q.request.Code == protocol.CodeSendNumbered {
		c.noteAnswer()
		var m protocol.NumberedSend
		if protocol.Decode(q.request.Body, &m) == nil && m.Messages > 2 { // No call has as many.
			c.s.result.Brokers[brokerCombined]++
		}
	}
	c.endRequest()
}

// tick runs the callers whose waits are over. Like the next two methods, it accepts a nil receiver.
func (k *sharedClient) tick() {
	for busy := k != nil; busy; {
		busy = k.tasks.Wake(k.s.schedule.Now)
	}
}

// leaveOpen records the unfinished calls, before the history is checked.
func (k *sharedClient) leaveOpen() {
	if k == nil {
		return
	}
	for caller := range k.calls {
		k.record(caller, sender.Result{Err: errors.New("the run is over"), Unknown: true})
	}
}

// end lets all tasks return.
func (k *sharedClient) end() {
	if k != nil {
		k.ended = true
		k.tasks.End()
	}
}

// callerContext ends at a tick. The task scheduler polls Err, so it needs no Done channel.
type callerContext struct {
	context.Context
	// client is the caller's client.
	client *sharedClient
	// until is the tick at which the context ends.
	until int
}

// Err implements context.Context.
func (c *callerContext) Err() error {
	if c.client.s.schedule.Now >= c.until {
		return context.DeadlineExceeded
	}
	return nil
}
