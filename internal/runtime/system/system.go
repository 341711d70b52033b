package system

import (
	"context"
	"net"
	"runtime/metrics"

	"github.com/viewstamp/viewstamp/internal/storage"
)

// Listen opens a TCP listener.
var Listen = func(address string) (net.Listener, error) { return net.Listen("tcp", address) }

// Dial opens a TCP connection.
var Dial = func(ctx context.Context, dialer *net.Dialer, address string) (net.Conn, error) {
	return dialer.DialContext(ctx, "tcp", address)
}

// Disk returns the disk through which a node uses a data directory that it has opened.
var Disk = func(_ string, opened storage.Disk) storage.Disk { return opened }

// FreeBytes returns the free space of a directory's file system, if the platform reports it.
var FreeBytes = freeBytes

// Runnable returns how many goroutines of the whole process wait for a processor.
var Runnable = func() uint64 {
	runnable := []metrics.Sample{{Name: "/sched/goroutines/runnable:goroutines"}}
	metrics.Read(runnable)
	return runnable[0].Value.Uint64()
}
