package benchnode

import (
	"context"
	"encoding/json"
	"fmt"

	"github.com/viewstamp/viewstamp/internal/bench/closedloop"
)

// A program calls a library from its own goroutines, with no socket in between. So in the row
// "embedded", each library's primary runs the callers in its own process.

// loadInside has the peer's primary run a load.
func (p *peer) loadInside(ctx context.Context, plan closedloop.Plan) (Result, error) {
	c, err := p.dialPrimary(ctx)
	if err != nil {
		return Result{}, err
	}
	defer c.Close()
	ctx, cancel := context.WithTimeout(ctx, plan.Warm+plan.Counted+peerReady)
	defer cancel()
	defer context.AfterFunc(ctx, c.Close)()
	body, err := json.Marshal(plan)
	if err == nil {
		body, err = c.ask(ctx, peerLoad, body)
	}
	var achieved closedloop.Result
	if err == nil {
		err = json.Unmarshal(body, &achieved)
	}
	if err != nil {
		return Result{}, fmt.Errorf("run the callers in the primary: %w", err)
	}
	return Result{Result: achieved}, nil
}
