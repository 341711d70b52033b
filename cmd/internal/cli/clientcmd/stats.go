package clientcmd

import (
	"context"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/viewstamp/viewstamp/impl/protocol"
)

// statsLine is what a node says of itself as JSON.
type statsLine struct {
	Host           string  `json:"host"`
	Process        uint32  `json:"process"`
	Version        string  `json:"version"`
	Started        string  `json:"started"`
	Seconds        float64 `json:"seconds"`
	CPU            float32 `json:"cpu_percent"`
	Memory         uint64  `json:"memory_bytes"`
	FreeDisk       uint64  `json:"free_disk_bytes"`
	Clients        uint32  `json:"clients"`
	Streams        uint32  `json:"streams"`
	Topics         uint32  `json:"topics"`
	Partitions     uint32  `json:"partitions"`
	ConsumerGroups uint32  `json:"consumer_groups"`
	Segments       uint32  `json:"segments"`
	Messages       uint64  `json:"messages"`
	Bytes          uint64  `json:"bytes"`
}

func statsOf(s protocol.Stats) statsLine {
	return statsLine{
		Host: s.Host, Process: s.Process, Version: s.Version, Started: moment(s.StartTime),
		Seconds: (time.Duration(s.RunTime) * time.Microsecond).Seconds(), CPU: s.CPU,
		Memory: s.Memory, FreeDisk: s.FreeDisk, Clients: s.Clients, Streams: s.Streams,
		Topics: s.Topics, Partitions: s.Partitions, ConsumerGroups: s.ConsumerGroups,
		Segments: s.Segments, Messages: s.Messages, Bytes: s.MessageBytes,
	}
}

func (t *tool) clientStats(f *clientFlags) *cobra.Command {
	return t.leaf(f, "stats", "show a node's resource use and totals",
		func(ctx context.Context, c call) error {
			stats, err := c.Stats(ctx)
			if err != nil {
				return err
			}
			s := statsOf(stats)
			return t.print(f, s, func() {
				t.Table("WHAT\tFIGURE", func(row func(...any)) {
					row("node", fmt.Sprintf("process %d on %s, %s", s.Process, s.Host, s.Version))
					row("running", (time.Duration(s.Seconds) * time.Second))
					row("memory", fmt.Sprintf("%d bytes", s.Memory))
					row("free disk", fmt.Sprintf("%d bytes", s.FreeDisk))
					row("clients", s.Clients)
					row("streams", s.Streams)
					row("topics", s.Topics)
					row("partitions", s.Partitions)
					row("consumer groups", s.ConsumerGroups)
					row("messages", s.Messages)
					row("bytes", s.Bytes)
				})
			})
		}, "Messages and bytes count what the node at --address has executed; others may be ahead.")
}
