package specdir_test

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/viewstamp/viewstamp/internal/tla/specdir"
)

func TestASentenceAboutAnAlgorithmIsNoSecondOne(t *testing.T) {
	t.Parallel()
	const first = "---- MODULE M ----\n(* --algorithm P { variable x = 0; { a: x := 5 } } *)\n"
	for rest, isAlgorithm := range map[string]bool{
		"(* --algorithm Q { { a: skip } } *)":                                true,
		"(* --fair (* weak *) algorithm (* new *) Q \\* why\n { {skip} } *)": true,
		"(* --algorithm Q variables x; begin a: skip; end algorithm *)":      true,
		"\\* --algorithm Q\n\\* { { a: skip } }":                             true,
		"\\* --algorithm Q\n\\* begin a: skip;\n\\* end algorithm":           true,

		"(* With --fair algorithm the process terminates. *)":           false,
		"(*\n--fair algorithm P\nalso ends. *)":                         false,
		"\\* Try --fair algorithm P\n(* one *) S == (* two *) {1, 2}":   false,
		"====\n(* --algorithm Q { { a: skip } } *)\n---- MODULE N ----": false,
	} {
		folder := specdir.Folder{Modules: map[string][]byte{"M.tla": []byte(first + rest + "\n====\n")}}
		want := []int{2}
		if isAlgorithm {
			want = append(want, 3)
		}
		assert.Equal(t, want, folder.AlgorithmLines("M"), rest)
	}
}
