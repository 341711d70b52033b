package linearizability

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// versionedLines returns a sequential history. Each operation is "KIND INPUT OUTPUT", and a pending
// one has no output.
func versionedLines(operations []string) string {
	var text strings.Builder
	for i, operation := range operations {
		parts := strings.Fields(operation)
		fmt.Fprintf(&text, `{"client":%d,"id":0,"kind":%q,"input":%s,"call":%d`, i, parts[0], parts[1],
			2*i)
		if len(parts) > 2 {
			fmt.Fprintf(&text, `,"output":%s,"return":%d`, parts[2], 2*i+1)
		}
		text.WriteString("}\n")
	}
	return text.String()
}

func TestAWriteTakesEffectExactlyIfTheKeyHasItsVersion(t *testing.T) {
	t.Parallel()
	const create, update = `put {"value":"a","version":0} `, `put {"value":"b","version":1} `
	const remove, gone = `delete {"version":1} `, `get {} {"value":null}`
	for name, c := range map[string]struct {
		want       Verdict
		operations []string
	}{
		"in turn":          {Linearizable, []string{create + "{}", update + `{"ok":true,"version":2}`}},
		"both succeed":     {Violation, []string{create + "{}", create + "{}"}},
		"one is refused":   {Linearizable, []string{create + "{}", create + `{"ok":false,"version":1}`}},
		"wrongly refused":  {Violation, []string{create + `{"ok":false}`}},
		"too early":        {Violation, []string{update + "{}"}},
		"after a timeout":  {Linearizable, []string{create, update + "{}"}},
		"lost timeout":     {Linearizable, []string{create, create + "{}"}},
		"refused timeout":  {Violation, []string{update, `get {} {"value":"b"}`}},
		"after a delete":   {Linearizable, []string{create + "{}", "delete {} {}", create + "{}"}},
		"delete in turn":   {Linearizable, []string{create + "{}", remove + `{"version":0}`, gone}},
		"stale delete":     {Violation, []string{create + "{}", update + "{}", remove + "{}"}},
		"refused delete":   {Linearizable, []string{remove + `{"ok":false,"version":0}`, gone}},
		"wrong refusal":    {Violation, []string{create + "{}", remove + `{"ok":false}`}},
		"refused but gone": {Violation, []string{create + "{}", update + "{}", remove, gone}},
		"pending delete":   {Linearizable, []string{create + "{}", remove, gone}},
		"removed version":  {Violation, []string{create + "{}", remove + `{"version":2}`}},
		"unconditional":    {Linearizable, []string{`put {"value":7} {}`, update + "{}"}},
		"missing key":      {Linearizable, []string{`get {} {"value":null,"version":0}`}},
		"wrong version":    {Violation, []string{create + "{}", `get {} {"value":"a","version":2}`}},
	} {
		text := versionedLines(c.operations)
		result := checkText(t, text, LoadOptions{Model: versionedKV}, CheckOptions{})
		assert.Equal(t, c.want, result.Verdict, name)
		assert.Empty(t, result.Notes, name)

		path := filepath.Join(t.TempDir(), "again.jsonl")
		require.NoError(t, WriteFile(path, result.Source.History))
		again, err := ReadFile(path)
		require.NoError(t, err)
		assert.Equal(t, withoutLines(result.Source.History), again, name)
	}
}

func TestAnUnclearRefusalOfAWriteIsBadInput(t *testing.T) {
	t.Parallel()
	for operation, want := range map[string]string{
		`put {"value":"a"} {"ok":false}`:                    `expected a "version"`,
		`put {"value":"a","version":1} {"succeeded":false}`: `expected the field "ok"`,
		`delete {} {"ok":false}`:                            "a completed operation that succeeded",
		`put {"value":"a","versioh":1} {}`:                  `expected the field "version"`,
	} {
		text := strings.NewReader(versionedLines([]string{operation}))
		_, err := LoadFrom(t.Context(), text, "h", LoadOptions{Model: versionedKV})
		assert.ErrorContains(t, err, want)
	}
}
