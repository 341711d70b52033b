package peer

import (
	"context"
	"encoding/json"
	"errors"

	"github.com/viewstamp/viewstamp/internal/bench/closedloop"
)

var errRefused = errors.New("the replica has refused the payload")

// runLoad calls the library as its users do, from goroutines of the replica's own process. The
// argument is a closedloop.Plan and the result a closedloop.Result, both in JSON.
func runLoad(body []byte, submit func(Request)) []byte {
	var plan closedloop.Plan
	Check(json.Unmarshal(body, &plan))
	result := closedloop.Run(context.Background(), plan, func(int) closedloop.Caller {
		replied := make(chan bool, 1)
		reply := func(ok bool) { replied <- ok }
		return func(_ context.Context, payload []byte) error {
			submit(Request{payload, reply})
			if !<-replied {
				return errRefused
			}
			return nil
		}
	})
	return Must(json.Marshal(result))
}
