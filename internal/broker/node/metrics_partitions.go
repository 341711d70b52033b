package node

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker"
	"github.com/viewstamp/viewstamp/internal/storage/wal"
)

// A node can host thousands of partitions, and a series for each would overload Prometheus. This
// file exports separate series for a limited number of partitions and consumers, and combines the
// rest under the label "other". It also has the latency histograms.

// latencies are the only metrics that are updated on the data path. Each costs a few atomic adds.
type latencies struct {
	request      *prometheus.HistogramVec
	byOperation  *[256]prometheus.Observer
	commit, sync prometheus.Histogram
}

func newLatencies() latencies {
	options := func(name, help string) prometheus.HistogramOpts {
		return prometheus.HistogramOpts{
			Name: "viewstamp_" + name + "_duration_seconds", Help: help,
			Buckets: prometheus.ExponentialBuckets(64e-6, 2, 19), // Up to 17 s.
		}
	}
	l := latencies{
		request: prometheus.NewHistogramVec(
			options("request", "Time from reading a client's request to its reply."), []string{"kind"}),
		commit:      prometheus.NewHistogram(options("commit", "Time from prepare to execution.")),
		sync:        prometheus.NewHistogram(options("wal_fsync", "Time of a sync of the WAL.")),
		byOperation: new([256]prometheus.Observer),
	}
	kinds := [256]string{
		protocol.OperationSend: "send", protocol.OperationSendNumbered: "send",
		protocol.OperationStoreOffset: "offset", protocol.OperationDeleteOffset: "offset",
		protocol.OperationCommitOffset: "offset",
		wire.OperationNonReplicated:    "read", wire.OperationRegister: "login",
	}
	for i := range l.byOperation {
		l.byOperation[i] = l.request.WithLabelValues(cmp.Or(kinds[i], "metadata"))
	}
	return l
}

func (l latencies) timeSync(log *wal.Log) error {
	defer func(began time.Time) { l.sync.Observe(time.Since(began).Seconds()) }(time.Now())
	return log.Sync()
}

// groups exports the metrics of replica groups, partitions and consumers. The parameter limit says
// how many partitions, and how many consumers, get separate series. The other partitions are
// summed, and of the other consumers only the greatest lag is exported. A partition beyond the
// limit still gets the series of its replica's state while that replica is not ready. At most limit
// partitions get this exception.
func (c collection) groups(s Status, limit int, others *otherCounters) {
	others.mu.Lock()
	defer others.mu.Unlock()
	defer others.forgetDeleted(s.Groups)
	c.put("groups", float64(len(s.Groups)), "Groups that this node hosts.")
	c.put("groups_not_ready", float64(s.Remaining.Groups), "Groups that lack data or a primary.")
	var rest GroupStatus
	var restLag uint64
	partitions, consumers, unready := 0, 0, 0
	for _, g := range s.Groups {
		// own is set if the partition gets its own series. The metadata, group 0, has no Place.
		own := g.Place != nil && partitions < limit
		if own || g.Group == 0 {
			c.group(g, s)
		} else if !g.Ready && unready < limit {
			unready++
			c.group(g, s)
		}
		if g.Place == nil {
			continue
		}
		here := c.at(uint64(g.Group), g.Place.Stream, g.Place.Topic, g.Place.Partition)
		others.count(&g, !own)
		if partitions++; own {
			here.partition(&g)
		} else {
			rest.add(&g)
		}
		lags := g.consumerLags()
		for _, key := range slices.Sorted(maps.Keys(lags)) {
			if consumers++; consumers > limit {
				restLag = max(restLag, lags[key])
				continue
			}
			here.lag(key, lags[key])
		}
	}
	if partitions > limit {
		rest.appended, rest.traffic = others.sum.appended, others.sum.traffic
		c.at("", "", "", "other").partition(&rest)
	}
	if consumers > limit {
		c.at("", "", "", "other").lag("", restLag)
	}
}

func (c collection) at(group, stream, topic, partition any) collection {
	return c.with("group", group).with("stream", stream).with("topic", topic).
		with("partition", partition)
}

// lag reports a consumer's lag. key is a key of [GroupStatus.consumerLags].
func (c collection) lag(key string, lag uint64) {
	kind, name, _ := strings.Cut(key, " ")
	c.with("kind", kind).with("consumer", name).put("consumer_lag_messages", float64(lag),
		"Retained messages after the stored offset.")
}

// add adds another partition's gauges to g, which holds the sum for the label "other".
func (g *GroupStatus) add(other *GroupStatus) {
	g.Messages, g.Bytes = g.Messages+other.Messages, g.Bytes+other.Bytes
	g.CommitMin, g.CommitMax = g.CommitMin+other.CommitMin, g.CommitMax+other.CommitMax
}

// counters are the statistics of a partition that never decrease.
type counters struct {
	appended uint64
	traffic  broker.Traffic
}

// otherCounters sums the counters of the partitions beyond the limit. A plain sum would fall when
// one of them is deleted or gets a series of its own, and Prometheus interprets a decrease as a
// counter reset. So each scrape adds only what those partitions have gained.
type otherCounters struct {
	// mu guards the other fields. Scrapes may overlap.
	mu sync.Mutex
	// seen has the highest counters of each partition that a scrape has found.
	seen map[wire.GroupID]counters
	// sum is what the scrapes have added.
	sum counters
}

// count records a partition's counters. If isOther is set, because the partition is beyond the
// limit, it adds their increase since the last scrape to the sum.
func (o *otherCounters) count(g *GroupStatus, isOther bool) {
	if o.seen == nil {
		o.seen = map[wire.GroupID]counters{}
	}
	seen, sum := o.seen[g.Group], o.sum
	follow(&seen.appended, &sum.appended, g.appended)
	follow(&seen.traffic.Bytes, &sum.traffic.Bytes, g.traffic.Bytes)
	follow(&seen.traffic.Commits, &sum.traffic.Commits, g.traffic.Commits)
	follow(&seen.traffic.CommitTime, &sum.traffic.CommitTime, g.traffic.CommitTime)
	o.seen[g.Group] = seen
	if isOther {
		o.sum = sum
	}
}

// follow raises *seen to the counter's present value, now, and adds the increase to *sum.
func follow[T uint64 | time.Duration](seen, sum *T, now T) {
	if now > *seen {
		*seen, *sum = now, *sum+now-*seen
	}
}

// forgetDeleted drops the counters of the partitions that a scrape has not listed. It keeps those
// with a higher id than any listed partition, because an overlapping scrape may have had a newer
// list.
func (o *otherCounters) forgetDeleted(listed []GroupStatus) {
	exists, last := make(map[wire.GroupID]bool, len(listed)), wire.GroupID(0)
	for i := range listed {
		exists[listed[i].Group], last = true, max(last, listed[i].Group)
	}
	maps.DeleteFunc(o.seen, func(id wire.GroupID, _ counters) bool { return !exists[id] && id < last })
}

func (c collection) partition(g *GroupStatus) {
	c.put("partition_messages", float64(g.Messages), "Messages that are retained.")
	c.put("partition_size_bytes", float64(g.Bytes), "Size of the retained messages.")
	c.put("partition_appended_messages_total", float64(g.appended), "Messages ever appended.")
	c.put("partition_written_bytes_total", float64(g.traffic.Bytes), "Bytes of the executed ops.")
	c.put("replica_lag_ops", float64(g.CommitMax-min(g.CommitMin, g.CommitMax)),
		"Ops known to be committed and not executed here.")
	c.out <- prometheus.MustNewConstSummary(
		c.describe("partition_commit_duration_seconds", "Time from prepare to execution."),
		g.traffic.Commits, g.traffic.CommitTime.Seconds(), nil, c.values...)
}

// consumerLags returns the lags in a partition by consumer. A key is the consumer's kind, a space,
// and its name. The lag of a consumer group without a stored offset is all retained messages.
func (g *GroupStatus) consumerLags() map[string]uint64 {
	lags := map[string]uint64{}
	for id, name := range g.Place.ConsumerGroups { //nolint:maporder // The order has no effect.
		lag, stored := g.lags[protocol.Consumer{Kind: protocol.Group, ID: protocol.ID(id)}]
		if !stored {
			lag = g.Messages
		}
		lags["group "+name] = lag
	}
	for who, lag := range g.lags { //nolint:maporder // The order has no effect.
		if who.Kind == protocol.Single && who.ID.Kind == protocol.ByName {
			lags["consumer "+who.ID.Name] = lag
		} else if who.Kind == protocol.Single {
			lags["consumer_id "+who.ID.String()] = lag
		}
	}
	return lags
}
