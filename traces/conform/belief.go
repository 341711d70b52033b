package conform

import (
	"fmt"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/model/vsr"
	"github.com/viewstamp/viewstamp/traces"
)

// Belief is the set of model states that are consistent with the events of one replica group so
// far. It is immutable, so a search can continue from it in several ways.
type Belief struct{ checker checker }

// Begin returns the belief before the first event of a group of n replicas; n is 1
// to [vsr.NMax].
func Begin(n int) Belief { return begin(traces.Header{Replicas: n}) }

// BeginEarly is [Begin] for primaries that send a prepare while they write it (R23).
func BeginEarly(n int) Belief { return begin(traces.Header{Replicas: n, EarlyPrepare: true}) }

func begin(header traces.Header) Belief {
	c, err := New(header, "")
	if err != nil {
		panic(fmt.Sprintf("conform: begin: %v", err)) // Only n can make the header invalid.
	}
	return Belief{*c.group("0")}
}

// Explain returns the belief after one more event, or why no step of the model explains it. Unlike
// [Checker.Add], it does not check incarnations, the identifiers of a replica's boots.
func (b Belief) Explain(e traces.Event) (Belief, *Mismatch) {
	c := b.checker
	c.now = c.explain(e)
	if len(c.now) == 0 {
		return b, b.checker.mismatch(e, "")
	}
	return Belief{c}, nil
}

// States returns the model states of the belief. The caller owns the slice.
func (b Belief) States() []vsr.State {
	return lists.Map(b.checker.now, func(x explanation) vsr.State { return x.state })
}

// AppendKey appends a key of the belief. Beliefs with equal keys explain the same future events.
func (b Belief) AppendKey(dst []byte) []byte {
	keys := lists.Map(b.checker.now, func(x explanation) string {
		return string(b.checker.key(nil, x.state)) + fmt.Sprint(x.perhaps, x.hole, x.adopted,
			x.bound.flattened().entries)
	})
	slices.Sort(keys)
	return append(dst, strings.Join(keys, "")...)
}
