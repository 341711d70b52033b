package traces_test

import (
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/traces"
)

// joinedEvent is a step of replica 4 as the primary of a later epoch.
func joinedEvent() traces.Event {
	e := exampleEvent()
	e.Replica, e.After.View, e.At = 4, 102, 2
	e.Epoch = &traces.Epoch{Number: 1, FirstView: 100, Voters: []int{1, 2, 4}}
	return e
}

// joinedHeader is the header of a node that does not know epoch 0.
func joinedHeader() traces.Header {
	return traces.Header{Version: traces.VersionEpochs, Source: traces.SourceModel}
}

func TestPrimaryIsAVoterOfTheEpoch(t *testing.T) {
	t.Parallel()
	e := joinedEvent()
	for view, want := range map[uint32]int{100: 0, 101: 2, 102: 4, 103: 1} {
		e.After.View = view
		primary, known := e.Primary(3)
		require.Equal(t, want, primary)
		require.Equal(t, view > 100, known)
	}
	e.Epoch.Voters = nil
	_, known := e.Primary(3)
	require.False(t, known)
}

func TestAppendRaisesTheVersionAtTheFirstEpoch(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "steps.jsonl")
	add := func(h traces.Header, e traces.Event) string {
		w, err := traces.Append(path, h)
		require.NoError(t, err)
		require.NoError(t, w.Write(e))
		require.NoError(t, w.Close())
		text, err := os.ReadFile(path)
		require.NoError(t, err)
		return string(text)
	}
	before := add(exampleHeader(), exampleEvent())
	require.Equal(t, []string{headerLine, eventLine}, strings.Fields(before))
	require.Contains(t, add(exampleHeader(), joinedEvent()),
		edit(t, before, `"version":1`, `"version":2`))
	_, events, err := readAll(strings.NewReader(add(joinedHeader(), joinedEvent())), "")
	require.NoError(t, err)
	require.Equal(t, joinedEvent().Epoch, events[2].Epoch)

	stream, err := traces.NewWriter(io.Discard, exampleHeader())
	require.NoError(t, err)
	require.ErrorContains(t, stream.Write(joinedEvent()), "expected a header of version 2")
}

func TestBadEpochIsRefusedOnlyInVersion2(t *testing.T) {
	t.Parallel()
	header := string(written(t, joinedHeader(), nil))
	for epoch, want := range map[string]string{
		`5`:                `epoch to be an object`,
		`null`:             `an epoch, because the header has no replicas`,
		`{"voters":[7]}`:   `epoch.voters from 0 to 6 in ascending order, got [7]`,
		`{"voters":[1,1]}`: `epoch.voters from 0 to 6 in ascending order, got [1,1]`,
		`{"first_view":2}`: `epoch.first_view of at most after.view, 1, got 2`,
	} {
		line := "\n" + edit(t, eventLine, `"after"`, `"epoch":`+epoch+`,"after"`)
		_, _, err := readAll(strings.NewReader(header+line), "")
		require.ErrorContains(t, err, "expected "+want)
		_, events, err := readAll(strings.NewReader(headerLine+line), "")
		require.NoError(t, err)
		require.Equal(t, []traces.Event{exampleEvent()}, events)
	}
}

func TestMergeTakesEpoch0FromANodeThatKnowsIt(t *testing.T) {
	t.Parallel()
	first := exampleEvent()
	first.At = 1
	merged, err := traces.Merge(
		&traces.Trace{Header: joinedHeader(), Events: []traces.Event{joinedEvent()}},
		&traces.Trace{Header: exampleHeader(), Events: []traces.Event{first}})
	require.NoError(t, err)
	require.Equal(t, traces.VersionEpochs, merged.Header.Version)
	require.Equal(t, 3, merged.Header.Replicas)
	require.Equal(t, 5, merged.Replicas())
	var text strings.Builder
	require.NoError(t, traces.Show(&text, merged, traces.Everything()))
	require.Contains(t, text.String(), "\nepoch=1 first_view=100 voters={1,2,4}\n")
	require.Contains(t, text.String(), "; epoch=1 voters={1,2,4} primary=4\n")
}
