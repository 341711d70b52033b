package memdisk

import (
	"math/bits"
	"sync"
)

// unused is memory that files have given back, by the power of two that is its capacity. A swarm
// fills thousands of disks, one after the other.
var unused [bits.UintSize]sync.Pool

// pooledBytes is the least memory that is worth being kept.
const pooledBytes = 4 << 10

// takeMemory returns an empty slice with room for so many bytes, at least 1. Anything may lie
// in that room.
func takeMemory(bytes int64) []byte {
	power := bits.Len64(uint64(bytes - 1))
	if 1<<power >= pooledBytes {
		if memory, ok := unused[power].Get().(*[]byte); ok {
			return *memory
		}
	}
	return make([]byte, 0, 1<<power)
}

// giveMemory ends the use of what takeMemory has returned.
func giveMemory(memory []byte) {
	if cap(memory) >= pooledBytes {
		empty := memory[:0]
		unused[bits.Len(uint(cap(memory)-1))].Put(&empty)
	}
}

// Discard ends the process and empties the disk, so that other disks can use its memory. Nobody
// has to call it.
func (d *Disk) Discard() {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.process++
	for _, node := range d.cached {
		node.cached.release()
		if node.parted {
			node.stable.release()
		}
		*node = inode{} // It may have another name.
	}
	clear(d.cached)
	clear(d.stable)
	clear(d.changes)
	clear(d.listed)
}
