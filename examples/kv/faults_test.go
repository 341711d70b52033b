package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"testing"

	"github.com/viewstamp/viewstamp/replicate/replicatetest"
)

func TestTheStoreSurvivesSimulatedFaults(t *testing.T) {
	t.Parallel()
	replicatetest.Run(t, replicatetest.Test[store]{
		New: func() store { return store{} },
		Client: func(c *replicatetest.Client[store]) {
			key, tail := fmt.Append(nil, c.Rand.IntN(8)), fmt.Append(nil, c.Rand.IntN(1000))
			command, _ := json.Marshal([2][]byte{key, tail})
			value, err := c.Node().Submit(c.Context(), command)
			if err == nil && !bytes.HasSuffix(value, tail) {
				c.T.Fatalf("appending %q gave %q", tail, value)
			}
		},
	})
}
