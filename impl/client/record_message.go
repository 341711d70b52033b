package client

import (
	"fmt"

	"github.com/viewstamp/viewstamp/impl/batch"
	"github.com/viewstamp/viewstamp/impl/protocol"
	lin "github.com/viewstamp/viewstamp/linearizability/history"
)

// The linearizability checker knows single appends, polls from an offset and stored offsets. This
// file records the client's calls as those operations.

// appends records a batch as concurrent appends, one for each message.
func (r *Recorder) appends(to Partition, b batch.Batch, do func() (uint64, error)) error {
	if r == nil {
		_, err := do()
		return err
	}
	var all []lin.Operation
	for m := range b.Messages() {
		all = append(all, r.begin(lin.Operation{
			Kind: lin.Append, Key: to.route().key(),
			Input: lin.Input{Value: lin.Text(string(m.Payload))},
		}))
	}
	base, err := do()
	for i, o := range all {
		o.Output.Number = number(base + uint64(i))
		r.end(lin.Partition, o, verdictOf(err))
	}
	return err
}

// poll records a poll from an offset. The checker knows no other kind, so others are not recorded.
func (r *Recorder) poll(
	of Partition, from PollFrom, count uint32, level Level, do func() (Polled, error),
) (Polled, error) {
	if r == nil || from.Strategy != protocol.FromOffset || count == 0 {
		return do()
	}
	o := lin.Operation{Kind: lin.Poll, Key: of.route().key()}
	o.Input.Number, o.Input.Max = number(from.Value), lin.Int(int64(count))
	if level == Local {
		o.Input.Level = lin.LevelSerializable
	}
	o = r.begin(o)
	p, err := do()
	verdict := verdictOf(err)
	if verdict == Unknown { // A read without a result tells nothing, so the history omits it.
		verdict = Failed
	}
	o.Output.Values = []string{}
	for _, m := range p.Messages {
		o.Output.Values = append(o.Output.Values, string(m.Payload))
	}
	if n := len(p.Messages); n > 0 && p.Messages[n-1].Offset < p.Current {
		// A node may return fewer messages than exist. Record that as a poll for that many.
		o.Input.Max = lin.Int(int64(n))
	}
	r.end(lin.Partition, o, verdict)
	return p, err
}

func (r *Recorder) offset(
	of Partition, consumer protocol.Consumer, o lin.Operation, do func(*lin.Output) error,
) error {
	if r == nil {
		return do(&lin.Output{})
	}
	o.Key = fmt.Sprintf("%s/%d-%s", of.route().key(), consumer.Kind, consumer.ID)
	o = r.begin(o)
	err := do(&o.Output)
	verdict := verdictOf(err)
	if o.Kind == lin.DeleteOffset && hasStatus(err, protocol.StatusOffsetNotFound) {
		verdict = Succeeded // A result: no offset was stored.
	}
	r.end(lin.Offsets, o, verdict)
	return err
}
