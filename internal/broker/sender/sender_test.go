package sender_test

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/batch"
	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/sender"
	"github.com/viewstamp/viewstamp/internal/sim/virtual"
	"github.com/viewstamp/viewstamp/internal/util/combine"
)

// dayLater is a timestamp that cannot share a batch with the timestamp 1.
const dayLater = 24 * 3600 * 1_000_000

// world is a partition at some distance from a sender, in simulated time. A tick is 1 ms.
type world struct {
	t      *testing.T
	sender *sender.Sender
	tasks  virtual.Tasks
	now    int
	// roundTrip is the ticks that a send takes.
	roundTrip int
	// downUntil is the tick before which no send can leave.
	downUntil int
	// bytesMax is the largest batch that the partition accepts.
	bytesMax int
	// log has the messages that the partition has appended.
	log []batch.Message
	// sends counts the requests with a batch.
	sends int
	// refusals counts those that were too large.
	refusals int
}

func newWorld(t *testing.T, roundTrip int) *world {
	t.Helper()
	w := &world{t: t, roundTrip: roundTrip, bytesMax: batch.BytesMax}
	w.sender = sender.New(sender.Config{
		Stream: protocol.ID(1), Topic: protocol.ID(1), Do: w.do,
		NewProducer: func() wire.ClientID { return wire.ClientID{Lo: 1} },
		Environment: combine.Environment{
			Now: func() uint64 { return uint64(w.now) * 1000 },
			Wait: func(ctx context.Context, signal <-chan struct{}, _ time.Duration) bool {
				return w.tasks.Wait(ctx, signal, w.now, virtual.Never)
			},
			Go: w.tasks.Spawn,
		},
	})
	return w
}

func (w *world) do(ctx context.Context, r sender.Request) sender.Result {
	if r.Code != protocol.CodeSendNumbered {
		return sender.Result{Payload: protocol.MustAppend(nil, &protocol.Attached{Session: 1})}
	}
	if w.now < w.downUntil {
		w.tasks.Wait(ctx, nil, w.now, w.downUntil)
	}
	if !r.Flight.Depart() {
		return sender.Result{Err: context.Canceled}
	}
	w.sends++
	var m protocol.NumberedSend
	require.NoError(w.t, protocol.Decode(append([]byte(nil), r.Body...), &m))
	w.tasks.Wait(ctx, nil, w.now, w.now+w.roundTrip)
	b, err := batch.Decode(m.Batch)
	require.NoError(w.t, err)
	switch {
	case ctx.Err() != nil:
		return sender.Result{Err: ctx.Err(), Unknown: true}
	case len(b.Bytes()) > w.bytesMax:
		w.refusals++
		return sender.Result{Err: errors.New("too large"), Status: protocol.StatusMessagesTooLarge}
	}
	require.True(w.t, b.Fresh())
	confirmation := protocol.Confirmation{BaseOffset: uint64(len(w.log))}
	for message := range b.Messages() {
		w.log = append(w.log, message)
	}
	reply := &protocol.SendReply{Confirmations: []protocol.Confirmation{confirmation}}
	return sender.Result{Payload: protocol.MustAppend(nil, reply)}
}

// send starts a call. Like a real caller, it overwrites the batch once the call has returned.
func (w *world) send(ctx context.Context, b batch.Batch) *sender.Result {
	result := &sender.Result{Err: errors.New("the call has not returned")}
	w.tasks.Spawn(func() {
		*result = w.sender.Send(ctx, b)
		clear(b.Bytes())
	})
	return result
}

// fillWindow starts the four calls that make later ones wait.
func (w *world) fillWindow() {
	for range 4 {
		w.send(w.t.Context(), w.batch(1, "first"))
	}
}

func (w *world) pass(ticks int) {
	for range ticks {
		w.now++
		for woken := true; woken; {
			woken = w.tasks.Wake(w.now)
		}
	}
}

func (w *world) batch(timestamp uint64, payloads ...string) batch.Batch {
	var builder batch.Builder
	for _, p := range payloads {
		require.NoError(w.t, builder.Append(batch.Message{Timestamp: timestamp, Payload: []byte(p)}))
	}
	b, _ := batch.View(builder.Bytes())
	return b
}

// requireAt requires that a call has succeeded, and that the log has its messages at its offset.
func (w *world) requireAt(result *sender.Result, timestamp uint64, payloads ...string) {
	w.t.Helper()
	require.NoError(w.t, result.Err)
	for i, p := range payloads {
		m := w.log[int(result.Offset)+i]
		require.Equal(w.t, p, string(m.Payload))
		require.Equal(w.t, timestamp, m.Timestamp)
	}
}

func TestWaitingCallsShareARequestAndGetTheirOwnOffsets(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1)
	w.fillWindow()
	require.Equal(t, 4, w.sends, "these calls leave at once")
	newer := w.send(t.Context(), w.batch(9, "a", "b"))
	older := w.send(t.Context(), w.batch(5, "c"))
	newest := w.send(t.Context(), w.batch(12, "d", "e", "f"))
	w.pass(2)
	require.Equal(t, 5, w.sends)
	require.Len(t, w.log, 10)
	w.requireAt(newer, 9, "a", "b")
	w.requireAt(older, 5, "c")
	w.requireAt(newest, 12, "d", "e", "f")
}

func TestTheContentOfOneCallFailsNoOther(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1)
	w.bytesMax = 1000
	w.fillWindow()
	part, _ := w.batch(1, "x", "y").AppendRange(nil, 1, 1)
	stale, _ := batch.View(part)
	before := w.send(t.Context(), w.batch(1, "a"))
	oversized := w.send(t.Context(), w.batch(1, strings.Repeat("x", 2000)))
	notFresh := w.send(t.Context(), stale)
	late := w.send(t.Context(), w.batch(dayLater, "b"))
	after := w.send(t.Context(), w.batch(1, "c"))
	w.pass(5)
	w.requireAt(before, 1, "a")
	w.requireAt(late, dayLater, "b")
	w.requireAt(after, 1, "c")
	require.Equal(t, protocol.StatusMessagesTooLarge, oversized.Status)
	require.ErrorContains(t, notFresh.Err, "not counted from 0")
	require.False(t, notFresh.Unknown)
	require.Len(t, w.log, 7)
}

func TestSharedRequestsShrinkToTheLimitOfTheNode(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1)
	w.bytesMax = 4000
	round := func() {
		var results []*sender.Result
		for range 64 {
			results = append(results, w.send(t.Context(), w.batch(1, strings.Repeat("x", 200))))
		}
		w.pass(20)
		for _, result := range results {
			require.NoError(t, result.Err)
		}
	}
	round()
	require.Positive(t, w.refusals)
	round()
	w.refusals, w.sends = 0, 0
	round()
	require.Zero(t, w.refusals)
	require.Less(t, w.sends, 32, "calls still share requests")
}

func TestEachCallHasItsOwnOutcomeWhenItsContextEnds(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 3)
	w.fillWindow()
	early, endEarly := context.WithCancel(t.Context())
	late, endLate := context.WithCancel(t.Context())
	withdrawn := w.send(early, w.batch(1, "withdrawn"))
	abandoned := w.send(late, w.batch(1, "abandoned"))
	patient := w.send(t.Context(), w.batch(1, "patient"))
	endEarly()
	w.pass(4)
	endLate()
	w.pass(1)
	require.Equal(t, sender.Result{Err: context.Canceled}, *withdrawn)
	require.Equal(t, sender.Result{Err: context.Canceled, Unknown: true}, *abandoned)
	w.pass(1)
	w.requireAt(patient, 1, "patient")
	require.Len(t, w.log, 6)
	require.Equal(t, "abandoned", string(w.log[4].Payload))
}

func TestACallThatWasPackedButHasNotLeftFailsAndTheOthersGoOn(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 3)
	w.fillWindow()
	w.downUntil = 10
	ctx, cancel := context.WithCancel(t.Context())
	before := w.send(t.Context(), w.batch(1, "before"))
	withdrawn := w.send(ctx, w.batch(1, "withdrawn"))
	after := w.send(t.Context(), w.batch(1, "after"))
	w.pass(5)
	cancel()
	w.pass(1)
	require.Equal(t, sender.Result{Err: context.Canceled}, *withdrawn)
	w.pass(10)
	w.requireAt(before, 1, "before")
	w.requireAt(after, 1, "after")
	require.Len(t, w.log, 6)
}

func TestACallThatIsLeftOutOfItsRequestFailsWhenItsContextEnds(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 3)
	w.fillWindow()
	ctx, cancel := context.WithCancel(t.Context())
	patient := w.send(t.Context(), w.batch(1, "patient"))
	leftOut := w.send(ctx, w.batch(dayLater, "left out"))
	w.pass(4)
	require.Equal(t, 5, w.sends, "the shared request is in flight")
	cancel()
	w.pass(1)
	require.Equal(t, sender.Result{Err: context.Canceled}, *leftOut)
	w.pass(10)
	w.requireAt(patient, 1, "patient")
	require.Len(t, w.log, 5)
}

// The first call of a request decides which timestamps fit into it.
func TestACallThatWasLeftOutIsUnknownOnceALaterRequestHasIt(t *testing.T) {
	t.Parallel()
	for _, companions := range []int{0, 1} {
		w := newWorld(t, 3)
		w.fillWindow()
		w.downUntil = 10
		early, endEarly := context.WithCancel(t.Context())
		late, endLate := context.WithCancel(t.Context())
		w.send(early, w.batch(1, "withdrawn"))
		abandoned := w.send(late, w.batch(dayLater, "abandoned"))
		for range companions {
			w.send(t.Context(), w.batch(dayLater, "patient"))
		}
		w.pass(5)
		endEarly()
		w.pass(6)
		require.Equal(t, 5, w.sends, "the second request is in flight")
		endLate()
		w.pass(1)
		require.Equal(t, sender.Result{Err: context.Canceled, Unknown: true}, *abandoned)
	}
}

func TestARequestEndsWithItsLastCaller(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 3)
	w.fillWindow()
	ctx, cancel := context.WithCancel(t.Context())
	w.send(ctx, w.batch(1, "a"))
	w.send(ctx, w.batch(1, "b"))
	w.pass(3)
	cancel()
	w.pass(1)
	require.Zero(t, w.tasks.Len())
}

func TestSixteenCallsOfADistantClientLeaveAtOnce(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 20)
	w.send(t.Context(), w.batch(1, "measures the round trip"))
	w.pass(20)
	for range 40 {
		w.send(t.Context(), w.batch(1, "a"))
	}
	require.Equal(t, 1+16, w.sends)
	w.pass(40)
	require.Equal(t, 1+16+1, w.sends)
	require.Len(t, w.log, 41)
}

func TestLargeBatchesLeaveAloneAndSixteenAtATime(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1)
	large := strings.Repeat("x", 20<<10)
	var last *sender.Result
	for range 20 {
		last = w.send(t.Context(), w.batch(1, large))
	}
	require.Equal(t, 16, w.sends)
	w.pass(2)
	require.Equal(t, 20, w.sends)
	w.requireAt(last, 1, large)
}

// A caller that misses the next request waits for two round trips.
func TestCallersInALoopTakeOneRoundTripForEachCall(t *testing.T) {
	t.Parallel()
	const callers, rounds, settling = 40, 10, 2
	w := newWorld(t, 1)
	for range callers {
		w.tasks.Spawn(func() {
			for round := range rounds {
				began := w.now
				require.NoError(t, w.sender.Send(t.Context(), w.batch(1, "a")).Err)
				if round >= settling {
					require.Equal(t, 1, w.now-began)
				}
			}
		})
	}
	w.pass(2 * rounds)
	require.Len(t, w.log, callers*rounds)
	require.Less(t, w.sends, 2*rounds)
}
