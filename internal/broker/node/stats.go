package node

import (
	"os"
	"runtime"
	measured "runtime/metrics"
	"runtime/pprof"
	"time"

	"github.com/viewstamp/viewstamp/impl/protocol"
)

// describe fills in the process's part of the reply to a client's Stats request.
func (n *Node) describe(stats *protocol.Stats) {
	running := time.Since(n.started)
	stats.Process, stats.OS = uint32(os.Getpid()), runtime.GOOS
	stats.RunTime, stats.StartTime = uint64(running.Microseconds()), uint64(n.started.UnixMicro())
	stats.Clients = uint32(n.server.Stats().Connections)
	stats.Threads = uint32(pprof.Lookup("threadcreate").Count())
	stats.Host, _ = os.Hostname() // Empty where the machine has none.
	sample := []measured.Sample{{Name: "/memory/classes/total:bytes"}}
	measured.Read(sample)
	if sample[0].Value.Kind() == measured.KindUint64 {
		stats.Memory = sample[0].Value.Uint64()
	}
	describeMachine(stats, n.config.DataDir, running)
}
