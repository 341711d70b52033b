package broker

import (
	"slices"
	"sync"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/metadata"
)

// A size limit belongs to a topic, but each partition deletes its own messages. The small
// partitions keep all that they have, and the others share the rest equally. For example, with a
// limit of 100 and partitions of 10, 60 and 80, the last two keep 45 each.
//
// Each node hosts all partitions, so a primary takes the sizes from its own node. The op that it
// proposes carries the partition's share, so the replicas need not agree on those sizes.

// divisionsPerCheck bounds how often a node divides a topic's limit among its partitions in the
// time between two retention checks (Config.Retention). In between, the partitions reuse the
// result. If each of n partitions computed the division for itself, one retention check of the
// topic would read n*n sizes.
const divisionsPerCheck = 10

// topicSizes has the sizes of one topic's partitions at this node. Any goroutine may use it.
type topicSizes struct {
	// topic is the key of this value in [sizesByTopic].
	topic topicID

	// mu guards the fields below.
	mu sync.Mutex
	// partitions has the counters of each hosted partition.
	partitions map[wire.GroupID]*counters
	// last is the latest division. It is zero if a partition was removed since.
	last division
}

// topicID identifies a topic.
type topicID struct{ stream, topic uint32 }

// division is the result of dividing a size limit.
type division struct {
	// limit is the topic's size limit, and share is what each partition may keep of it, both in bytes.
	limit, share uint64
	// at is the time of the division, in microseconds.
	at uint64
}

// share returns how many bytes each partition may keep. It reuses the previous result if that is
// less than life microseconds old.
func (t *topicSizes) share(limit, now, life uint64) uint64 {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.last.limit != limit || now < t.last.at || now-t.last.at >= life {
		sizes := make([]uint64, 0, len(t.partitions))
		for _, c := range t.partitions { //nolint:maporder // The sizes are sorted before use.
			sizes = append(sizes, c.bytes.Load())
		}
		t.last = division{limit: limit, share: largestShare(limit, sizes), at: now}
	}
	return t.last.share
}

// largestShare returns the largest size to which the partitions can be cut so that they fit into a
// limit. It returns the whole limit if they fit already. It sorts sizes.
func largestShare(limit uint64, sizes []uint64) uint64 {
	slices.Sort(sizes)
	rest := limit
	for i, size := range sizes {
		if share := rest / uint64(len(sizes)-i); size > share {
			return share
		}
		rest -= size
	}
	return limit
}

// sizesByTopic has an entry for each topic with a hosted partition.
type sizesByTopic map[topicID]*topicSizes

func (all sizesByTopic) add(desc metadata.Group, c *counters) *topicSizes {
	id := topicID{desc.Stream, desc.Topic}
	if all[id] == nil {
		all[id] = &topicSizes{topic: id, partitions: map[wire.GroupID]*counters{}}
	}
	t := all[id]
	t.mu.Lock()
	defer t.mu.Unlock()
	t.partitions[desc.ID] = c
	return t
}

func (all sizesByTopic) remove(t *topicSizes, partition wire.GroupID) {
	t.mu.Lock()
	defer t.mu.Unlock()
	delete(t.partitions, partition)
	t.last = division{}
	if len(t.partitions) == 0 {
		delete(all, t.topic)
	}
}

// borrows reports whether the partition exceeds an equal share of the topic's limit, and so has
// messages that it may keep only while the other partitions stay small. It is always false where
// each partition has a fixed share: under the size rule of older topics (see sizeLimit), and in a
// cluster that imitates Apache Iggy.
func (k *retention) borrows(b *Broker) bool {
	equal, fills := k.desc.SizeLimit(*b.meta.levels.Load())
	return fills && !b.meta.iggy.Load() && k.machine.WouldRetainAtLeast(0, 0, equal, k.keepsUnread)
}

// sizeLimit is like [metadata.Group.SizeLimit], but adds to the share the space that the topic's
// other partitions do not use. If fills is set, the partition deletes a segment only if at least
// share bytes remain. Otherwise, as in older topics, it deletes segments until at most share bytes
// remain.
func (k *retention) sizeLimit(b *Broker) (share uint64, fills bool) {
	share, fills = k.desc.SizeLimit(*b.meta.levels.Load())
	if share == 0 || !fills || b.meta.iggy.Load() {
		return share, fills
	}
	life := uint64(b.config.Retention.Microseconds()) / divisionsPerCheck
	return max(share, k.topic.share(k.desc.Options.MaxBytes, b.env.Clock.Now(), life)), true
}
