package spec

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestWithoutComments(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ text, want string }{
		"line comment":        {"A == 1 \\* one\n\\* two\n\nB == 2", "A == 1\nB == 2\n"},
		"nested block":        {"(* a (* b *)\n c *)\nA == 1\r\n", "A == 1\n"},
		"columns stay":        {"(* é *) /\\ x\n", "        /\\ x\n"},
		"marks in a string":   {`A == "\* \" (*" \* gone`, `A == "\* \" (*"` + "\n"},
		"quote in a comment":  {"(* \" *) A\n", "        A\n"},
		"block mark in \\*":   {"A \\* (*\nB\n", "A\nB\n"},
		"unterminated string": {`"\`, `"\` + "\n"},
	} {
		assert.Equal(t, c.want, string(withoutComments([]byte(c.text))), name)
	}
}

func TestMeaningIgnoresCommentsAndNothingElse(t *testing.T) {
	t.Parallel()
	edited := func(from, to string) string {
		return meaningIn(altered(t, "Normal.tla", from, to), "VSR")
	}
	before := MeaningSHA256("VSR")
	assert.Equal(t, before, edited("\n\\* ", "\n\n\\* Another sentence.\n\\* "))
	assert.NotEqual(t, before, edited(`  /\ `, `  \/ `))
	assert.NotEqual(t, before, edited(`  /\ `, `   /\ `), "indentation has meaning")
	assert.Empty(t, MeaningSHA256("Vsr"))
}
