package replicate_test

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"log/slog"
	"os"
	"time"

	"github.com/viewstamp/viewstamp/replicate"
)

// Votes is a state machine that counts how often each name was submitted.
type Votes struct{ counts map[string]int }

func NewVotes() *Votes { return &Votes{counts: map[string]int{}} }

// Apply must give the same result on each node, so it reads no clock and draws no random number.
func (v *Votes) Apply(c replicate.Command) []byte {
	v.counts[string(c.Data)]++
	return fmt.Append(nil, v.counts[string(c.Data)])
}

func (v *Votes) Snapshot(w io.Writer) error { return json.NewEncoder(w).Encode(v.counts) }
func (v *Votes) Restore(r io.Reader) error  { return json.NewDecoder(r).Decode(&v.counts) }

// This cluster has one node. For three, list three addresses in Peers, and give each process its
// own Dir and Self. Nodes on different hosts also need a Key or TLS.
func Example() {
	dir, err := os.MkdirTemp("", "votes")
	if err != nil {
		log.Panic(err)
	}
	defer func() { _ = os.RemoveAll(dir) }()
	config := replicate.Config{
		Dir: dir, Cluster: "votes", Peers: []string{"127.0.0.1:0"}, Self: 0,
		Log: slog.New(slog.DiscardHandler),
	}

	// Format a directory once, at the installation. Each later start only opens it.
	if err := replicate.Format(config, replicate.NewCluster); err != nil {
		log.Panic(err)
	}
	node, err := replicate.Open(config, NewVotes)
	if err != nil {
		log.Panic(err)
	}
	defer func() { _ = node.Close() }()

	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	for _, name := range []string{"tea", "coffee", "tea"} {
		count, err := node.Submit(ctx, []byte(name))
		if err != nil {
			log.Panic(err)
		}
		fmt.Printf("%s: %s\n", name, count)
	}
	if err := node.Read(ctx, func(v *Votes) { fmt.Println(v.counts) }); err != nil {
		log.Panic(err)
	}
	// Output:
	// tea: 1
	// coffee: 1
	// tea: 2
	// map[coffee:1 tea:2]
}
