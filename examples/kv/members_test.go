package main

import (
	"encoding/json"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/harness/spawn"
	"github.com/viewstamp/viewstamp/internal/util/ports"
	"github.com/viewstamp/viewstamp/linearizability"
	"github.com/viewstamp/viewstamp/replicate"
)

// member is a process that joins, and may be removed.
type member struct {
	*spawn.Process
	peer, http string
	admin      string
	args       []string
}

func (m *member) start() { m.Start(spawn.Self(serveVariable+"=1", m.args...)) }

// put asks a node for a change. The list is nil if that has failed.
func (m *member) put(tb testing.TB, query string) (list []replicate.Member) {
	tb.Helper()
	url := "http://" + m.admin + "/members?" + query
	request, err := http.NewRequestWithContext(tb.Context(), http.MethodPut, url, nil)
	require.NoError(tb, err)
	response, err := (&http.Client{Timeout: time.Minute}).Do(request)
	if err == nil {
		text, _ := io.ReadAll(response.Body) // A cut answer is no JSON.
		_, _ = response.Body.Close(), json.Unmarshal(text, &list)
	}
	return list
}

// operator changes the members under load.
type operator struct {
	tb     testing.TB
	kills  bool
	steps  int
	free   []string
	nodes  []*member
	writes *recorder
}

func (o *operator) eventually(holds func() bool) {
	o.tb.Helper()
	require.Eventually(o.tb, holds, time.Minute, 5*time.Millisecond)
}

func (o *operator) newMember() *member {
	n := len(o.free) / 3
	m := &member{peer: o.free[n+o.steps], http: o.free[o.steps], admin: o.free[2*n+o.steps]}
	m.args = []string{"-dir", o.tb.TempDir(), "-http", m.http, "-admin", m.admin}
	m.Process = spawn.New(o.tb, "the node at "+m.peer)
	o.nodes = append(o.nodes, m)
	return m
}

// found formats and starts the first node.
func (o *operator) found() *member {
	first := o.newMember()
	args := first.args
	first.args = slices.Concat(args, []string{"-format", "new", first.peer})
	first.start()
	require.Zero(o.tb, first.Wait())
	first.args = slices.Concat(args, []string{first.peer})
	first.start()
	return first
}

// step adds a node, removes one, or both. It repeats its request until the members are as expected.
func (o *operator) step(adds bool, leaving *member) {
	o.steps++
	query, asked := "", o.nodes[len(o.nodes)-1]
	if asked == leaving {
		asked = o.nodes[0]
	}
	if adds {
		m := o.newMember()
		m.args = append(m.args, "-join", m.peer, asked.peer)
		m.start()
		query = "add=" + m.peer
	}
	if leaving != nil {
		var list []replicate.Member
		o.eventually(func() bool { list = asked.put(o.tb, ""); return list != nil })
		i := slices.IndexFunc(list, func(m replicate.Member) bool { return m.Address == leaving.peer })
		query += fmt.Sprint("&remove=", list[i].Node)
	}
	victim := o.nodes[o.steps%len(o.nodes)]
	o.nodes = slices.DeleteFunc(o.nodes, func(m *member) bool { return m == leaving })
	complete := make(chan struct{})
	go func() {
		defer close(complete)
		for o.tb.Context().Err() == nil && !o.areVoters(asked.put(o.tb, "")) {
			asked.put(o.tb, query)
			time.Sleep(10 * time.Millisecond)
		}
	}()
	if o.kills {
		time.Sleep(rand.N(300 * time.Millisecond))
		victim.Kill()
		time.Sleep(rand.N(500 * time.Millisecond))
		victim.start()
	}
	o.await(complete)
	if leaving != nil {
		leaving.Wait()
	}
	o.awaitWrites()
}

func (o *operator) await(done <-chan struct{}) {
	o.tb.Helper()
	select {
	case <-done:
	case <-time.After(time.Minute):
		require.Fail(o.tb, "the change has not ended", "step %d", o.steps)
	}
}

func (o *operator) awaitWrites() {
	goal := o.writes.writes.Load() + 200
	o.eventually(func() bool { return o.writes.writes.Load() >= goal })
}

func (o *operator) areVoters(list []replicate.Member) bool {
	other := func(m replicate.Member) bool {
		isOurs := slices.ContainsFunc(o.nodes, func(n *member) bool { return n.peer == m.Address })
		return m.Role != "voter" || !isOurs
	}
	return len(list) == len(o.nodes) && !slices.ContainsFunc(list, other)
}

// cycle goes from one node to five and to three, and replaces each of those.
func cycle(tb testing.TB, kills bool) *recorder {
	tb.Helper()
	const steps = 10
	free, err := ports.Free(3 * steps)
	require.NoError(tb, err)
	r := &recorder{web: http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: 8}}}
	o := &operator{tb: tb, kills: kills, free: free, writes: r}
	o.found()
	stop := r.load(free[:steps])
	defer stop()
	o.awaitWrites()
	for range 4 {
		o.step(true, nil)
	}
	for _, m := range slices.Clone(o.nodes[3:]) {
		o.step(false, m)
	}
	for _, m := range slices.Clone(o.nodes) {
		o.step(true, m)
	}
	stop()
	for key := range r.keys() {
		require.True(tb, r.call(o.nodes[key%3].http, request{key: strconv.Itoa(key)}))
	}
	return r
}

func TestAClientCannotChangeTheMembers(t *testing.T) {
	t.Parallel()
	free, err := ports.Free(4)
	require.NoError(t, err)
	o := &operator{tb: t, free: free[:3]}
	node := o.found()
	o.eventually(func() bool { return len(node.put(t, "")) == 1 })
	url := "http://" + node.http + "/members?add=" + free[3]
	o.eventually(func() bool {
		request, _ := http.NewRequestWithContext(t.Context(), http.MethodPut, url, nil)
		response, err := http.DefaultClient.Do(request)
		return err == nil && response.Body.Close() == nil && response.StatusCode == http.StatusForbidden
	})
	require.Len(t, node.put(t, ""), 1)
}

func TestHistoryIsLinearizableWhileAllNodesAreReplaced(t *testing.T) {
	if testing.Short() {
		t.Skip("long; make test-full runs it")
	}
	t.Parallel()
	r := cycle(t, true)
	t.Logf("%d operations, of which %d are acknowledged writes", len(r.history), r.writes.Load())
	require.Equal(t, linearizability.Linearizable, r.verdict(t))
}

// BenchmarkPause reports the longest time without an acknowledged write, during nine changes.
func BenchmarkPause(b *testing.B) {
	b.ReportMetric(cycle(b, false).longestPause.Seconds(), "s-longest-pause")
}
