package modeltest_test

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/viewstamp/viewstamp/internal/models/modeltest"
	"github.com/viewstamp/viewstamp/internal/models/planes"
)

func TestEachCheckCanFail(t *testing.T) {
	t.Parallel()
	c := planes.Config{N: 2, MaxOp: 1}
	m, calls := planes.Model(c), planes.ActionCalls(c)
	c.Bugs = []planes.Bug{"request_before_purge"}
	mutant, oneText := planes.Model(c), m
	oneText.Canonical = func(dst []byte, _ planes.State) []byte { return dst }
	for name, check := range map[string]func(testing.TB){
		"a violation":      func(t testing.TB) { modeltest.Clean(t, mutant, 1, 1) },
		"another size":     func(t testing.TB) { modeltest.Clean(t, m, 1, 1) },
		"a survivor":       func(t testing.TB) { modeltest.Caught(t, m, "PurgeComesFirst", 8) },
		"another length":   func(t testing.TB) { modeltest.Caught(t, mutant, "PurgeComesFirst", 7) },
		"a missing call":   func(t testing.TB) { modeltest.Labels(t, m, calls[1:]) },
		"a repeated call":  func(t testing.TB) { modeltest.Labels(t, m, append(calls[:1:1], calls...)) },
		"an unused action": func(t testing.TB) { modeltest.AllTaken(t, nil, planes.ActionKinds()) },
		"equal texts":      func(t testing.TB) { modeltest.Texts(t, oneText) },
		"a valid config": func(t testing.TB) {
			keep := map[string]func(*planes.Config){"N is 2": func(*planes.Config) {}}
			modeltest.Refuses(t, c, planes.Model, planes.ActionCalls, keep)
		},
	} {
		assert.NotEmpty(t, fails(t, check), name)
	}
}
