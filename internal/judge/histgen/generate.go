package histgen

import (
	"fmt"
	"slices"
	"sort"
	"strconv"

	"github.com/viewstamp/viewstamp/linearizability/history"
)

// Models lists the models for which [Generate] makes histories.
func Models() []history.Model {
	return []history.Model{
		history.Register, history.KV, history.Partition, history.Offsets, history.Metadata,
		history.Sessions, history.Set,
	}
}

// Options say what history to make. Equal options give equal histories.
type Options struct {
	// Seed determines everything that the other fields leave open.
	Seed  uint64
	Model history.Model
	// Operations is the exact number of operations, at least 1, with the planted
	// ones among them.
	Operations int
	// Clients is how many of them are busy at the same time, at least 1: each issues
	// its next request right after an answer.
	Clients int
	// Keys is the number of objects, at least 1.
	Keys int
	// UnknownShare is the share, from 0 to 1, of requests that are never answered.
	// Half of those that change something take effect, some of them much later. The
	// client goes on under another number.
	UnknownShare float64
	// PlainWrites leaves out what has to be searched in long histories: compare and sets
	// of a register.
	PlainWrites bool
	// Plant is the violation to plant in the middle of the history; PlantNone for a
	// history that is linearizable.
	Plant Plant
}

// Generate runs atomic objects in virtual time under busy clients and returns what
// the clients saw: a history that is linearizable by construction, or one with one
// planted violation that makes it not linearizable for certain (plant.go). Every
// written value is unique. The unit is steps.
//
// Errors: options out of their bounds.
func Generate(options Options) (*history.History, error) {
	if err := options.validate(); err != nil {
		return nil, fmt.Errorf("generate history: %w", err)
	}
	g := newGenerator(options)
	for client := range options.Clients {
		g.schedule(moment{at: int64(client), client: client})
	}
	for len(g.queue) > 0 {
		m := g.queue[0]
		g.queue = g.queue[1:]
		if m.operation == nil {
			g.issue(m.client, m.at)
		} else {
			g.effect(m.operation)
		}
	}
	h := &history.History{Model: options.Model, Unit: history.Steps}
	for _, o := range g.operations {
		h.Operations = append(h.Operations, *o)
	}
	h.Sort()
	return h, nil
}

func (o Options) validate() error {
	if !slices.Contains(Models(), o.Model) {
		return fmt.Errorf("expected a model of %q, got %q", Models(), o.Model)
	}
	if plants := append([]Plant{PlantNone}, PlantsOf(o.Model)...); !slices.Contains(plants, o.Plant) {
		return fmt.Errorf("expected a violation among %q, got %q", plants, o.Plant)
	}
	for _, bound := range []struct {
		name       string
		value, min int
	}{
		{"operations", o.Operations, max(1, o.Plant.Operations())},
		{"clients", o.Clients, 1},
		{"keys", o.Keys, 1},
	} {
		if bound.value < bound.min {
			return fmt.Errorf("expected at least %d %s, got %d", bound.min, bound.name, bound.value)
		}
	}
	if !(o.UnknownShare >= 0 && o.UnknownShare <= 1) {
		return fmt.Errorf("expected a share of unknown outcomes from 0 to 1, got %v",
			o.UnknownShare)
	}
	return nil
}

// generator is the world: objects, clients and what is about to happen.
type generator struct {
	options    Options
	random     source
	queue      []moment // By time.
	operations []*history.Operation
	states     []history.Value // By key.
	worlds     []world         // By key, instead, of a model with shapes.
	pending    []int           // By key: operations that may still take effect.
	values     int             // Unique values so far.
	requests   map[int]uint64
	nextClient int // The next unused client number.
	plant      planter
}

func newGenerator(options Options) *generator {
	g := &generator{
		options:    options,
		random:     newSource(options.Seed),
		states:     make([]history.Value, options.Keys),
		pending:    make([]int, options.Keys),
		requests:   map[int]uint64{},
		nextClient: options.Clients,
	}
	for key := range g.states {
		if w := newWorld(options.Model); w != nil {
			g.worlds = append(g.worlds, w)
		} else if options.Model == history.KV {
			g.states[key] = history.Text("")
		}
	}
	g.plant = newPlanter(options, g.random)
	return g
}

// issue lets a client make its next request at the given time.
func (g *generator) issue(client int, at int64) {
	if g.plant.takes(client, len(g.operations)) {
		g.issuePlanted(client, at)
		return
	}
	if len(g.operations)+g.plant.left() >= g.options.Operations {
		return
	}
	key := g.random.below(g.options.Keys)
	if g.plant.wantsQuiet(key) {
		g.schedule(moment{at: at + g.random.latency(), client: client})
		return
	}
	o := g.request(client, at, key)
	g.fill(o)
	if g.random.rand.Float64() < g.options.UnknownShare {
		g.abandon(o)
		return
	}
	g.run(o)
}

// request makes an operation that is open so far.
func (g *generator) request(client int, at int64, key int) *history.Operation {
	o := &history.Operation{
		Client: client, ID: g.requests[client], Key: keyName(key), Call: at, Open: true,
	}
	g.requests[client]++
	g.operations = append(g.operations, o)
	g.pending[key]++
	return o
}

// fill draws what a request asks for: half of them read.
func (g *generator) fill(o *history.Operation) {
	if g.worlds != nil {
		g.worlds[keyNumber(o.Key)].fill(g, o)
		return
	}
	draw := g.random.below(20)
	switch {
	case g.options.Model == history.Register && draw < 10:
		o.Kind = history.Read
	case g.options.Model == history.Register && (draw < 17 || g.options.PlainWrites):
		o.Kind, o.Input.Value = history.Write, g.unique()
	case g.options.Model == history.Register:
		// What it expects was there a moment ago, so it fails now and then.
		o.Kind, o.Input.From, o.Input.To = history.CAS, g.states[keyNumber(o.Key)], g.unique()
	case draw < 10:
		o.Kind = history.Get
	case draw < 16:
		o.Kind, o.Input.Value = history.Append, g.unique()
	default:
		o.Kind, o.Input.Value = history.Put, g.unique()
	}
}

// unique returns a value that is no part of any other.
func (g *generator) unique() history.Value {
	g.values++
	return history.Text("<" + strconv.Itoa(g.values) + ">")
}

// run lets the request take effect and be answered, and its client go on.
func (g *generator) run(o *history.Operation) {
	effect := o.Call + g.random.latency()
	o.Return = effect + g.random.latency()
	g.schedule(moment{at: effect, operation: o})
	// One step later: at the same step they would overlap, intervals being closed.
	g.schedule(moment{at: o.Return + 1, client: o.Client})
}

// abandon leaves the request without an answer.
func (g *generator) abandon(o *history.Operation) {
	const patience = 2500
	g.schedule(moment{at: o.Call + patience, client: g.nextClient})
	g.nextClient++
	latency := g.random.latency()
	switch g.random.below(4) {
	case 0:
		g.schedule(moment{at: o.Call + latency, operation: o})
	case 1:
		g.schedule(moment{at: o.Call + 20*latency, operation: o})
	default:
		g.pending[keyNumber(o.Key)]--
	}
}

// effect is the moment at which an operation happens.
func (g *generator) effect(o *history.Operation) {
	key := keyNumber(o.Key)
	g.pending[key]--
	before := g.states[key]
	if g.worlds != nil {
		g.worlds[key].apply(o)
	} else if !g.plant.loses(o) {
		g.states[key] = after(before, o)
	}
	if o.Return == 0 { // Abandoned: the client never learns of it.
		o.Output = history.Output{}
		return
	}
	o.Open = false
	switch planted := g.plant.script; {
	case o.Kind == history.Read || o.Kind == history.Get:
		o.Output.Value = g.plant.answer(o, before)
	case o.Kind == history.CAS:
		o.Output.OK = before == o.Input.From
	case g.plant.left() == 0 && len(planted) > 0 && o == planted[len(planted)-1]:
		g.plant.plant.lie(planted)
	}
}

// after returns what a register or a key holds after an operation.
func after(before history.Value, o *history.Operation) history.Value {
	switch {
	case o.Kind == history.Write || o.Kind == history.Put:
		return o.Input.Value
	case o.Kind == history.Append:
		return history.Text(before.Text + o.Input.Value.Text)
	case o.Kind == history.CAS && before == o.Input.From:
		return o.Input.To
	}
	return before
}

func keyName(key int) string { return "k" + strconv.Itoa(key) }

func keyNumber(name string) int {
	key, err := strconv.Atoi(name[1:])
	if err != nil {
		panic(fmt.Sprintf("key %q is not of this generator", name))
	}
	return key
}

// moment is a future event: the effect of an operation or, without one, a client's next request.
type moment struct {
	at        int64
	client    int
	operation *history.Operation
}

// schedule queues a moment behind all that are not later.
func (g *generator) schedule(m moment) {
	at := sort.Search(len(g.queue), func(i int) bool { return g.queue[i].at > m.at })
	g.queue = slices.Insert(g.queue, at, m)
}
