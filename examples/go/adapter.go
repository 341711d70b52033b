package main

import (
	"encoding/json"

	"github.com/viewstamp/viewstamp/vsrtest"
)

// Handle makes a replica a vsrtest.Node.
func (r *replica) Handle(in vsrtest.Input) (out vsrtest.Output, err error) {
	r.outbox, r.replies = nil, nil
	switch in.Type {
	case vsrtest.Init:
		*r = newReplica(in.Replica, in.Replicas, r.settings)
	case vsrtest.Request:
		r.onRequest(request{in.Client, in.Number})
	case vsrtest.Deliver:
		var m message
		err = json.Unmarshal(in.Message, &m)
		r.onMessage(in.From, m)
	case vsrtest.Tick:
		r.onTick()
	case vsrtest.Timeout:
		r.onTimeout()
	case vsrtest.Restart:
		r.onRestart()
	}
	for _, m := range r.outbox {
		body, _ := json.Marshal(m) // Strings and numbers always encode.
		out.Send = append(out.Send, vsrtest.Message{To: m.to, Kind: m.Kind, Message: body})
	}
	for _, reply := range r.replies {
		out.Replies = append(out.Replies, vsrtest.Reply(reply))
	}
	out.State = vsrtest.State{Status: r.status, View: r.view, Commit: r.commit}
	for _, entry := range r.log {
		out.State.Log = append(out.State.Log, vsrtest.Entry(entry.Client, entry.Number))
	}
	return out, err
}
