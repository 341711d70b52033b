package web_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/check"
	"github.com/viewstamp/viewstamp/internal/spec"
	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/model/vsr"
)

// labelledStatesMax is about the number of states that the Go model of VSR visits in a second.
const labelledStatesMax = 50_000

// labelsInFlight returns a label for each message of the model from one replica to another.
func labelsInFlight(s *vsr.State, from, to int) (labels []string) {
	add := func(format string, args ...any) { labels = append(labels, fmt.Sprintf(format, args...)) }
	names := func(log vsr.Log) string { return lists.Join(log, " ", vsr.Entry.String) }
	for _, m := range s.Answers(to) {
		add("StartView view=%d log=[%s]", m.View, names(m.Log))
	}
	for v := range s.View(from) + 3 { // A mutant's replica may have forgotten its latest views.
		for _, m := range s.Votes(v) {
			if m.Replica == from {
				add("DoViewChange view=%d log_view=%d log=[%s]", v, m.LogView, names(m.Log))
			}
		}
		if s.StartViewChanges(v).Has(from) {
			add("StartViewChange view=%d", v)
		}
		for _, e := range s.PrepareOKs(v, from) {
			add("PrepareOK op=%d", e.Op)
		}
		if int(v)%s.Replicas() != from {
			continue
		}
		for _, m := range s.StartViews(v) {
			add("StartView view=%d log=[%s]", v, names(m.Log))
		}
		for _, e := range s.Prepares(v) {
			add("Prepare op=%d", e.Op)
		}
		for op := range s.Commits(v) {
			add("Commit commit=%d", op+1)
		}
	}
	for _, e := range s.Bodies(from) { // The model repairs from a disk, without a message.
		add("RepairPrepare op=%d", e.Op)
	}
	return labels
}

// requireTrueLabels compares the arrows of a page with the network of the model. It returns their
// labels.
func requireTrueLabels(t *testing.T, name string, found *check.Counterexample) (labels []string) {
	t.Helper()
	var page struct{ Messages [][]any }
	require.NoError(t, json.Unmarshal(mutantRun(t, name, found).data, &page))
	found = cmp.Or(found.WithLoop, found)
	for _, m := range page.Messages {
		number := func(i int) int { return int(m[i].(float64)) }
		from, to, sent, received, label := number(0), number(1), number(2), number(3), m[4].(string)
		if from < 0 {
			continue // A client's request is no message of the model.
		}
		inFlight := &found.VSR[max(sent, received-1)].State
		assert.Contains(t, labelsInFlight(inFlight, from, to), label, "%s, step %d", name, sent+1)
		if _, log, _ := strings.Cut(label, " log="); strings.HasPrefix(label, "StartView ") {
			adopted := found.VSR[received].State.Log(to)
			assert.Equal(t, "["+lists.Join(adopted, " ", vsr.Entry.String)+"]", log, name)
		}
		labels = append(labels, label)
	}
	return labels
}

func TestEachLabelOfAMutantsPageIsAMessageOfTheModel(t *testing.T) {
	t.Parallel()
	manifest, err := spec.Read()
	require.NoError(t, err)
	var compared, kinds []string
	for _, cfg := range manifest.Select(func(c spec.Cfg) bool {
		return c.Mutant != "" && c.Tier == spec.TierCI && c.Module == "VSR"
	}) {
		options := check.Options{Workers: 1, MaxStates: labelledStatesMax}
		if cfg.Mutant == "dvc_drops_hollow" { // Only its votes differ from their senders' logs.
			options.MaxStates = 0
		} else if testing.Short() && !slices.Contains(sampledMutants, cfg.Mutant) {
			continue
		}
		outcome, err := check.Go(t.Context(), cfg, options)
		require.NoError(t, err)
		if outcome.Counterexample == nil {
			continue
		}
		for _, label := range requireTrueLabels(t, cfg.Name, outcome.Counterexample) {
			kinds = append(kinds, strings.Fields(label)[0])
		}
		compared = append(compared, cfg.Mutant)
	}
	assert.Subset(t, compared, []string{"dvc_drops_hollow", "start_hollow", "no_nonce"})
	assert.Subset(t, kinds, []string{"DoViewChange", "StartView", "Prepare", "PrepareOK"})
}
