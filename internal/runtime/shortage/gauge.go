package shortage

import "sync/atomic"

// Gauge counts replicas. The zero value is ready, and any goroutine may use it.
type Gauge struct{ replicas atomic.Int64 }

func (g *Gauge) counter() *atomic.Int64 { return &g.replicas }

// Owner is a value that embeds a [Gauge].
type Owner interface{ counter() *atomic.Int64 }

// Begin counts a replica that is short of space, and reports whether it is the only one.
func Begin(o Owner) (first bool) { return o.counter().Add(1) == 1 }

// End takes back one call of [Begin], and reports whether no replica is left.
func End(o Owner) (last bool) { return o.counter().Add(-1) == 0 }

// Lasts reports whether some replica is short of space.
func Lasts(o Owner) bool { return o.counter().Load() > 0 }
