package prove

import (
	"context"
	"errors"
	"time"

	"github.com/viewstamp/viewstamp/internal/tla/prove/logic"
)

// A search for an invariant also fails if the property is false. The user then needs the behaviour
// that violates it. This file decides which samples are such evidence, and seeks one more.

// largerSizes are the sizes of the worlds that are walked before inference gives up. A quorum of
// two is a majority of three nodes, so only four nodes show that it is too small. Five is the other
// usual size of a cluster.
var largerSizes = []int{4, 5}

// largerWalks is the number of walks in each of them. A walk that learns nothing is cheap.
const largerWalks = 400

// isRefutation reports whether an error is a violation in a reachable state of an instance within
// Scope. A quantifier over Nat sees small numbers only, so no sample counts if the module has one.
func (y *system) isRefutation(err error) bool {
	violation, isViolation := errors.AsType[*violationError](err)
	if !isViolation || !violation.sample.isReachable || y.unbounded {
		return false
	}
	w := violation.sample.world
	constants := instance{size: w.size, known: w.constants}
	isInScope, isExact := constants.evaluate(logic.And(y.scope.defined, y.scope.expr), nil)
	return isInScope && isExact
}

// refuteInLargerWorlds returns a *[violationError] that refutes a conjunct of the user, or nil.
func (f *inference) refuteInLargerWorlds(ctx context.Context, limit time.Duration) error {
	for _, size := range largerSizes {
		err := f.walkInWorld(ctx, size, limit/time.Duration(len(largerSizes)))
		if f.isRefutation(err) {
			return err
		}
	}
	return nil
}

func (f *inference) walkInWorld(ctx context.Context, size int, limit time.Duration) (err error) {
	defer logic.Catch(&err)
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	constants, err := f.constantsOfSize(ctx, f.solver, size, func(string) int { return size })
	if constants == nil {
		return err
	}
	w := newWorld(constants, size)
	w.isOnlyWalked = true
	return f.explore(ctx, w, nil, largerWalks)
}
