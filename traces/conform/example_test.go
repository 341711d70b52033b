package conform_test

import (
	"fmt"

	"github.com/viewstamp/viewstamp/traces"
	"github.com/viewstamp/viewstamp/traces/conform"
)

// A primary of three replicas commits an op that no backup has acknowledged.
func Example() {
	header := traces.Header{Replicas: 3, Open: []string{"contiguous", "pipeline"}}
	checker, err := conform.New(header, "run.jsonl")
	if err != nil {
		panic(err)
	}
	state := traces.ReplicaState{Status: traces.StatusNormal, OpHead: 1, HeadChecksum: "A"}
	request := traces.Event{Step: 1, Action: traces.ActionClientRequest, After: state}
	fmt.Println("request accepted:", checker.Add(request) == nil)

	state.CommitMax = 1
	mismatch := checker.Add(traces.Event{Step: 2, Action: traces.ActionPrimaryCommit, After: state})
	fmt.Println("commit rejected at line", mismatch.Line)
	// Output:
	// request accepted: true
	// commit rejected at line 3
}
