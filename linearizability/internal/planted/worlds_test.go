package planted

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"

	"github.com/anishathalye/porcupine"

	lin "github.com/viewstamp/viewstamp/linearizability"
)

// state is the state of any of the plain models below. Each uses the fields that it needs.
type state struct {
	text string
	n    int64
	cell [3]int64
}

// world is a plain, deterministic model with a source of requests.
type world struct {
	name string
	// model is empty for a caller's own model, which is then made from run.
	model lin.Model
	// request returns a request for the state. unique differs for each request.
	request func(r *rand.Rand, s state, unique int64) (lin.Kind, lin.Input)
	run     func(s state, kind lin.Kind, in lin.Input) (state, lin.Output)
	// reads lists the kinds that never change the state.
	reads []lin.Kind
}

func num(n int64) lin.Value { return lin.Text(strconv.FormatInt(n, 10)) }

func orNull(text string) lin.Value { return lin.Value{Text: text, Present: text != ""} }

func literal(text string) lin.Value {
	v, err := lin.ParseValue(text)
	if err != nil {
		panic(err)
	}
	return v
}

func runRegister(s state, kind lin.Kind, in lin.Input) (state, lin.Output) {
	switch {
	case kind == lin.Read:
		return s, lin.Output{Value: orNull(s.text)}
	case kind == lin.Write:
		return state{text: in.Value.Text}, lin.Output{}
	case in.From == orNull(s.text):
		return state{text: in.To.Text}, lin.Output{OK: true}
	}
	return s, lin.Output{}
}

func runKV(s state, kind lin.Kind, in lin.Input) (state, lin.Output) {
	switch kind {
	case lin.Get:
		return s, lin.Output{Value: lin.Text(s.text)}
	case lin.Append:
		return state{text: s.text + in.Value.Text}, lin.Output{}
	}
	return state{text: in.Value.Text}, lin.Output{}
}

// kvRequests has puts in a share of one in putEvery writes, or none if that is 0.
func kvRequests(putEvery int) func(*rand.Rand, state, int64) (lin.Kind, lin.Input) {
	return func(r *rand.Rand, _ state, u int64) (lin.Kind, lin.Input) {
		in := lin.Input{Value: lin.Text(fmt.Sprintf("<%d>", u))}
		switch {
		case r.IntN(2) == 0:
			return lin.Get, lin.Input{}
		case putEvery > 0 && r.IntN(putEvery) == 0:
			return lin.Put, in
		}
		return lin.Append, in
	}
}

// either returns requests that are a read without input, or a write of a unique value.
func either(read, write lin.Kind) func(*rand.Rand, state, int64) (lin.Kind, lin.Input) {
	return func(r *rand.Rand, _ state, u int64) (lin.Kind, lin.Input) {
		if r.IntN(2) == 0 {
			return read, lin.Input{}
		}
		return write, lin.Input{Value: num(u)}
	}
}

func casRequests(r *rand.Rand, s state, _ int64) (lin.Kind, lin.Input) {
	switch r.IntN(5) {
	case 0, 1:
		return lin.Read, lin.Input{}
	case 2:
		return lin.Write, lin.Input{Value: num(r.Int64N(5))}
	case 3:
		return lin.CAS, lin.Input{From: orNull(s.text), To: num(r.Int64N(5))}
	}
	return lin.CAS, lin.Input{From: num(r.Int64N(5)), To: num(r.Int64N(5))}
}

func versionedRequests(r *rand.Rand, s state, u int64) (lin.Kind, lin.Input) {
	if r.IntN(2) == 0 {
		return lin.Get, lin.Input{}
	}
	return lin.Put, lin.Input{Value: num(u), Number: lin.Int(max(0, s.n-r.Int64N(4)/3))}
}

func runVersioned(s state, kind lin.Kind, in lin.Input) (state, lin.Output) {
	switch {
	case kind == lin.Get:
		return s, lin.Output{Value: lin.Text(s.text), Number: lin.Int(s.n)}
	case in.Number.Value != s.n:
		return s, lin.Output{}
	}
	return state{text: in.Value.Text, n: s.n + 1}, lin.Output{OK: true}
}

var worlds = []world{
	{"register", lin.Register, either(lin.Read, lin.Write), runRegister, []lin.Kind{lin.Read}},
	{"register-cas", lin.Register, casRequests, runRegister, []lin.Kind{lin.Read}},
	{"kv", lin.KV, kvRequests(3), runKV, []lin.Kind{lin.Get}},
	{"kv-append", lin.KV, kvRequests(0), runKV, []lin.Kind{lin.Get}},
	{"versioned-kv", "versioned-kv", versionedRequests, runVersioned, []lin.Kind{lin.Get}},
	{
		"multi-register", lin.MultiRegister,
		func(r *rand.Rand, _ state, u int64) (lin.Kind, lin.Input) {
			a := r.IntN(3)
			second := fmt.Sprintf("[:r %d nil]", (a+1)%3)
			if r.IntN(2) == 0 {
				second = fmt.Sprintf("[:w %d %d]", (a+1)%3, u)
			}
			return lin.Txn, lin.Input{Value: literal(fmt.Sprintf("[[:r %d nil] %s]", a, second))}
		},
		func(s state, _ lin.Kind, in lin.Input) (state, lin.Output) {
			out := ""
			words := strings.Fields(strings.NewReplacer("[", " ", "]", " ").Replace(in.Value.String()))
			for access := range slices.Chunk(words, 3) {
				at, _ := strconv.Atoi(access[1])
				if access[0] == ":w" {
					s.cell[at], _ = strconv.ParseInt(access[2], 10, 64)
				}
				value := "nil"
				if s.cell[at] != 0 {
					value = fmt.Sprint(s.cell[at])
				}
				out += fmt.Sprintf("[%s %d %s]", access[0], at, value)
			}
			return s, lin.Output{Value: literal("[" + out + "]")}
		}, nil,
	},
	{
		"set", lin.Set, either(lin.Members, lin.Add),
		func(s state, kind lin.Kind, in lin.Input) (state, lin.Output) {
			members := strings.Fields(s.text)
			if kind == lin.Members {
				return s, lin.Output{Values: members}
			}
			members = slices.Compact(slices.Sorted(slices.Values(append(members, in.Value.Text))))
			return state{text: strings.Join(members, " ")}, lin.Output{}
		},
		[]lin.Kind{lin.Members},
	},
	{
		"counter", lin.Counter,
		func(r *rand.Rand, _ state, _ int64) (lin.Kind, lin.Input) {
			if r.IntN(2) == 0 {
				return lin.Read, lin.Input{}
			}
			return lin.Add, lin.Input{Number: lin.Int(1 + r.Int64N(5))}
		},
		func(s state, kind lin.Kind, in lin.Input) (state, lin.Output) {
			if kind == lin.Read {
				return s, lin.Output{Number: lin.Int(s.n)}
			}
			return state{n: s.n + in.Number.Value}, lin.Output{}
		},
		[]lin.Kind{lin.Read},
	},
	{
		"mutex", lin.Mutex,
		func(_ *rand.Rand, s state, _ int64) (lin.Kind, lin.Input) {
			return []lin.Kind{lin.Acquire, lin.Release}[s.n], lin.Input{}
		},
		func(_ state, kind lin.Kind, _ lin.Input) (state, lin.Output) {
			if kind == lin.Acquire {
				return state{n: 1}, lin.Output{}
			}
			return state{}, lin.Output{}
		}, nil,
	},
	{
		"queue", lin.Queue, either(lin.Dequeue, lin.Enqueue),
		func(s state, kind lin.Kind, in lin.Input) (state, lin.Output) {
			if kind == lin.Enqueue {
				return state{text: s.text + in.Value.Text + " "}, lin.Output{}
			}
			head, rest, _ := strings.Cut(s.text, " ")
			return state{text: rest}, lin.Output{Value: orNull(head)}
		}, nil,
	},
	{
		"kafka", lin.Kafka,
		func(r *rand.Rand, s state, u int64) (lin.Kind, lin.Input) {
			if r.IntN(2) == 0 {
				return lin.Poll, lin.Input{Number: lin.Int(max(0, s.n-30))} // No record stays unpolled.
			}
			return lin.Send, lin.Input{Value: num(u)}
		},
		func(s state, kind lin.Kind, in lin.Input) (state, lin.Output) {
			if kind == lin.Send {
				return state{text: s.text + in.Value.Text + " ", n: s.n + 1}, lin.Output{Number: lin.Int(s.n)}
			}
			out, log := "", strings.Fields(s.text)
			for at := in.Number.Value; at < s.n; at++ {
				out += fmt.Sprintf("[%d %q]", at, log[at])
			}
			return s, lin.Output{Value: literal("[" + out + "]")}
		},
		[]lin.Kind{lin.Poll},
	},
	{
		"unique-ids", "unique-ids",
		func(*rand.Rand, state, int64) (lin.Kind, lin.Input) { return "generate", lin.Input{} },
		func(s state, _ lin.Kind, _ lin.Input) (state, lin.Output) {
			return state{n: s.n + 1}, lin.Output{Value: num(s.n)}
		}, nil,
	},
	{
		"partition", lin.Partition,
		func(r *rand.Rand, s state, u int64) (lin.Kind, lin.Input) {
			if r.IntN(2) == 0 {
				return lin.Poll, lin.Input{Number: lin.Int(max(0, s.n-6)), Max: lin.Int(10)}
			}
			return lin.Append, lin.Input{Value: num(u)}
		},
		func(s state, kind lin.Kind, in lin.Input) (state, lin.Output) {
			if kind == lin.Append {
				return state{text: s.text + in.Value.Text + " ", n: s.n + 1}, lin.Output{Number: lin.Int(s.n)}
			}
			from := min(in.Number.Value, s.n)
			return s, lin.Output{Values: strings.Fields(s.text)[from:min(from+10, s.n)]}
		},
		[]lin.Kind{lin.Poll},
	},
	{
		"offsets", lin.Offsets,
		func(r *rand.Rand, _ state, u int64) (lin.Kind, lin.Input) {
			switch n := r.IntN(8); {
			case n < 4:
				return lin.GetOffset, lin.Input{}
			case n < 7:
				return lin.StoreOffset, lin.Input{Number: lin.Int(u)}
			}
			return lin.DeleteOffset, lin.Input{}
		},
		func(s state, kind lin.Kind, in lin.Input) (state, lin.Output) {
			switch kind {
			case lin.GetOffset:
				return s, lin.Output{Number: lin.Number{Value: s.n, Present: s.n != 0}}
			case lin.StoreOffset:
				return state{n: in.Number.Value}, lin.Output{}
			}
			return state{}, lin.Output{OK: s.n != 0}
		},
		[]lin.Kind{lin.GetOffset},
	},
	{
		"metadata", lin.Metadata,
		func(r *rand.Rand, _ state, _ int64) (lin.Kind, lin.Input) {
			kinds := []lin.Kind{lin.Lookup, lin.Lookup, lin.Create, lin.Delete}
			return kinds[r.IntN(4)], lin.Input{Value: num(r.Int64N(3))}
		},
		func(s state, kind lin.Kind, in lin.Input) (state, lin.Output) {
			at, _ := strconv.Atoi(in.Value.Text)
			id := s.cell[at]
			switch {
			case kind == lin.Lookup:
				return s, lin.Output{Number: lin.Number{Value: id, Present: id != 0}}
			case kind == lin.Delete:
				s.cell[at] = 0
				return s, lin.Output{OK: id != 0}
			case id != 0:
				return s, lin.Output{}
			}
			s.n++
			s.cell[at] = s.n
			return s, lin.Output{Number: lin.Int(s.n)}
		},
		[]lin.Kind{lin.Lookup},
	},
	{
		"sessions", lin.Sessions,
		func(r *rand.Rand, s state, _ int64) (lin.Kind, lin.Input) {
			if at := r.Int64N(6); at < 3 {
				return lin.Execute, lin.Input{Value: num(at), Number: lin.Int(s.cell[at] + 1)}
			}
			return lin.Count, lin.Input{}
		},
		func(s state, kind lin.Kind, in lin.Input) (state, lin.Output) {
			out := lin.Output{Number: lin.Int(s.n)}
			if at, _ := strconv.Atoi(in.Value.Text); kind == lin.Execute {
				s.cell[at], s.n = in.Number.Value, s.n+1
			}
			return s, out
		},
		[]lin.Kind{lin.Count},
	},
	{"own-register", "", either(lin.Read, lin.Write), runRegister, []lin.Kind{lin.Read}},
	{"own-kv", "", kvRequests(3), runKV, []lin.Kind{lin.Get}},
	{"own-versioned", "", versionedRequests, runVersioned, []lin.Kind{lin.Get}},
}

// porcupineModel is the world as a caller's model. An input is the whole operation.
func (w world) porcupineModel() porcupine.Model {
	return porcupine.Model{
		Init: func() any { return state{} },
		Step: func(s, input, _ any) (bool, any) {
			o := input.(*lin.Operation)
			next, out := w.run(s.(state), o.Kind, o.Input)
			return o.Open || sameOutput(out, o.Output), next
		},
		DescribeOperation: func(input, _ any) string { return input.(*lin.Operation).String() },
	}
}

func sameOutput(a, b lin.Output) bool {
	return a.Value == b.Value && a.Number == b.Number && a.OK == b.OK &&
		slices.Equal(a.Values, b.Values)
}
