// Command peer-nats is a NATS server with one JetStream stream of three replicas in files. It has
// the default settings, so it acknowledges messages without a sync.
//
// The stream's leader also runs the NATS client. It cuts a payload into messages of --opt bytes,
// publishes them asynchronously over TCP, and replies when all are acknowledged. With --opt pull
// it reads a batch through a pull consumer instead.
//
// With --opt synced, each server syncs every write, and the callers are NATS clients in a process
// of their own (callers.go).
package main

import (
	"context"
	"log"
	"net/netip"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/viewstamp/viewstamp/bench/peers/internal/peer"
)

const stream = "bench"

func publish(js jetstream.JetStream, payload []byte, size int) bool {
	var acks []jetstream.PubAckFuture
	for message := range slices.Chunk(payload, size) {
		acks = append(acks, peer.Must(js.PublishAsync(stream, message)))
	}
	for _, ack := range acks {
		select {
		case <-ack.Ok():
		case err := <-ack.Err():
			log.Print(err)
			return false
		}
	}
	return true
}

func main() {
	if len(os.Args) == 4 && os.Args[1] == callersCommand {
		runCallers(os.Args[2], os.Args[3])
		return
	}
	c := peer.Flags()
	own := peer.Must(netip.ParseAddrPort(c.Peers[c.ID-1]))
	host := own.Addr().String()
	s := peer.Must(server.NewServer(&server.Options{
		ServerName: strconv.Itoa(c.ID), Host: host, Port: server.RANDOM_PORT, NoSigs: true,
		JetStream: true, StoreDir: c.Dir, SyncAlways: c.Option == "synced",
		Cluster: server.ClusterOpts{Name: stream, Host: host, Port: int(own.Port())},
		Routes:  server.RoutesFromStr("nats://" + strings.Join(c.Peers, ",nats://")),
	}))
	s.Start()
	for !s.ReadyForConnections(time.Second) || !s.JetStreamIsCurrent() {
		time.Sleep(20 * time.Millisecond)
	}
	js := peer.Must(jetstream.New(peer.Must(nats.Connect(s.ClientURL())),
		jetstream.WithPublishAsyncMaxPending(1<<20)))
	for created := c.ID != 1; !created; time.Sleep(100 * time.Millisecond) {
		ctx, cancel := context.WithTimeout(context.Background(), time.Second)
		_, err := js.CreateStream(ctx, jetstream.StreamConfig{Name: stream, Replicas: 3})
		created = err == nil // It fails until all three servers have joined.
		cancel()
	}
	leads := func() bool { return s.JetStreamIsStreamLeader("$G", stream) }
	switch c.Option {
	case "pull":
		consumers := &pullers{js: js}
		peer.Serve(c, leads, func(r peer.Request) { r.Reply(consumers.pull()) })
	case "synced":
		refuse := func(r peer.Request) { r.Reply(false) }
		load := func(plan []byte) []byte { return startCallers(s.ClientURL(), plan) }
		peer.ServeWithLoad(c, leads, refuse, load)
	default:
		size := peer.Must(strconv.Atoi(c.Option))
		peer.Serve(c, leads, func(r peer.Request) { r.Reply(publish(js, r.Payload, size)) })
	}
}
