package node

import (
	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/internal/runtime/replica"
)

// BatchesConfig sets how a primary queues and batches requests. While a group's pipeline is full,
// requests wait in a queue. The waiting requests are then batched into one op.
type BatchesConfig struct {
	// Pipeline is how many ops may be in flight before requests wait.
	Pipeline int `toml:"pipeline"`
	// Queue is how many requests may wait. Further requests are refused, and their clients retry.
	Queue int `toml:"queue"`
	// Requests and Bytes limit the requests of one op. Requests = 1 disables batching.
	Requests int  `toml:"requests"`
	Bytes    Size `toml:"bytes"`
}

func defaultBatches() BatchesConfig {
	standard := replica.DefaultLimits()
	return BatchesConfig{
		Pipeline: standard.Pipeline, Queue: standard.Queue, Requests: standard.BatchRequests,
		Bytes: vsr.BatchBytesMax,
	}
}

func (c *BatchesConfig) limits() vsr.Limits {
	return vsr.Limits{
		Pipeline: c.Pipeline, Queue: c.Queue, BatchRequests: c.Requests, BatchBytes: int(c.Bytes),
	}
}
