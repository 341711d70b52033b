package linearizability

import (
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func importEDN(t *testing.T, model Model, lines ...string) *History {
	t.Helper()
	return mustLoad(
		t,
		strings.Join(lines, "\n")+"\n",
		LoadOptions{Format: FormatJepsenEDN, Model: model},
	)
}

func TestJepsenEDNIsImported(t *testing.T) {
	t.Parallel()
	for file, tc := range map[string]struct {
		model Model
		says  []string
	}{
		"register.edn": {Register, []string{
			`write(3)`, `read() -> 3`, `cas(3 -> 4) -> ?`, `read() -> 4`,
		}},
		"set.edn": {Set, []string{`add(1)`, `members() -> [1]`}},
		"append.edn": {KV, []string{
			`append(x, "1 ")`, `append(x, "2 ")`, `get(x) -> "2 1 "`,
		}},
	} {
		t.Run(file, func(t *testing.T) {
			t.Parallel()
			text, err := os.ReadFile("testdata/" + file)
			require.NoError(t, err)
			h := importEDN(t, tc.model, strings.TrimSpace(string(text)))
			var says []string
			for _, o := range h.Operations {
				says = append(says, o.String())
			}
			assert.Equal(t, tc.says, says)
			assert.Equal(t, Linearizable, mustCheck(t, h, CheckOptions{}).Verdict)
		})
	}
}

func TestJepsenKeysAndFailuresAreUnderstood(t *testing.T) {
	t.Parallel()
	h := importEDN(t, Register,
		`#jepsen.history.Op{:process 0, :type :invoke, :f :cas, :value [:k [1 2]]}`,
		`{:process 0 :type :fail :f :cas :value [:k [1 2]]}`,
		`{:process 1, :type :invoke, :f :read, :value [:k nil]}`,
		`{:process 1, :type :ok, :f :read, :value [:k "a \"b\""]}`,
	)
	require.Len(t, h.Operations, 1, "a failed cas did not happen")
	assert.Equal(t, `read(:k) -> "a \"b\""`, h.Operations[0].String())
	lost := importEDN(t, Set,
		`{:process 0, :type :invoke, :f :add, :value 1}`,
		`{:process 0, :type :ok, :f :add, :value 1}`,
		`{:process 0, :type :invoke, :f :read}`,
		`{:process 0, :type :ok, :f :read, :value [3]}`,
	)
	report := mustCheck(t, lost, CheckOptions{})
	require.Equal(t, Violation, report.Verdict)
	assert.Len(t, report.Witness.Operations, 1, "nobody added 3")
}

func TestImportKeepsANumberApartFromItsString(t *testing.T) {
	t.Parallel()
	h := importEDN(t, Register,
		`{:process 0, :type :invoke, :f :write, :value 3}`,
		`{:process 0, :type :ok, :f :write, :value 3}`,
		`{:process 0, :type :invoke, :f :read}`,
		`{:process 0, :type :ok, :f :read, :value "3"}`,
	)
	assert.Equal(t, Violation, mustCheck(t, h, CheckOptions{}).Verdict)
}
