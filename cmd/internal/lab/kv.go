//go:build linux

package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"time"
)

// kv is a workload of package replicate, which has one group. example is a folder of examples with
// the flags and routes of examples/kv.
type kv struct{ example string }

const (
	// kvKeys is the number of values, each of which has one writer.
	kvKeys = 4
	// kvTimeout is how long a client waits before it tries the next node.
	kvTimeout = 1500 * time.Millisecond
)

func (w kv) build(ctx context.Context, folder, _ string) (programs, error) {
	server, err := filepath.Abs(filepath.Join(folder, w.example))
	p := programs{Server: server, Environment: []string{"KV_KEY=lab-key"}}
	if err != nil {
		return p, err
	}
	out, err := exec.CommandContext(ctx, "go", "list", "-m", "-f", "{{.Dir}}",
		"github.com/viewstamp/viewstamp").Output()
	if err == nil { // The example may be a module of its own.
		source := filepath.Join(strings.TrimSpace(string(out)), "examples", w.example)
		out, err = exec.CommandContext(ctx, "go", "-C", source, "build", "-o", p.Server).CombinedOutput()
	}
	if err != nil {
		return p, fmt.Errorf("build examples/%s, which needs the source tree: %w: %s", w.example, err,
			out)
	}
	return p, nil
}

func (w kv) format(c *cluster, n *node, replaces bool) {
	origin := "-format=new"
	if replaces {
		origin = "-format=lost"
	}
	c.run(append([]string{c.Programs.Server, origin}, w.arguments(c, n)...)...)
}

func (w kv) arguments(c *cluster, n *node) []string {
	arguments := []string{
		fmt.Sprint("-self=", n.id), "-dir=" + n.directory, fmt.Sprint("-http=:", clientPort),
		fmt.Sprint("-listen=:", meshPort), "-trace=" + c.traceOf(n),
	}
	meshOf := func(n *node) string { return net.JoinHostPort(hostName(n.id), strconv.Itoa(meshPort)) }
	if w.example == "kv" { // Only that example changes its members.
		arguments = append(arguments, fmt.Sprint("-admin=:", adminPort))
	}
	if n.joins {
		arguments = append(arguments, "-join="+meshOf(n))
	}
	for _, peer := range c.nodes {
		if !peer.joins {
			arguments = append(arguments, meshOf(peer))
		}
	}
	return arguments
}

// kvRequest appends a tail to a value, or reads the value if the tail is empty.
func kvRequest(ctx context.Context, address, key, tail string) (value string, o outcome) {
	method := http.MethodPost
	if tail == "" {
		method = http.MethodGet
	}
	request, _ := http.NewRequestWithContext(ctx, method, "http://"+address+"/"+key,
		strings.NewReader(tail)) // The URL is valid.
	web := http.Client{Timeout: kvTimeout, Transport: &http.Transport{DisableKeepAlives: true}}
	response, err := web.Do(request)
	if failed, is := errors.AsType[*net.OpError](err); is && failed.Op == "dial" {
		return "", refused
	} else if err != nil {
		return "", unknown
	}
	defer func() { _ = response.Body.Close() }() // It was only read.
	body, err := io.ReadAll(response.Body)
	switch {
	case response.StatusCode == http.StatusServiceUnavailable:
		return "", refused
	case response.StatusCode != http.StatusOK || err != nil:
		return "", unknown
	}
	return string(body), acknowledged
}

func (kv) status(c *cluster, n *node) status {
	var metrics map[string]float64
	text, _ := kvRequest(c.ctx, n.at(clientPort), "", "")
	_ = json.Unmarshal([]byte(text), &metrics) // Without an answer, all metrics are 0.
	return status{
		ready: metrics["ready"] == 1, leads: int(metrics["primary"]), views: int(metrics["view"]),
	}
}

// kvLoad has a writer for each key, and a reader at each node. A value is a list of words, so the
// ledger of a partition can check it.
type kvLoad struct {
	c *cluster
	// addresses are those of the nodes, by name.
	addresses []string
	values    [kvKeys]*ledger
	stop      context.CancelFunc
	clients   sync.WaitGroup
}

func (kv) startLoad(c *cluster, _ int) load {
	ctx, stop := context.WithCancel(c.ctx)
	l := &kvLoad{c: c, stop: stop}
	for id := range c.nodes {
		l.addresses = append(l.addresses, net.JoinHostPort(hostName(id), strconv.Itoa(clientPort)))
	}
	for key := range l.values {
		l.values[key] = newLedger()
		l.clients.Go(func() { l.write(ctx, key) })
	}
	for _, address := range l.addresses {
		l.clients.Go(func() { l.read(ctx, address) })
	}
	return l
}

// write stays with a node until a write fails there.
func (l *kvLoad) write(ctx context.Context, key int) {
	for i, node := 0, key; ctx.Err() == nil; i++ {
		w := write{text: strconv.Itoa(i)}
		var value string
		value, w.outcome = kvRequest(l.c.ctx, l.addresses[node%len(l.addresses)], strconv.Itoa(key),
			w.text+" ")
		if w.outcome == acknowledged {
			w.offset = uint64(len(strings.Fields(value)) - 1)
		} else {
			node++
		}
		l.values[key].wrote(w)
		time.Sleep(writePause)
	}
}

func (l *kvLoad) read(ctx context.Context, address string) {
	for key := 0; ctx.Err() == nil; key = (key + 1) % kvKeys {
		_, owed := l.values[key].state()
		if value, o := kvRequest(ctx, address, strconv.Itoa(key), ""); o == acknowledged {
			l.values[key].readTail(owed, 0, strings.Fields(value))
		}
		time.Sleep(readPause)
	}
}

func (l *kvLoad) successes() map[string][]time.Time {
	all := map[string][]time.Time{}
	for key, value := range l.values {
		all[fmt.Sprint("key ", key)], _ = value.state()
	}
	return all
}

func (l *kvLoad) verify(bool) (writes int, problems []string) {
	l.stop()
	l.clients.Wait()
	node := 0
	for key, told := range l.values {
		var value string
		l.c.await("a node answers the final read", func() bool {
			var o outcome
			node++
			value, o = kvRequest(l.c.ctx, l.addresses[node%len(l.addresses)], strconv.Itoa(key), "")
			return o == acknowledged
		})
		successes, _ := told.state()
		writes += len(successes)
		for _, problem := range told.compare(strings.Fields(value)) {
			problems = append(problems, fmt.Sprintf("key %d has %s", key, problem))
		}
	}
	return writes, problems
}
