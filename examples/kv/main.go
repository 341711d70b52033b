// Command kv is a replicated key-value store. POST /KEY appends the request's body to a value,
// GET /KEY reads it, and GET / has the metrics. Run each node once with -format new, then without:
//
//	kv -self 0 -dir data0 -http 127.0.0.1:8000 127.0.0.1:7000 127.0.0.1:7001 127.0.0.1:7002
//
// KV_KEY is the secret that nodes on different machines need. A failure gives exit status 1.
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
	"syscall"
	"time"

	"github.com/viewstamp/viewstamp/replicate"
)

type store map[string][]byte

// Apply appends to a value, so a command that ran twice would show.
func (s store) Apply(c replicate.Command) []byte {
	var change [2][]byte
	_ = json.Unmarshal(c.Data, &change) // Only serve makes commands.
	key := string(change[0])
	s[key] = append(s[key], change[1]...)
	return s[key]
}

func (s store) Snapshot(w io.Writer) error { return json.NewEncoder(w).Encode(s) }
func (s store) Restore(r io.Reader) error  { return json.NewDecoder(r).Decode(&s) }

func serve(node *replicate.Node[store], w http.ResponseWriter, r *http.Request) {
	ctx, cancel := context.WithTimeout(r.Context(), 5*time.Second)
	defer cancel()
	key := r.URL.EscapedPath()
	value, err := io.ReadAll(http.MaxBytesReader(w, r.Body, 1<<20))
	switch {
	case err != nil:
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	case r.Method == http.MethodPost:
		command, _ := json.Marshal([2][]byte{[]byte(key), value})
		value, err = node.Submit(ctx, command)
	case key == "/":
		value, err = json.Marshal(node.Metrics())
	default:
		err = node.Read(ctx, func(s store) { value = append([]byte(nil), s[key]...) })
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
	config := replicate.Config{Cluster: "kv", Key: []byte(os.Getenv("KV_KEY"))}
	flag.IntVar(&config.Self, "self", 0, "this node's index among the peers")
	flag.StringVar(&config.Dir, "dir", "", "data directory")
	flag.StringVar(&config.Listen, "listen", "", "address for peers, if not the one that they dial")
	flag.StringVar(&config.TraceFile, "trace", "", "record the protocol's steps in this file")
	clients := flag.String("http", "127.0.0.1:8000", "address for clients")
	format := flag.String("format", "", "format the directory and exit: new or lost")
	flag.Parse()
	foundOrJoin(&config, flag.Args())
	if *format != "" {
		check(replicate.Format(config, replicate.Origin(*format)))
		return
	}
	node, err := replicate.Open(config, func() store { return store{} })
	check(err)
	stop, _ := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	context.AfterFunc(stop, func() { _ = node.Close() }) // Wait returns its error.
	http.HandleFunc("/", func(w http.ResponseWriter, r *http.Request) { serve(node, w, r) })
	serveMembers(node)
	go func() { check(http.ListenAndServe(*clients, nil)) }()
	check(node.Wait())
}

func check(err error) {
	exitIfRemoved(err)
	if err != nil {
		log.Fatal(err)
	}
}
