package spectest_test

import (
	"strings"
	"testing"

	"github.com/viewstamp/viewstamp/spectest"
)

// reporting is a trial in which the code reports a value for the variable x, which has another.
func reporting(inSpec string, value any, failure string) trial {
	return trial{
		body: "VARIABLE x\nInit == x = " + inSpec + "\nNext == UNCHANGED x", fails: failure,
		start: func() spectest.Driver {
			return driverOf(map[string]any{"x": value}, map[string]any{"Next": func() {}})
		},
	}
}

func TestAReportedValueMustBeExact(t *testing.T) {
	t.Parallel()
	type vote struct{ Term, For int }
	runTrials(t, map[string]trial{
		"a repeated member":          reporting("<<{1}>>", [][]int{{1, 1}}, "x[1] = [1,1]"),
		"a pointer to a zero struct": reporting("<<>>", &vote{}, "the spec has []"),
		"its record":                 reporting("<<[for |-> 0], <<>>>>", []*vote{{}, nil}, ""),
	})
}

func TestAMessageMayBeRepeatedAndIsShownWhole(t *testing.T) {
	t.Parallel()
	long := strings.Repeat("x", 300)
	sending := func(failure string, sent ...string) trial {
		return trial{
			body: "VARIABLE msgs\nInit == msgs = {}\nNext == msgs' = {\"" + long + "a\"}", fails: failure,
			options: spectest.Options{Network: "msgs"}, isLong: failure == "",
			start: func() spectest.Driver {
				return spectest.Driver{Actions: map[string]any{"Next": func() []string { return sent }}}
			},
		}
	}
	runTrials(t, map[string]trial{
		"repeated": sending("", long+"a", long+"a"),
		"wrong":    sending(`xb"], but the spec adds ["`+long+`a"]`, long+"b"),
	})
}
