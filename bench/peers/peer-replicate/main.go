// Command peer-replicate is package replicate with its defaults. Unlike the other peers it has
// sessions, so a retry executes once, and it takes snapshots. With --opt store its machine is on
// disk.
package main

import (
	"context"
	"encoding/binary"
	"io"
	"log/slog"
	"os"

	"github.com/viewstamp/viewstamp/replicate"

	"github.com/viewstamp/viewstamp/bench/peers/internal/ondisk"
	"github.com/viewstamp/viewstamp/bench/peers/internal/peer"
)

type machine struct{ state peer.Digest }

func (m *machine) Apply(c replicate.Command) []byte {
	m.state.Apply(c.Data)
	return nil
}

func (m *machine) Snapshot(w io.Writer) error { return binary.Write(w, binary.BigEndian, m.state) }
func (m *machine) Restore(r io.Reader) error  { return binary.Read(r, binary.BigEndian, &m.state) }

func main() {
	c := peer.Flags()
	newMachine := func() replicate.Machine { return &machine{} }
	if ondisk.Wanted(c) {
		opened := ondisk.Open(&c)
		newMachine = func() replicate.Machine { return opened }
	}
	config := replicate.Config{
		Dir: c.Dir, Cluster: "bench", Peers: c.Peers, Self: c.ID - 1,
		Log: slog.New(slog.NewTextHandler(os.Stderr, &slog.HandlerOptions{Level: slog.LevelError})),
	}
	peer.Check(replicate.Format(config, replicate.NewCluster))
	node := peer.Must(replicate.Open(config, newMachine))
	peer.Serve(c, func() bool { return node.Status().Primary == config.Self }, func(r peer.Request) {
		_, err := node.Submit(context.Background(), ondisk.Command(c, r.Payload))
		r.Reply(err == nil)
	})
}
