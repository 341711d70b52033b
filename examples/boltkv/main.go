// Command boltkv is examples/kv with its state in a bbolt file. POST /KEY appends the request's
// body to a value, GET /KEY reads it, and GET / has the metrics. Run each node once with -format
// new, then without:
//
//	boltkv -self 0 -dir data0 -http 127.0.0.1:8000 127.0.0.1:7000 127.0.0.1:7001 127.0.0.1:7002
//
// KV_KEY is the secret that nodes on different machines need. A failure gives exit status 1. The
// example is a module of its own, so that importers of package replicate do not depend on bbolt.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"io"
	"log"
	"net/http"
	"os"
	"os/signal"
	"path/filepath"
	"syscall"
	"time"

	"github.com/viewstamp/viewstamp/replicate"

	"github.com/viewstamp/viewstamp/examples/boltkv/store"
)

func serve(node *replicate.Node[*store.Store], w http.ResponseWriter, r *http.Request) {
	ctx, cancel := context.WithTimeout(r.Context(), 5*time.Second)
	defer cancel()
	key := r.URL.EscapedPath()
	value, err := io.ReadAll(http.MaxBytesReader(w, r.Body, 1<<20))
	switch {
	case err != nil:
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	case len(key) > store.KeyBytesMax:
		http.Error(w, "the key is longer than 32 KiB", http.StatusRequestURITooLong)
		return
	case r.Method == http.MethodPost:
		value, err = node.Submit(ctx, store.Append(key, value))
	case key == "/":
		value, err = json.Marshal(node.Metrics())
	default:
		var unread error
		err = node.Read(ctx, func(s *store.Store) { value, unread = s.Get(key) })
		err = errors.Join(err, unread)
	}
	switch {
	case errors.Is(err, replicate.ErrUnknown): // A retry could append twice.
		http.Error(w, err.Error(), http.StatusGatewayTimeout)
	case errors.Is(err, replicate.ErrResultLost):
		w.WriteHeader(http.StatusNoContent)
	case err != nil: // Nothing has changed, so the client may retry.
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
	default:
		w.Header().Set("Content-Type", "text/plain")
		_, _ = w.Write(value)
	}
}

func main() {
	config := replicate.Config{Cluster: "boltkv", Key: []byte(os.Getenv("KV_KEY"))}
	flag.IntVar(&config.Self, "self", 0, "this node's index among the peers")
	directory := flag.String("dir", "", "directory for the store and the node's data")
	flag.StringVar(&config.Listen, "listen", "", "address for peers, if not the one that they dial")
	flag.StringVar(&config.TraceFile, "trace", "", "record the protocol's steps in this file")
	clients := flag.String("http", "127.0.0.1:8000", "address for clients")
	format := flag.String("format", "", "format the directory and exit: new or lost")
	flag.Parse()
	if *directory == "" {
		log.Fatal("-dir is missing, expected the node's directory")
	}
	// The store and the node's data share a parent, so that they are lost or erased together.
	config.Dir, config.Peers = filepath.Join(*directory, "node"), flag.Args()
	if *format != "" {
		check(replicate.Format(config, replicate.Origin(*format)))
		return
	}
	open := func() (*store.Store, error) { return store.Open(*directory) }
	node, err := replicate.OpenFunc(config, open)
	check(err)
	stop, _ := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	context.AfterFunc(stop, func() { _ = node.Close() }) // Wait returns its error.
	http.HandleFunc("/", func(w http.ResponseWriter, r *http.Request) { serve(node, w, r) })
	go func() { check(http.ListenAndServe(*clients, nil)) }()
	check(node.Wait())
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
