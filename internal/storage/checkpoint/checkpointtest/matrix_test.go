package checkpointtest_test

import (
	"os"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/storage"
	"github.com/viewstamp/viewstamp/internal/storage/checkpoint/checkpointtest"
	"github.com/viewstamp/viewstamp/internal/storage/faultmatrix"
	"github.com/viewstamp/viewstamp/internal/storage/memdisk"
)

// R17: each storage operation of each act fails before, after or in part, then the process or
// the machine goes down. Whole with VIEWSTAMP_FAULT_MATRIX=1, else every third operation.
func TestFaultMatrix(t *testing.T) {
	t.Parallel()
	seeds, stride := uint64(1), 3
	if os.Getenv("VIEWSTAMP_FAULT_MATRIX") != "" {
		seeds, stride = 8, 1
	}
	for _, subject := range checkpointtest.Subjects(faultmatrix.Unwrapped) {
		t.Run(strings.TrimPrefix(subject.Name, "host/"), func(t *testing.T) {
			t.Parallel()
			r := faultmatrix.Run(subject, seeds, stride)
			for _, wrong := range r.Failures[:min(5, len(r.Failures))] {
				t.Errorf("%s: %v", wrong.Case, wrong.Err)
			}
			assert.Empty(t, r.Failures)
			require.Greater(t, r.Cases, 20)
			t.Attr("fault_cases", strconv.Itoa(r.Cases))
		})
	}
}

// Negative controls: the matrix notices phases in the wrong order.
func TestTheMatrixNoticesAWrongOrder(t *testing.T) {
	t.Parallel()
	for _, mutant := range checkpointtest.Mutants() {
		t.Run(strings.TrimPrefix(mutant.Name, "host/"), func(t *testing.T) {
			t.Parallel()
			r := faultmatrix.Run(mutant, 1, 6)
			assert.NotEmpty(t, r.Failures)
			t.Logf("%d of %d cases notice", len(r.Failures), r.Cases)
		})
	}
}

// ofGroups: what lies in the directories of the groups.
func ofGroups(name string) bool { return strings.HasPrefix(name, "groups/") }

// Negative controls: the matrix notices a flush that is left out.
func TestTheMatrixNoticesAMissingFlush(t *testing.T) {
	t.Parallel()
	for name, disk := range map[string]faultmatrix.Forgetful{
		"of the files": {NoSync: true}, "of the directories": {NoSyncDir: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			noticed := 0
			for _, subject := range checkpointtest.Subjects(func(d *memdisk.Disk) storage.Disk {
				broken := disk
				broken.Disk = d
				broken.Of = ofGroups
				return broken
			}) {
				if subject.Name == "host/retention" {
					noticed += len(faultmatrix.Run(subject, 1, 8).Failures)
				}
			}
			assert.Positive(t, noticed)
		})
	}
}
