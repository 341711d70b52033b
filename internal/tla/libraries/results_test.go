package libraries_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/tla/libraries"
	"github.com/viewstamp/viewstamp/internal/tla/tlatest"
	"github.com/viewstamp/viewstamp/internal/tla/tlc"
)

// The last two assumptions take 2^60 steps if a fold evaluates its result so far at each use.
const resultsOfJava = `---- MODULE Results ----
EXTENDS FiniteSetsExt, Functions, SequencesExt, BagsExt, TLC
Push(item, list) == Append(list, item)
ASSUME FoldSet(Push, <<0>>, {3, 1, 2}) = <<0, 1, 2, 3>>
ASSUME FoldSet(Push, <<0>>, {}) = <<0>>
ASSUME FoldFunctionOnSet(Push, <<>>, <<"c", "b", "a">>, {3, 1}) = <<"c", "a">>
ASSUME SetToSeq({3, 1, 2}) = <<1, 2, 3>> /\ SetToSeq({}) = <<>>
ASSUME SetToSeq(1..100) = [i \in 1..100 |-> i]
ASSUME FoldSeq(Push, <<>>, <<3, 1, 3>>) = <<3, 1, 3>>
ASSUME AllSubSeqs(<<2, 1, 2>>) = {<<>>, <<1>>, <<2>>, <<2, 1>>, <<1, 2>>, <<2, 2>>, <<2, 1, 2>>}
ASSUME AllSubSeqs(<<>>) = {<<>>}
ASSUME FoldBag(Append, <<0>>, 7 :> 2 @@ 5 :> 1) = <<0, 5, 7, 7>>
ASSUME FoldBag(Append, <<0>>, <<>>) = <<0>>
ASSUME FoldSet(LAMBDA x, most : IF most < 0 THEN x ELSE most + 1, 0, 1..60) = 60
ASSUME FoldBag(LAMBDA most, x : IF most < 0 THEN x ELSE most + 1, 0, <<60>>) = 60
====
`

func TestTheRepairedOperatorsHaveTheResultsOfTheirJava(t *testing.T) {
	t.Parallel()
	files := map[string][]byte{"Results.tla": []byte(resultsOfJava)}
	for _, module := range []string{"FiniteSetsExt", "Functions", "SequencesExt", "BagsExt"} {
		files[module+".tla"] = libraries.Repaired(module)
	}
	job := tlc.Job{Files: files, Module: "Results", Short: true}
	_, err := tlatest.Tools(t).Check(t.Context(), job)
	require.NoError(t, err)
}

func TestBitwiseRefusesANegativeNumber(t *testing.T) {
	t.Parallel()
	job := tlc.Job{Module: "Mask", Short: true, Files: map[string][]byte{
		"Bitwise.tla": libraries.Repaired("Bitwise"),
		"Mask.tla": []byte("---- MODULE Mask ----\nEXTENDS Integers, Bitwise\n" +
			"ASSUME (1 | 2) = 0\nASSUME ((-1) | 2) = 0\n====\n"),
	}}
	_, err := tlatest.Tools(t).Check(t.Context(), job)
	require.ErrorContains(t, err, "of module Bitwise")
}
