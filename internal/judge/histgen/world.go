package histgen

import (
	"fmt"
	"slices"

	"github.com/viewstamp/viewstamp/linearizability/history"
)

// world is one object of a model with shapes while a history is generated. Unlike the
// specification, which goes from text to text, it is fast with a large object.
type world interface {
	// fill draws what a request asks for.
	fill(g *generator, o *history.Operation)
	// apply lets it take effect and fills in its output.
	apply(o *history.Operation)
}

// newWorld returns nil for a model without shapes.
func newWorld(model history.Model) world {
	switch model { //nolint:exhaustive // The others have no world.
	case history.Partition:
		return &logWorld{}
	case history.Offsets:
		return &offsetWorld{}
	case history.Metadata:
		return &nameWorld{ids: map[string]int64{}}
	case history.Sessions:
		return &sessionWorld{sent: map[int]int64{}, done: map[string]executed{}}
	case history.Set:
		return &setWorld{}
	}
	return nil
}

type logWorld struct {
	records []string
}

func (w *logWorld) fill(g *generator, o *history.Operation) {
	if g.random.below(2) == 0 {
		o.Kind, o.Input.Value = history.Append, g.unique()
		return
	}
	from := max(0, len(w.records)-g.random.below(8))
	o.Kind, o.Input.Number = history.Poll, history.Int(int64(from))
	o.Input.Max = history.Int(int64(1 + g.random.below(8)))
	if g.random.below(4) == 0 {
		o.Input.Level = history.LevelSerializable // This one never is behind.
	}
}

func (w *logWorld) apply(o *history.Operation) {
	if o.Kind == history.Append {
		o.Output.Number = history.Int(int64(len(w.records)))
		w.records = append(w.records, o.Input.Value.Text)
		return
	}
	from := min(int(o.Input.Number.Value), len(w.records))
	to := min(from+int(o.Input.Max.Value), len(w.records))
	o.Output.Values = slices.Clone(w.records[from:to])
}

type offsetWorld struct {
	stored history.Number
}

func (w *offsetWorld) fill(g *generator, o *history.Operation) {
	switch draw := g.random.below(20); {
	case draw < 10:
		o.Kind = history.GetOffset
	case draw < 18:
		g.values++
		o.Kind, o.Input.Number = history.StoreOffset, history.Int(int64(g.values))
	default:
		o.Kind = history.DeleteOffset
	}
}

func (w *offsetWorld) apply(o *history.Operation) {
	if o.Kind == history.GetOffset {
		o.Output.Number = w.stored
		return
	}
	o.Output.OK = o.Kind == history.DeleteOffset && w.stored.Present
	w.stored = o.Input.Number // Of a deletion: none.
}

type nameWorld struct {
	ids  map[string]int64
	next int64
}

func (w *nameWorld) fill(g *generator, o *history.Operation) {
	kinds := []history.Kind{history.Create, history.Delete, history.Lookup, history.NameOf}
	o.Kind = kinds[g.random.below(4)]
	if o.Kind == history.NameOf {
		o.Input.Number = history.Int(max(0, w.next-int64(g.random.below(6))))
		return
	}
	o.Input.Value = history.Text(fmt.Sprintf("n%d", g.random.below(5)))
}

func (w *nameWorld) apply(o *history.Operation) {
	id, exists := w.ids[o.Input.Value.Text]
	switch {
	case o.Kind == history.Create && !exists:
		o.Output.Number = history.Int(w.next)
		w.ids[o.Input.Value.Text] = w.next
		w.next++
	case o.Kind == history.Delete:
		o.Output.OK = exists
		delete(w.ids, o.Input.Value.Text)
	case o.Kind == history.Lookup && exists:
		o.Output.Number = history.Int(id)
	case o.Kind == history.NameOf:
		for name, id := range w.ids { // One of them at most, whatever the order.
			if id == o.Input.Number.Value {
				o.Output.Value = history.Text(name)
			}
		}
	}
}

// executed is a session's newest request, and its position among all requests.
type executed struct{ request, position int64 }

type sessionWorld struct {
	sent map[int]int64 // Newest request by client.
	done map[string]executed
	size int64
}

func (w *sessionWorld) fill(g *generator, o *history.Operation) {
	draw := g.random.below(8)
	if draw == 0 {
		o.Kind = history.Count
		return
	}
	if draw > 2 || w.sent[o.Client] == 0 { // Else the newest is sent again.
		w.sent[o.Client]++
	}
	o.Kind, o.Input.Number = history.Execute, history.Int(w.sent[o.Client])
	o.Input.Value = history.Text(fmt.Sprintf("s%d", o.Client))
}

func (w *sessionWorld) apply(o *history.Operation) {
	if o.Kind == history.Count {
		o.Output.Number = history.Int(w.size)
		return
	}
	session, request := o.Input.Value.Text, o.Input.Number.Value
	newest, known := w.done[session]
	switch {
	case known && request < newest.request:
		return // Refused.
	case !known || request > newest.request:
		newest = executed{request: request, position: w.size}
		w.done[session] = newest
		w.size++
	}
	o.Output.Number = history.Int(newest.position)
}

type setWorld struct {
	members []string
}

func (w *setWorld) fill(g *generator, o *history.Operation) {
	o.Kind = history.Members
	if g.random.below(2) == 0 {
		o.Kind, o.Input.Value = history.Add, g.unique()
	}
}

func (w *setWorld) apply(o *history.Operation) {
	if o.Kind == history.Members {
		o.Output.Values = slices.Clone(w.members)
		return
	}
	w.members = append(w.members, o.Input.Value.Text)
}
