package specdir

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestPlacesInACopyBecomeThoseOfTheUsersFile(t *testing.T) {
	t.Parallel()
	own := Folder{Modules: map[string][]byte{"M.tla": []byte("---- MODULE M ----\nA\n====\n")}}
	f := own.WithTranslation("M", []byte("---- MODULE M ----\nA\n(*\n====\n*)\n====\n"),
		[]int{1, 2, 2, 2, 2, 3}).WithStatement("M", "G ==\nTRUE", "--reach")
	assert.Equal(t, "---- MODULE M ----\nA\n(*\n====\n*)\n\nG ==\nTRUE\n====\n",
		string(f.Modules["M.tla"]))
	assert.Equal(t, own.Modules["M.tla"], f.Original("M"))
	for text, want := range map[string]string{
		"M.tla:1, M.tla:4 and AM.tla:4":              "M.tla:1, M.tla:2 and AM.tla:4",
		"M.tla:8 uses it":                            "the expression of --reach uses it",
		"line 5, col 1 to line 5, col 9 of module M": "M.tla:2",

		"0. Line 3, column 1 to line 4, column 2 in M":      "0. M.tla:2",
		"M.tla:4: parse error: found x at line 4, column 7": "M.tla:2: parse error: found x",
	} {
		assert.Equal(t, want, f.Relocate(text))
		assert.Equal(t, text, own.Relocate(text))
	}
}

func TestOnlyAnAlgorithmWithoutDefinitionsInItsPlaceIsUntranslated(t *testing.T) {
	t.Parallel()
	const algorithm = "(* --fair algorithm A { { skip } } *)\n"
	f := Folder{Modules: map[string][]byte{
		"Root.tla":     []byte("EXTENDS Bare, ByHand, Prose, Sketch, Quote, Extra\nI == INSTANCE Inner"),
		"Bare.tla":     []byte(algorithm),
		"Inner.tla":    []byte("(****\n--algorithm B\n*)\n\\* BEGIN TRANSLATION\n\\* END TRANSLATION"),
		"ByHand.tla":   []byte(algorithm + "Next == TRUE"),
		"Prose.tla":    []byte("(* Write --algorithm Name to begin. *)"),
		"Sketch.tla":   []byte(algorithm + "VARIABLE x\nStep == x' = x"),
		"Quote.tla":    []byte("EXTENDS ByHand\n" + algorithm),
		"Extra.tla":    []byte(algorithm + "VARIABLE h\nStart == Init /\\ h = 0"),
		"Unneeded.tla": []byte(algorithm),
	}}
	assert.Equal(t, []string{"Bare", "Extra", "Inner"}, f.Untranslated("Root"))
}
