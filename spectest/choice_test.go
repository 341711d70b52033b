package spectest_test

import (
	"testing"

	"github.com/viewstamp/viewstamp/spectest"
)

const register = `
VARIABLE x
Init == x \in 0..2
Put == \E v \in 0..2 : x' = v
Next == Put \/ Put`

func TestALastParameterThatCannotGetItsValuesIsRefused(t *testing.T) {
	t.Parallel()
	type misspelt struct{ Value int }
	with := func(failure string, actions map[string]any) trial {
		return trial{body: register, fails: failure, start: func() spectest.Driver {
			return driverOf(map[string]int{"x": 0}, actions)
		}}
	}
	assumed := with("", map[string]any{"Put": func(misspelt) {}})
	assumed.options.Assume, assumed.isLong = names("v"), true
	runTrials(t, map[string]trial{
		"a choice": with("its field Value gets no value, and it has none for v",
			map[string]any{"Put": func(misspelt) {}}),
		"a variable": with("its field Value gets no value, and it has none for x",
			map[string]any{"Init": func(*misspelt) {}, "Put": func() {}}),
		"no struct": with("to be a struct or a map with v", map[string]any{"Put": func(int) {}}),
		"assumed":   assumed,
		"a struct for several actions": {body: register, isLong: true, start: func() spectest.Driver {
			type values struct{ X, V int }
			var s struct{ X int }
			return driverOf(&s, map[string]any{
				"Init": func(in values) { s.X = in.X }, "Put": func(in values) { s.X = in.V },
			})
		}},
	})
}
