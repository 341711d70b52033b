package edn

import (
	"encoding/json"
	"io"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.uber.org/multierr"
)

var canonical = map[string]string{
	"(1, +2 -0 3N)": "[1 2 0 3]", "#{10 9 #_8}": "#{9 10}", "{:b 1 :a ; x\n 2}": "{:a 2, :b 1}",
	"[1.0 1e0 1.50 1M]": "[1.0 1.0 1.5 1M]", `[\( \space a/b]`: `[\( \space a/b]`,
	"\"a\\u0062\n\\\"\"": `"ab\n\""`, `#inst"1"`: `#inst "1"`, "#<Atom #<x y>>": "#<Atom #<x y>>",
	"[1.50M +15e-1M 010.M 1E2M -0.0M]": "[1.5M 1.5M 10M 100M 0M]", `#uuid "F8-a"`: `#uuid "f8-a"`,

	`#inst "2020-01-01T01:00:00.500+01:00"`: `#inst "2020-01-01T00:00:00.5Z"`,
	`#:a{:b :c, :_/d 1, :e/f 2, 4 5}`:       "{4 5, :d 1, :e/f 2, :a/b :c}",
}

func TestEqualValuesHaveOneText(t *testing.T) {
	t.Parallel()
	for text, want := range canonical {
		v, err := new(Parser).Parse(text)
		require.NoError(t, err)
		assert.Equal(t, want, v.String())
	}
}

// The values of the stream begin at every position relative to the end of the decoder's buffer.
func TestValuesAndLinesSurviveRefills(t *testing.T) {
	t.Parallel()
	const unit, count = "{:a \"b\" #_x :c\n 12345} ; d\n678 ", 70_000
	d := NewDecoder(strings.NewReader("["+strings.Repeat(unit, count)+"]"), false, 1<<20)
	for i := range 2 * count {
		v, err := d.Next()
		if want := []string{`{:a "b", :c 12345}`, "678"}[i%2]; err != nil || v.String() != want ||
			d.Line() != 1+i+i%2 {
			t.Fatalf("value %d: got %s on line %d, %v", i, v, d.Line(), err)
		}
	}
	_, err := d.Next()
	require.ErrorIs(t, err, io.EOF)
}

// FuzzCanonical demands that the canonical text and the JSON of a value read back as that value,
// and that the JSON parser accepts what encoding/json does.
func FuzzCanonical(f *testing.F) {
	for text := range canonical {
		f.Add(text)
	}
	f.Add(`{"a":[1.5e3,null,"\ud83d\ude00"]}`)
	f.Fuzz(func(t *testing.T, text string) {
		if !utf8.ValidString(text) || len(text) > depthMax {
			return
		}
		_, err := (&Parser{JSON: true}).Parse(text)
		var decoded any
		if json.Unmarshal([]byte(text), &decoded) == nil && !strings.Contains(text, "#") {
			require.NoError(t, err)
		}
		v, err := new(Parser).Parse(text)
		if err != nil || strings.Contains(text, `\`) {
			return // A backslash at the end takes the bracket that would follow it.
		}
		again, err := new(Parser).Parse(v.String())
		fromJSON, jsonErr := (&Parser{JSON: true}).Parse(string(v.AppendJSON(nil)))
		require.NoError(t, multierr.Combine(err, jsonErr))
		require.Equal(t, v.String(), again.String())
		require.Equal(t, v.String(), fromJSON.String())
	})
}
