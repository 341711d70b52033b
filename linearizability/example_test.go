package linearizability_test

import (
	"context"
	"fmt"
	"log"
	"strings"

	"github.com/anishathalye/porcupine"

	"github.com/viewstamp/viewstamp/linearizability"
)

// A Jepsen history in which a read misses a completed write.
func Example() {
	const history = `{:process 0, :type :invoke, :f :write, :value 1}
		{:process 0, :type :ok, :f :write, :value 1}
		{:process 0, :type :invoke, :f :write, :value 2}
		{:process 0, :type :ok, :f :write, :value 2}
		{:process 1, :type :invoke, :f :read, :value nil}
		{:process 1, :type :ok, :f :read, :value 1}`
	ctx := context.Background()
	source, err := linearizability.LoadFrom(ctx, strings.NewReader(history), "history.edn",
		linearizability.LoadOptions{})
	if err != nil {
		log.Fatal(err)
	}
	result, err := source.Check(ctx, linearizability.CheckOptions{})
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(result.Verdict)
	fmt.Print(result.Details())
	// Output:
	// violation
	// detected: --model register (give the flag to override it)
	// first operation that cannot be ordered: process 1's read() -> 1 (line 5 to line 6)
	// smallest witness, 3 operations:
	//   line 1 to line 2  process 0: write(1)
	//   line 3 to line 4  process 0: write(2)
	//   line 5 to line 6  process 1: read() -> 1
}

// A model of your own gets the readers, the limits, the witness and the picture. This one is a
// register that keeps the largest value that it was offered.
func ExampleCustomModel() {
	maximum := porcupine.Model{
		Init: func() any { return int64(0) },
		Step: func(state, input, output any) (bool, any) {
			call := input.(linearizability.Call)
			if call.F == "offer" {
				return true, max(state.(int64), call.Input.(int64))
			}
			return output == state, state
		},
	}
	const history = `0 :invoke :offer 3
		0 :ok :offer 3
		1 :invoke :offer 1
		1 :ok :offer 1
		0 :invoke :offer 5
		1 :invoke :read nil
		1 :ok :read 3
		0 :ok :offer 5
		1 :invoke :read nil
		1 :ok :read 3`
	ctx := context.Background()
	source, err := linearizability.LoadFrom(ctx, strings.NewReader(history), "history.txt",
		linearizability.LoadOptions{Custom: &linearizability.CustomModel{Model: maximum}})
	if err != nil {
		log.Fatal(err)
	}
	result, err := source.Check(ctx, linearizability.CheckOptions{})
	if err != nil {
		log.Fatal(err)
	}
	fmt.Print(result.Details()) // result.WriteHTML draws the picture.
	// Output:
	// first operation that cannot be ordered: process 1's read() -> 3 (line 9 to line 10)
	// smallest witness, 3 operations:
	//   line 1 to line 2  process 0: offer(3) -> 3
	//   line 5 to line 8  process 0: offer(5) -> 5
	//   line 9 to line 10  process 1: read() -> 3
}

// This test has called porcupine.CheckEvents(register, events). Its model and its history stay as
// they are.
func ExampleCheckModel() {
	register := porcupine.Model{
		Init: func() any { return "old" },
		Step: func(state, input, output any) (bool, any) {
			if value, isWrite := strings.CutPrefix(input.(string), "write "); isWrite {
				return true, value
			}
			return output == state, state
		},
	}
	events := []porcupine.Event{
		{Id: 0, ClientId: 0, Kind: porcupine.CallEvent, Value: "write new"},
		{Id: 1, ClientId: 1, Kind: porcupine.CallEvent, Value: "read"},
		{Id: 1, ClientId: 1, Kind: porcupine.ReturnEvent, Value: "new"},
		{Id: 2, ClientId: 2, Kind: porcupine.CallEvent, Value: "read"},
		{Id: 2, ClientId: 2, Kind: porcupine.ReturnEvent, Value: "old"},
		{Id: 0, ClientId: 0, Kind: porcupine.ReturnEvent, Value: "ok"},
	}

	result, err := linearizability.CheckModel(context.Background(), register, events)
	if err != nil {
		log.Fatal(err)
	}
	if result.Verdict != linearizability.Linearizable {
		fmt.Print(result.Details()) // A test calls t.Fatal(result).
	}
	// Output:
	// first operation that cannot be ordered: client 2's read -> old (id 2)
	// smallest witness, 3 operations:
	//   id 0 [0, 5]  client 0: write new -> ok
	//   id 1 [1, 2]  client 1: read -> new
	//   id 2 [3, 4]  client 2: read -> old
}
