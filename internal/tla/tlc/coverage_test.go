package tlc

import (
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
)

func TestOnlyARunWithoutItsFileOfStatesIsSlowToStart(t *testing.T) {
	t.Parallel()
	for file, want := range map[string]error{"run/Gate-0.st": nil, "run/other": errSlowStart} {
		var cause error
		guard := startGuard{meta: fstest.MapFS{file: {}}, stop: func(err error) { cause = err }}
		guard.expire()
		assert.Equal(t, want, cause, file)
	}
}
