package benchnode

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"

	"go.uber.org/multierr"
)

// Line is one result in the table of [Measure].
type Line struct {
	Name  string
	Value float64 // The median of the rounds.
	// Unit describes Value, and Goal is the project's aim for it.
	Unit, Goal string
	Rounds     int
	// Systems are the measurements behind Value. The first is ours.
	Systems []Comparison
}

// Met reports whether the value is within the goal, if that is a bound.
func (l Line) Met() bool {
	relation, bound := "", 0.0
	_, _ = fmt.Sscan(l.Goal, &relation, &bound) // Without a relation there is no bound.
	return relation != ">=" && relation != "<=" || relation == ">=" && l.Value >= bound ||
		relation == "<=" && l.Value <= bound
}

// Rows returns the names that [Measure] accepts.
func Rows() []string {
	return []string{
		"small", "shared", "large", "nats", "library", "embedded", "store", "polls", "replicated",
		"encrypted", "delivery", "waiting", "memory", "catchup", "idle", "create",
	}
}

// Measure runs one workload on new clusters. Clients are the client counts of "small", "shared",
// "library", "embedded", "store", "replicated" and "encrypted". Scale multiplies the amounts of
// data and the numbers of partitions in the workloads without a peer.
func Measure(ctx context.Context, row string, o Options, clients []int, scale float64) (
	[]Line, error,
) {
	scaled := func(n int) int { return int(math.Ceil(float64(n) * scale)) }
	o.Alone, o.against = false, &peerKind{}
	switch row {
	case "small":
		return measureSmall(ctx, o, clients)
	case "shared":
		return measureShared(ctx, o, clients)
	case "large":
		o.against, o.Bytes, o.messages, o.partitions = &peerKinds[0], 1000, 250, 4
	case "nats":
		o.against, o.Bytes, o.messages = &peerKind{"nats", "peer-nats", "256"}, 256, 1000
	case "library":
		return measureLibrary(ctx, row, libraries, o, clients)
	case "embedded":
		o.embedded = true
		return measureLibrary(ctx, row, libraries, o, clients)
	case "store":
		return measureLibrary(ctx, row, stores, o, clients)
	case "polls":
		return measurePolls(ctx, o, scaled(200))
	case "replicated":
		return measureCost(ctx, row, o, clients, compareUnsynced)
	case "encrypted":
		return measureCost(ctx, row, o, clients, compareEncrypted)
	case "delivery":
		o.Bytes = 256
		return repeat(ctx, o, false, func(b *Bench) ([]Line, error) { return b.delivery(ctx) })
	case "waiting":
		o.partitions, o.Rounds = waitingPartitions, 1 // A round takes minutes.
		return repeat(ctx, o, true, func(b *Bench) ([]Line, error) {
			return b.waiting(ctx, scaled(10_000))
		})
	case "memory":
		o.Bytes, o.messages, o.partitions = 1000, 250, 40
		return repeat(ctx, o, true, func(b *Bench) ([]Line, error) { return b.memory(ctx, scaled(600)) })
	case "catchup":
		o.Bytes, o.messages = 1000, 250
		return repeat(ctx, o, false, func(b *Bench) ([]Line, error) {
			return b.catchUp(ctx, scaled(2000), scaled(80))
		})
	case "idle":
		return repeat(ctx, o, false, func(b *Bench) ([]Line, error) { return b.idle(ctx, scaled(1000)) })
	case "create":
		return repeat(ctx, o, true, func(b *Bench) ([]Line, error) { return b.create(ctx, scaled(1000)) })
	default:
		return nil, fmt.Errorf("no workload %q; choose from %v", row, Rows())
	}
	return measureBatches(ctx, row, o)
}

// measureBatches compares the sends of the row "large" or "nats" with those of its peer.
func measureBatches(ctx context.Context, row string, o Options) (_ []Line, err error) {
	b, err := Start(ctx, o)
	if err != nil {
		return nil, err
	}
	defer multierr.AppendInvoke(&err, multierr.Close(b))
	if row == "large" {
		if err := b.startPeer(ctx, keepingIdeal); err != nil {
			return nil, err
		}
	}
	report, err := b.Run(ctx, 4)
	if err != nil {
		return nil, err
	}
	all := report.Compared
	if row == "nats" {
		return []Line{{row, all[1].Share, "x " + all[1].Name, ">= 4", o.Rounds, all}}, nil
	}
	return []Line{
		{row, all[1].Share, "x " + all[1].Name, ">= 0.85", o.Rounds, all},
		{"large/keeping", all[2].Share, "x " + all[2].Name, "none", o.Rounds, nil},
		{"large/p99", all[0].Tail, "x p50", "<= 5", o.Rounds, nil},
	}, nil
}

// repeat returns the median round of each line. With fresh, each round has a new cluster.
func repeat(ctx context.Context, o Options, fresh bool, round func(*Bench) ([]Line, error)) (
	[]Line, error,
) {
	var rounds [][]Line
	more := func() bool { return len(rounds) < max(o.Rounds, 1) }
	for more() {
		b, err := Start(ctx, o)
		if err != nil {
			return nil, err
		}
		for first := true; err == nil && (first || !fresh && more()); first = false {
			var lines []Line
			lines, err = round(b)
			rounds = append(rounds, lines)
		}
		if err := multierr.Combine(err, b.Close()); err != nil {
			return nil, err
		}
	}
	medians := make([]Line, len(rounds[0]))
	for i := range medians {
		slices.SortFunc(rounds, func(a, b []Line) int { return cmp.Compare(a[i].Value, b[i].Value) })
		medians[i] = rounds[len(rounds)/2][i]
		medians[i].Rounds = len(rounds)
	}
	return medians, nil
}

// measureCost runs a comparison for small sends from each count of clients, and for large ones.
func measureCost(
	ctx context.Context, row string, o Options, clients []int,
	compare func(context.Context, Options, []int) ([]Line, error),
) ([]Line, error) {
	small, err := compare(ctx, o, clients)
	if err != nil {
		return nil, err
	}
	const producers = 4
	o.Bytes, o.messages, o.partitions = 1000, 250, producers
	large, err := compare(ctx, o, []int{producers})
	if err != nil {
		return nil, err
	}
	large[0].Name = row
	return append(small, large...), nil
}
