package replicatetest_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/viewstamp/viewstamp/replicate/replicatetest"
)

func TestAMachineThatUsesTheLocalTimeZoneIsFound(t *testing.T) {
	before := time.Local
	outcome := replicatetest.Seed(t, storeTest("time zone"), 0, replicatetest.Controls{})
	assert.Contains(t, outcome.Failure, "depends on the local time zone")
	assert.Same(t, before, time.Local)

	outcome = replicatetest.Seed(t, storeTest(""), 0, replicatetest.Controls{})
	assert.Empty(t, outcome.Failure)
	assert.NotContains(t, outcome.Summary, "time zone")
}

func TestAParallelTestSaysThatItKeptTheTimeZone(t *testing.T) {
	t.Parallel()
	outcome := replicatetest.Seed(t, storeTest("time zone"), 0, replicatetest.Controls{})
	assert.Empty(t, outcome.Failure)
	assert.Contains(t, outcome.Summary, "not checked: other time zones")
}
