package node

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/http/pprof"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/prometheus/client_golang/prometheus/promhttp"
)

// Operators, orchestrators and Prometheus need to see into a node without a client login. The admin
// port serves them over HTTP: /livez, /readyz, /status and /metrics.

// statusLimit is how long an admin request waits for the event loops.
const statusLimit = 2 * time.Second

// admin serves metrics and health over HTTP.
type admin struct {
	listener net.Listener
	server   *http.Server
	done     chan struct{}
}

func openAdmin(n *Node, l net.Listener) *admin {
	if l == nil {
		return nil
	}
	registry := prometheus.NewRegistry()
	registry.MustRegister(
		collectors.NewGoCollector(),
		collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}),
		&metrics{node: n}, n.latencies.request, n.latencies.commit, n.latencies.sync,
	)
	mux := http.NewServeMux()
	mux.Handle("GET /metrics", promhttp.HandlerFor(registry, promhttp.HandlerOpts{}))
	mux.HandleFunc("GET /livez", n.serveLive)
	mux.HandleFunc("GET /readyz", n.serveReady)
	mux.HandleFunc("GET /status", n.serveStatus)
	if n.config.Monitor.Pprof {
		mux.HandleFunc("GET /debug/pprof/", pprof.Index)
		mux.HandleFunc("GET /debug/pprof/profile", pprof.Profile)
		mux.HandleFunc("GET /debug/pprof/trace", pprof.Trace)
	}
	a := &admin{listener: l, done: make(chan struct{}), server: &http.Server{
		Handler: mux, ReadHeaderTimeout: 5 * time.Second, ReadTimeout: 10 * time.Second,
		WriteTimeout: 30 * time.Second, IdleTimeout: time.Minute, MaxHeaderBytes: 16 << 10,
		ConnState: new(connLimiter).track,
	}}
	go func() {
		defer close(a.done)
		if err := a.server.Serve(l); !errors.Is(err, http.ErrServerClosed) {
			n.log.Error("serve metrics", "reason", err)
		}
	}()
	return a
}

func (a *admin) address() string {
	if a == nil {
		return ""
	}
	return a.listener.Addr().String()
}

func (a *admin) close() error {
	err := a.server.Close()
	<-a.done
	return err
}

// serveLive reports whether every event loop responds. A node with a stuck event loop needs a
// restart.
func (n *Node) serveLive(w http.ResponseWriter, r *http.Request) {
	ctx, cancel := context.WithTimeout(r.Context(), statusLimit)
	defer cancel()
	for _, shard := range n.process.Shards() { // Not Status, which can wait for other nodes.
		if err := shard.Do(ctx, func() {}); err != nil {
			http.Error(w, "not live: "+err.Error(), http.StatusServiceUnavailable)
			return
		}
	}
	fmt.Fprintln(w, "live")
}

func (n *Node) serveStatus(w http.ResponseWriter, r *http.Request) {
	status, err := n.statusOf(r)
	if err != nil {
		http.Error(w, "no status: "+err.Error(), http.StatusServiceUnavailable)
		return
	}
	w.Header().Set("Content-Type", "application/json")
	out := json.NewEncoder(w)
	out.SetIndent("", "  ")
	_ = out.Encode(status) // It fails only if the client has disconnected.
}

func (n *Node) statusOf(r *http.Request) (Status, error) {
	ctx, cancel := context.WithTimeout(r.Context(), statusLimit)
	defer cancel()
	return n.Status(ctx)
}
