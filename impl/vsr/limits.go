package vsr

import (
	"cmp"
	"fmt"

	"github.com/viewstamp/viewstamp/impl/wire"
)

// Limits bounds the memory and work that clients and peers can demand of a replica. A zero field
// means its default.
type Limits struct {
	// Pipeline bounds the prepares that a primary has in flight: stored or being stored, not
	// committed. [PipelineMax] by default, [PipelineCeiling] at most. A shorter pipeline makes larger
	// batches, because requests begin to queue sooner.
	Pipeline int
	// Queue and QueueBytes bound the requests that wait for a place in the pipeline, by number
	// and by the bytes of their bodies: [QueueMax] and [QueueBytesMax] by default. A negative
	// Queue disables the queue.
	Queue, QueueBytes int
	// BatchRequests and BatchBytes bound the requests that share one prepare. The defaults are 1,
	// which disables batching, and [BatchBytesMax]. Only queued requests share a prepare. With
	// batching the host must execute prepares of [wire.OperationBatch].
	BatchRequests, BatchBytes int
	// RequestBytes bounds the body of a request; [wire.MaxBodyBytes] by default and at most.
	RequestBytes int
	// Reads bounds the linearizable reads that wait at a primary; [ReadsMax] by default.
	Reads int
	// RepairOps and RepairBytes bound the prepares, and the bytes of their bodies, in one repair
	// request or answer (R9). The first prepare is always included, whatever its size. The defaults
	// are [RepairWindow] and [RepairBytesMax].
	RepairOps, RepairBytes int
	// Registers, if positive, bounds the Registers in the queue. A Register opens a client's session,
	// and needs a whole op. If it waits in a long queue, its client times out and sends another
	// Register. Without this bound, a slow group would end up executing almost only Registers that no
	// client waits for (R10).
	Registers int
}

// Defaults and upper bounds of [Limits].
const (
	// PipelineMax is Apache Iggy's depth of the pipeline.
	PipelineMax = 32
	// PipelineCeiling is Apache Iggy's highest depth of the pipeline.
	PipelineCeiling = 127
	// QueueMax is how many requests Apache Iggy lets wait.
	QueueMax = 64
	// QueueBytesMax is enough for one request of the largest size.
	QueueBytesMax = wire.MaxBodyBytes
	// BatchBytesMax is the largest body that requests share.
	BatchBytesMax = 1 << 20
	// ReadsMax is how many linearizable reads wait at a primary.
	ReadsMax = 1024
	// RepairWindow is how many ops one RequestPrepares asks for and one peer serves.
	RepairWindow = 32
	// RepairBytesMax is how many bytes of bodies one repair request or answer covers.
	RepairBytesMax = 16 << 20
	// repairOpsCeiling bounds how many ops of a repair request the replica examines.
	repairOpsCeiling = 1 << 16
)

func (l Limits) withDefaults() Limits {
	l.Pipeline = cmp.Or(l.Pipeline, PipelineMax)
	l.Queue = cmp.Or(l.Queue, QueueMax)
	l.QueueBytes = cmp.Or(l.QueueBytes, QueueBytesMax)
	l.BatchRequests = cmp.Or(l.BatchRequests, 1)
	l.BatchBytes = cmp.Or(l.BatchBytes, BatchBytesMax)
	l.RequestBytes = cmp.Or(l.RequestBytes, wire.MaxBodyBytes)
	l.Reads = cmp.Or(l.Reads, ReadsMax)
	l.RepairOps = cmp.Or(l.RepairOps, RepairWindow)
	l.RepairBytes = cmp.Or(l.RepairBytes, RepairBytesMax)
	return l
}

// validate refuses a limit that would prevent progress, or allow a prepare too large for a frame.
func (l *Limits) validate() error {
	for _, field := range [...]struct {
		name       string
		value, max int
	}{
		{"pipeline", l.Pipeline, PipelineCeiling},
		{"queue bytes", l.QueueBytes, int(min(1<<40, uint64(^uint(0)>>1)))},
		{"batch requests", l.BatchRequests, 1 << 16},
		{"batch bytes", l.BatchBytes, wire.MaxBodyBytes},
		{"request bytes", l.RequestBytes, wire.MaxBodyBytes},
		{"reads", l.Reads, 1 << 20},
		{"repair ops", l.RepairOps, repairOpsCeiling},
		{"repair bytes", l.RepairBytes, 1 << 30},
	} {
		if field.value < 1 || field.value > field.max {
			return fmt.Errorf("limit of %s %d: expected 1 to %d", field.name, field.value, field.max)
		}
	}
	return nil
}
