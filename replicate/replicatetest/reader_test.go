package replicatetest_test

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/viewstamp/viewstamp/replicate/replicatetest"
)

func TestCorrectMachinesPassWithAReader(t *testing.T) {
	t.Parallel()
	for name, correct := range map[string]test{"in memory": storeTest(""), "on disk": filedTest("")} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			correct.Reader, correct.Seeds = true, max(4, *seeds)
			replicatetest.Run(t, correct)
		})
	}
}

func TestOnlyATestThatAsksForAReaderGetsOne(t *testing.T) {
	t.Parallel()
	correct := storeTest("")
	summary := func() string {
		return replicatetest.Seed(t, correct, 0, replicatetest.Controls{}).Summary
	}
	assert.NotContains(t, summary(), "readers")
	correct.Reader = true
	assert.Contains(t, summary(), "readers")
}
