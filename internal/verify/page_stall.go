package verify

import (
	"fmt"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/check"
	"github.com/viewstamp/viewstamp/internal/judge/export"
	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/model/vsr"
)

// explainStall makes f the failure of a behaviour of VSR that never makes the required progress.
// The states of found.VSR from index loop on repeat forever.
func explainStall(f *export.Failure, found *check.Counterexample, mutant string, loop int) error {
	property, err := check.DescribeProperty("VSR", found.Property)
	if err != nil {
		return err
	}
	states := len(found.VSR)
	last := &found.VSR[states-1].State
	ending := fmt.Sprintf("Steps %d to %d repeat forever, so that never happens.", loop+2, states)
	switch {
	case found.Property == "NoStall":
		ending = "Here " + found.Reason + "."
	case loop == states-1:
		ending = "That never happens. The run stays in its last state forever, because none of the " +
			"steps that fairness requires is possible."
	}
	lines := []string{"Required by " + property + ".", ending, mutant, "At the end:"}
	for r := range last.Replicas() {
		lines = append(lines, replicaText(last, r))
	}
	f.Why, f.AtEnd = strings.Join(lines, "\n"), true
	stalled := vsr.Stalled(&found.VSRConfig, last)
	for _, step := range found.VSR[loop:] {
		if vsr.Stalled(&found.VSRConfig, &step.State) != stalled {
			return nil // The replicas lag in turns, so no lane is marked.
		}
	}
	f.Lane = &stalled
	return nil
}

// replicaText describes the state of a replica in a few sentences.
func replicaText(s *vsr.State, r int) string {
	role := "a backup in"
	switch {
	case s.Status(r) == vsr.StatusRecovering:
		role = "recovering in"
	case s.Status(r) == vsr.StatusViewChange:
		role = "changing to"
	case int(s.View(r))%s.Replicas() == r:
		role = "the primary of"
	}
	log := s.Log(r)
	text := fmt.Sprintf("r%d is %s view %d, with log %s and commit number %d. It has executed %d of "+
		"its ops.", r, role, s.View(r), entriesText(log), s.CommitMax(r), s.CommitMin(r))
	if merged := s.Merged(r); merged != nil {
		log = merged.Log
		text += " It has chosen the log " + entriesText(log) + "."
	}
	hollow := lists.Filter(log, func(e vsr.Entry) bool { return !slices.Contains(s.Bodies(r), e) })
	if len(hollow) > 0 {
		text += " It lacks the body of " + lists.Join(hollow, " and of ", vsr.Entry.String) + "."
	}
	return text
}

func entriesText(log vsr.Log) string { return "[" + lists.Join(log, " ", vsr.Entry.String) + "]" }
