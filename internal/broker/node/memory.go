package node

import (
	"cmp"
	"math"

	"github.com/KimMachineGun/automemlimit/memlimit"

	"github.com/viewstamp/viewstamp/internal/broker/topicconfig"
)

// This file derives how many partitions a node admits from the memory that its process may use.

// partitionBytes is the memory that is planned for each partition. An empty partition takes about
// 25 KiB during a boot. The rest is for its headers, sessions and offsets once it is in use.
const partitionBytes = 64 << 10

// usableMemory returns the least of the machine's memory, the limit of the process's cgroup, and
// its limit of data. It leaves out each of them that does not exist or is unknown.
func usableMemory() int64 {
	least := uint64(math.MaxInt64)
	for _, read := range []memlimit.Provider{memlimit.FromSystem, memlimit.FromCgroup, dataLimit} {
		if limit, err := read(); err == nil && limit > 0 {
			least = min(least, limit)
		}
	}
	return int64(least)
}

// partitionsMax returns run.partitions_max, or its default for a process with so much memory. The
// partitions get what run.memory leaves. They get at least an eighth, because a node whose
// run.memory is too high for its machine still works under a light load.
func (c *Config) partitionsMax(memory int64) int {
	if c.Run.PartitionsMax > 0 {
		return c.Run.PartitionsMax
	}
	messages := cmp.Or(c.Run.Memory, DefaultConfig().Run.Memory)
	share := max(memory-int64(messages), memory/8)
	return int(min(share/partitionBytes, topicconfig.PartitionsMax))
}
