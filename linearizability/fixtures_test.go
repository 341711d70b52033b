package linearizability

import (
	"context"
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/anishathalye/porcupine"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/judge/histgen"
	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/linearizability/internal/schema"
)

// builder makes histories in tests: each operation is of a client of its own
// unless the test says otherwise.
type builder struct {
	history History
}

func registerHistory() *builder {
	return &builder{history: History{Model: Register, Unit: Steps}}
}

func kvHistory() *builder { return &builder{history: History{Model: KV, Unit: Steps}} }

func (b *builder) add(o Operation) *builder {
	o.Client = len(b.history.Operations)
	b.history.Operations = append(b.history.Operations, o)
	return b
}

// during adds an answered operation.
func (b *builder) during(call, returned int64, o Operation) *builder {
	o.Call, o.Return = call, returned
	return b.add(o)
}

// from adds an operation that is never answered.
func (b *builder) from(call int64, o Operation) *builder {
	o.Call, o.Open = call, true
	return b.add(o)
}

func (b *builder) pointers() []*Operation { return lists.Pointers(b.history.Operations) }

func write(value string) Operation {
	return Operation{Kind: Write, Input: Input{Value: Text(value)}}
}

func read(value string) Operation {
	return Operation{Kind: Read, Output: Output{Value: Text(value)}}
}

func readNull() Operation { return Operation{Kind: Read} }

func cas(from, to string, ok bool) Operation {
	return Operation{
		Kind: CAS, Input: Input{From: Text(from), To: Text(to)}, Output: Output{OK: ok},
	}
}

func openCAS(from, to string) Operation { return cas(from, to, false) }

func put(value string) Operation {
	return Operation{Kind: Put, Input: Input{Value: Text(value)}}
}

func appended(value string) Operation {
	return Operation{Kind: Append, Input: Input{Value: Text(value)}}
}

func get(value string) Operation {
	return Operation{Kind: Get, Output: Output{Value: Text(value)}}
}

// checkMax bounds each check of a test; none comes near it.
const checkMax = 5 * time.Minute

func mustCheck(t *testing.T, h *History, options CheckOptions) Report {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), checkMax)
	defer cancel()
	report, err := Check(ctx, h, options)
	require.NoError(t, err)
	return report
}

func mustGenerate(t *testing.T, options histgen.Options) *History {
	t.Helper()
	h, err := histgen.Generate(options)
	require.NoError(t, err)
	require.NoError(t, h.Validate())
	return h
}

// plainVerdict asks Porcupine about one partition as it was recorded, without
// anything of this package but the model's step.
func plainVerdict(spec *specification, operations []*Operation) Verdict {
	history := make([]porcupine.Operation, len(operations))
	for i, o := range operations {
		history[i] = porcupine.Operation{Input: o, Call: o.Call, Return: endOf(o)}
	}
	model := porcupine.Model{
		Init: func() any { return spec.initial },
		Step: func(state, input, _ any) (bool, any) {
			return spec.step(state.(Value), input.(*Operation))
		},
	}
	if porcupine.CheckOperations(model, history) {
		return Linearizable
	}
	return Violation
}

func unlimited() StopReason { return StopNone }

// randomPartition makes a small history of one key out of thin air: right or
// wrong, with open operations, and with values that are written once or often.
func randomPartition(seed uint64, model Model) *builder {
	random := newRandom(seed)
	b := &builder{history: History{Model: model, Unit: Steps}}
	spec := specifications[model]
	if spec.opaque {
		return randomShaped(random, b, spec)
	}
	domain := 1 + random.IntN(4)
	values := []string{"a", "b", "ab", "c"}
	openOneIn := 2 + 2*random.IntN(2)
	for range 2 + random.IntN(8) {
		value := func() Value { return Text(values[random.IntN(domain)]) }
		o := Operation{Kind: randomKind(random, spec.model)}
		fields := fieldsOf(o.Kind)
		if fields.inputValue {
			o.Input.Value = value()
		}
		if fields.fromTo {
			o.Input.From, o.Input.To = value(), value()
			if random.IntN(4) == 0 {
				o.Input.From = Value{}
			}
		}
		call := int64(random.IntN(20))
		if random.IntN(openOneIn) == 0 {
			b.from(call, o)
			continue
		}
		switch {
		case fields.outputValue && random.IntN(8) == 0:
			o.Output.Unknown = true
		case fields.outputValue && random.IntN(6) == 0:
			o.Output.Value = spec.initial
		case fields.outputValue:
			o.Output.Value = value()
			if model == KV && random.IntN(2) == 0 {
				o.Output.Value.Text += value().Text
			}
		case fields.outputOK:
			o.Output.OK = random.IntN(2) == 0
		}
		b.during(call, call+int64(random.IntN(12)), o)
	}
	b.history.Sort()
	return b
}

// randomShaped is randomPartition for the models with shapes. Most answers are those of
// an object that takes the operations one after the other.
func randomShaped(random *rand.Rand, b *builder, spec *specification) *builder {
	draw := func(slots []schema.Slot, o *Operation) {
		for _, s := range slots {
			switch field := fieldOf(o, s.Field).(type) {
			case *Value:
				*field = Value{}
				if !s.Null || random.IntN(3) > 0 {
					*field = Text([]string{"a", "b"}[random.IntN(2)])
				}
			case *Number:
				*field = Number{}
				if !s.Null || random.IntN(3) > 0 {
					*field = Int(int64(random.IntN(3)))
				}
				if s.Name == "max" {
					field.Value++
				}
			case *bool:
				*field = random.IntN(2) == 0
			case *[]string:
				*field = nil
				for range random.IntN(3) {
					*field = append(*field, []string{"a", "b"}[random.IntN(2)])
				}
			case *Level:
				if random.IntN(3) == 0 {
					*field = LevelSerializable
				}
			}
		}
	}
	holds := spec.initial
	for i := range 2 + random.IntN(7) {
		o := Operation{Kind: randomKind(random, spec.model)}
		shape := schema.Find(string(spec.model)).Shape(string(o.Kind))
		draw(shape.Input, &o)
		call := int64(4*i) - int64(random.IntN(12))
		if random.IntN(4) == 0 {
			open := o
			open.Open = true
			if random.IntN(2) == 0 {
				_, holds = spec.step(holds, &open)
			}
			b.from(call, o)
			continue
		}
		honest := random.IntN(8) > 0
		for range 30 {
			draw(shape.Output, &o)
			if possible, after := spec.step(holds, &o); possible || !honest {
				holds = after
				break
			}
		}
		b.during(call, int64(4*i)+int64(random.IntN(12)), o)
	}
	b.history.Sort()
	return b
}

func describe(operations []*Operation) string {
	text := ""
	for _, o := range operations {
		text += fmt.Sprintf("%s, %s\n", o, new(Source).interval(o))
	}
	return text
}

func randomKind(random *rand.Rand, model Model) Kind {
	shapes := schema.Find(string(model)).Shapes
	return Kind(shapes[random.IntN(len(shapes))].Kind)
}

// fields says which fields a kind of Register or KV has.
type fields struct{ inputValue, fromTo, outputValue, outputOK bool }

func fieldsOf(k Kind) fields {
	return fields{
		inputValue: k == Write || k == Put || k == Append, fromTo: k == CAS,
		outputValue: k == Read || k == Get, outputOK: k == CAS,
	}
}
