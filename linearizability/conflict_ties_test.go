package linearizability

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestAHeadlineIsTrueIfTimesAreEqual(t *testing.T) {
	t.Parallel()
	oneClient := registerHistory().during(0, 1, write("a")).during(1, 2, read("b")).
		during(2, 3, write("b"))
	for i := range oneClient.history.Operations {
		o := &oneClient.history.Operations[i]
		o.Client, o.ID = 0, uint64(i)
	}
	for name, tc := range map[string]struct {
		history *builder
		says    string
	}{
		"two writes return at one time": {
			registerHistory().during(0, 5, write("a")).during(1, 5, write("b")).
				during(6, 7, read("b")).during(8, 9, write("c")).during(10, 11, read("a")),
			`it had taken effect before client 1's write("b")`,
		},
		"a client calls at the time of its last return": {
			oneClient, `it had taken effect after client 0's write("b")`,
		},
		"a correct swap returns together with a wrong one": {
			registerHistory().from(0, write("a")).
				during(9, 12, cas("a", "b", false)).during(9, 12, cas("b", "c", true)).
				during(13, 14, read("c")),
			`client 2's cas("b" -> "c") -> ok (id 0) cannot be ordered`,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			report := mustCheck(t, &tc.history.history, CheckOptions{})
			assert.Contains(t, report.Summary(), tc.says)
		})
	}
}
