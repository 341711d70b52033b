package linearizability

import (
	"maps"
	"slices"

	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/linearizability/internal/edn"
	"github.com/viewstamp/viewstamp/linearizability/internal/logcheck"
)

// kafkaSpecification models the log of Jepsen's Kafka workload. Its offsets may have gaps, and its
// polls may lag. It has no step function, because decideKafka always decides without a search.
var kafkaSpecification = specification{
	model: Kafka, opaque: true, long: decideKafka, longFrom: 1,
	admit: func(all []Operation) *fault {
		sent := map[[2]string]bool{}
		for i := range all {
			o := &all[i]
			if _, ok := recordsOf(o); !ok {
				return &fault{at: i, expected: "records [[OFFSET VALUE] ...]", got: brief(o.Output.Value)}
			}
			record := [2]string{o.Key, o.Input.Value.Text}
			if o.Kind == Send && sent[record] {
				return &fault{
					at: i, expected: "a value not yet sent to this key", got: brief(o.Input.Value),
					remedy: "the Kafka model identifies records by their values",
				}
			}
			sent[record] = o.Kind == Send || sent[record]
		}
		return nil
	},
}

// record is one record that a poll returned.
type record struct {
	offset int64
	value  Value
}

// recordsOf parses a poll's result, [[OFFSET VALUE] ...]. It returns false if that is malformed.
func recordsOf(o *Operation) ([]record, bool) {
	parsed := parsedValue(o.Output.Value)
	records := make([]record, len(parsed.Items))
	for i, pair := range parsed.Items {
		if !pair.IsPair() {
			return nil, false
		}
		offset, ok := pair.Items[0].Int()
		if !ok || offset < 0 {
			return nil, false
		}
		records[i] = record{offset: offset, value: valueOf(pair.Items[1])}
	}
	return records, parsed.Kind == edn.Vector || parsed.Kind == edn.Nil
}

// sighting is a record with the first send or poll whose result showed it. polled is set if any
// poll has returned it.
type sighting struct {
	record
	by     *Operation
	polled bool
}

// kafkaLog is the log of one key, as far as the results of its sends and polls reveal it.
type kafkaLog struct {
	sends    map[Value]*Operation
	polls    map[*Operation][]record
	byOffset map[int64]*sighting
	byValue  map[Value]*sighting
	offsets  []int64 // The offsets that hold a record, sorted.
}

// decideKafka decides the operations on one key. It checks that they agree on the records, that
// polls skip none, and that no acknowledged record is lost. It then renumbers the offsets without
// gaps, and lets package logcheck check the order in time.
func decideKafka(operations []*Operation, bounds longBounds) (longResult, bool) {
	l := &kafkaLog{
		sends: map[Value]*Operation{}, polls: map[*Operation][]record{},
		byOffset: map[int64]*sighting{}, byValue: map[Value]*sighting{},
	}
	for _, o := range operations {
		if o.Kind == Send {
			l.sends[o.Input.Value] = o
		}
	}
	for _, check := range []func([]*Operation) longResult{l.collect, l.skips, l.lost} {
		if found := check(operations); found.verdict == Violation {
			return found, true
		}
	}
	return l.sweep(operations, bounds), true
}

func (l *kafkaLog) collect(operations []*Operation) longResult {
	for _, o := range operations {
		records, _ := recordsOf(o)
		if o.Kind == Poll {
			l.polls[o] = records
		} else if o.Output.Number.Present {
			records = []record{{offset: o.Output.Number.Value, value: o.Input.Value}}
		}
		for _, r := range records {
			here, same := l.byOffset[r.offset], l.byValue[r.value]
			switch {
			case l.sends[r.value] == nil:
				return refuted(of(o), "a poll returned %s at offset %d, which was never sent or "+
					"whose send failed", brief(r.value), r.offset)
			case here != nil && here.value != r.value:
				return refuted(of(here.by, o), "offset %d holds both %s and %s", r.offset,
					brief(here.value), brief(r.value))
			case same != nil && same.offset != r.offset:
				return refuted(of(same.by, o), "%s was sent once but is at offsets %d and %d",
					brief(r.value), same.offset, r.offset)
			case here == nil:
				here = &sighting{record: r, by: o}
				l.byOffset[r.offset], l.byValue[r.value] = here, here
			}
			here.polled = here.polled || o.Kind == Poll
		}
	}
	l.offsets = slices.Sorted(maps.Keys(l.byOffset))
	return longResult{}
}

// rank returns the number of records below an offset.
func (l *kafkaLog) rank(offset int64) int64 {
	at, _ := slices.BinarySearch(l.offsets, offset)
	return int64(at)
}

// skips looks for a poll that goes back or skips a record. It compares each record with the
// previous one in the result. It compares the first with Input.Number, the offset at which the
// consumer should have continued.
func (l *kafkaLog) skips(operations []*Operation) longResult {
	for _, o := range operations {
		next := o.Input.Number
		for _, r := range l.polls[o] {
			if next.Present && r.offset < next.Value {
				return refuted(of(o), "a consumer went back to offset %d after offset %d", r.offset,
					next.Value-1)
			}
			if due := l.rank(next.Value); next.Present && l.offsets[due] < r.offset {
				skipped := l.byOffset[l.offsets[due]]
				return refuted(of(skipped.by, o), "a consumer skipped %s at offset %d",
					brief(skipped.value), skipped.offset)
			}
			next = Int(r.offset + 1)
		}
	}
	return longResult{}
}

// lost looks for acknowledged records that no poll has returned, although some poll has returned a
// later record.
func (l *kafkaLog) lost(operations []*Operation) longResult {
	var unpolled []*Operation
	lost, highest := 0, record{}
	for _, offset := range l.offsets {
		if s := l.byOffset[offset]; s.polled {
			lost, highest = len(unpolled), s.record
		} else {
			unpolled = append(unpolled, s.by)
		}
	}
	if lost == 0 {
		return longResult{}
	}
	poll := operations[slices.IndexFunc(operations, func(o *Operation) bool {
		return slices.Contains(l.polls[o], highest)
	})]
	sends := unpolled[:lost]
	return lacking(poll, sends, "lost %s: acknowledged but never polled, although a poll "+
		"reached offset %d", valuesOf("record", sends), highest.offset)
}

// sweep checks with package logcheck that the offsets agree with the call and return times. It
// replaces each offset by its rank, because logcheck needs a log without gaps. Polls may lag, so
// they are marked as stale. Each operation gets a client of its own, because the method skips has
// already checked the order within a consumer.
func (l *kafkaLog) sweep(operations []*Operation, bounds longBounds) longResult {
	var dense []logcheck.Operation
	var line timeline
	for i, o := range operations {
		d := logcheck.Operation{ID: i, Client: i, Call: o.Call, Return: o.Return, Open: o.Open}
		if records := l.polls[o]; len(records) > 0 {
			d.Kind, d.Stale, d.Max = logcheck.Poll, true, len(records)
			d.Offset = l.rank(records[0].offset)
			for n := range records { // A record's rank serves as its value.
				d.Records = append(d.Records, uint64(d.Offset)+uint64(n))
			}
		} else if s := l.byValue[o.Input.Value]; o.Kind == Send && s != nil {
			d.Kind, d.Offset = logcheck.Append, l.rank(s.offset)
			d.Value = uint64(d.Offset)
		} else {
			line.add(o, o.Call) // It shows no record, so it fits anywhere.
			continue
		}
		dense = append(dense, d)
	}
	report, _ := logcheck.Sweep(dense, logcheck.Options{
		Ended: func() bool { return bounds.ended() != StopNone }, SkipWitness: bounds.skipWitness,
		Name:   func(rank uint64) string { return brief(l.byOffset[l.offsets[rank]].value) },
		Offset: func(rank int64) int64 { return l.offsets[rank] },
	})
	switch report.Verdict {
	case logcheck.Undecided:
		return longResult{verdict: Undecided}
	case logcheck.Violation:
		original := func(d logcheck.Operation) *Operation { return operations[d.ID] }
		return refuted(lists.Map(report.Witness, original), "%s", report.Reason)
	case logcheck.Linearizable:
	}
	return longResult{verdict: Linearizable, order: func() []*Operation {
		return l.order(operations, line)
	}}
}

// order returns a linearization. It places the sends by offset, and each poll after the last record
// that it returned. line already has the operations that show no record.
func (l *kafkaLog) order(operations []*Operation, line timeline) []*Operation {
	moments, moment := map[int64]int64{}, operations[0].Call
	for _, offset := range l.offsets {
		send := l.sends[l.byOffset[offset].value]
		moment = max(moment, send.Call)
		moments[offset] = moment
		line.add(send, moment)
	}
	for _, o := range operations {
		if records := l.polls[o]; len(records) > 0 {
			line.add(o, moments[records[len(records)-1].offset])
		}
	}
	return line.order()
}

// polledBeforeSend returns a poll that returned the record of a send before that send was called,
// or nil.
func polledBeforeSend(operations []*Operation, send *Operation) *Operation {
	isSent := func(r record) bool { return send.Kind == Send && r.value == send.Input.Value }
	for _, o := range operations {
		if records, _ := recordsOf(o); endOf(o) < send.Call && slices.ContainsFunc(records, isSent) {
			return o
		}
	}
	return nil
}
