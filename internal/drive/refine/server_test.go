package refine

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/model/explore"
)

func TestTheServersConfigurationRefinesCoreAndItsMutantsDoNot(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("it runs nine searches")
	}
	for name, tc := range map[string]struct {
		bounds Bounds
		defect vsr.Defects
		reason string
	}{
		"early prepares with a checkpoint": {
			Bounds{Replicas: 3, Requests: 1, Checkpoints: 1, Suffix: 1},
			vsr.DefectTransferRewinds, "a state transfer is in progress",
		},
		"a checkpoint that is not known to be committed": {
			Bounds{Replicas: 3, Requests: 1, Checkpoints: 1, Suffix: 1},
			vsr.DefectLoose, "StartTransfer is not enabled",
		},
		"logs of two views": {
			Bounds{Replicas: 3, Requests: 1, Views: 2},
			vsr.DefectLongestLog, "the votes decide another log",
		},
		"a lost disk": {
			Bounds{Replicas: 3, Views: 1, Wipes: 1},
			vsr.DefectWipedAnyView, "too few voters have confirmed",
		},
		"every order of writes": {
			Bounds{Replicas: 2, Requests: 1, Crashes: 1, Full: true},
			vsr.DefectAnswerBeforeStore, "lacks a prepare sent before the probe",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			bounds := tc.bounds
			bounds.Server = true
			if bounds.Views < 2 { // A whole search of two view changes takes too long.
				r := mustCheck(t, bounds, explore.Options{})
				assert.Empty(t, r.Story)
				assert.True(t, r.Complete)
			}
			bounds.Defects = tc.defect
			r := mustCheck(t, bounds, explore.Options{})
			assert.Contains(t, r.Story, tc.reason)
		})
	}
}
