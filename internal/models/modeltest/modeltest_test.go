package modeltest_test

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/viewstamp/viewstamp/internal/models/modeltest"
	"github.com/viewstamp/viewstamp/internal/models/reads"
)

func TestEachCheckCanFail(t *testing.T) {
	t.Parallel()
	c := reads.Config{N: 3, MaxOp: 1, MaxRead: 1}
	m, calls := reads.Model(c), reads.ActionCalls(c)
	c.Bugs = []reads.Bug{"read_prepared"}
	mutant, oneText := reads.Model(c), m
	oneText.Canonical = func(dst []byte, _ reads.State) []byte { return dst }
	for name, check := range map[string]func(testing.TB){
		"a violation":      func(t testing.TB) { modeltest.Clean(t, mutant, 1, 1) },
		"another size":     func(t testing.TB) { modeltest.Clean(t, m, 1, 1) },
		"a survivor":       func(t testing.TB) { modeltest.Caught(t, m, "ReadReal", 5) },
		"another length":   func(t testing.TB) { modeltest.Caught(t, mutant, "ReadReal", 4) },
		"a missing call":   func(t testing.TB) { modeltest.Labels(t, m, calls[1:]) },
		"a repeated call":  func(t testing.TB) { modeltest.Labels(t, m, append(calls[:1:1], calls...)) },
		"an unused action": func(t testing.TB) { modeltest.AllTaken(t, nil, reads.ActionKinds()) },
		"equal texts":      func(t testing.TB) { modeltest.Texts(t, oneText) },
		"a valid config": func(t testing.TB) {
			keep := map[string]func(*reads.Config){"N is 3": func(*reads.Config) {}}
			modeltest.Refuses(t, c, reads.Model, reads.ActionCalls, keep)
		},
	} {
		assert.NotEmpty(t, fails(t, check), name)
	}
}
