package libraries

import (
	"bytes"
	"fmt"
	"strings"
)

// Specs are written against the Java of CommunityModules, and the text of some operators gives
// other results. The text of FoldSet and FoldFunctionOnSet begins with the last member, so that of
// AllSubSeqs reverses. The text of FoldBag swaps its arguments, and uses its base once for each
// distinct member. The definitions below give the results of the Java.

// repairs has, by module, the definitions that replace those with the same left side. FoldFunction
// follows from FoldFunctionOnSet. SequencesExt relies on neither, because a user may have another
// version of module Functions.
var repairs = map[string][]string{
	"FiniteSetsExt": {"FoldSet(op(_,_), base, set) == " + fold("set", "op(key, sofar)")},
	"Functions": {
		"FoldFunctionOnSet(op(_,_), base, fun, indices) == " + fold("indices", "op(fun[key], sofar)"),
	},
	"SequencesExt": {
		// The text filters all functions to the set, which are too many for TLC at eight members.
		"SetToSeq(S) == LET base == <<>> IN " + fold("S", "Append(sofar, key)"),
		"FoldSeq(op(_, _), base, seq) == " + fold("DOMAIN seq", "op(seq[key], sofar)"),
		`AllSubSeqs(s) == {LET kept == SelectSeq([i \in 1..Len(s) |-> i], LAMBDA i : i \in D) ` +
			`IN [k \in 1..Len(kept) |-> s[kept[k]]] : D \in SUBSET (1..Len(s))}`,
	},
	"BagsExt": {
		"FoldBag(op(_,_), base, B) == " + fold("DOMAIN B",
			`LET copies[n \in 0..B[key]] == IF n = 0 THEN sofar `+
				`ELSE CHOOSE next \in {op(before, key) : before \in {copies[n - 1]}} : TRUE `+
				`IN copies[B[key]]`),
	},
}

// domains has, by module, the left sides of definitions and the arguments for which their text
// agrees with their Java. The Java takes a negative number as its 32 bits.
var domains = map[string][][2]string{
	"Bitwise": {
		{"x & y", `x >= 0 /\ y >= 0`},
		{"x | y", `x >= 0 /\ y >= 0`},
		{"x ^^ y", `x >= 0 /\ y >= 0`},
		{"Not(a)", "a >= 0"},
		{"shiftR(n,pos)", `n >= 0 /\ pos >= 0`},
	},
}

// fold returns an expression that begins with base, and takes a step for each member of a set, in
// TLC's order. step may use that member as key, and the result up to there as sofar.
//
// TLC may evaluate an argument again at each use, which would take exponential time. So each value
// is bound as the member of a set.
func fold(set, step string) string {
	return fmt.Sprintf(`LET RECURSIVE Onward(_, _) `+
		`Onward(left, sofar) == IF left = {} THEN sofar ELSE CHOOSE result \in `+
		`{Onward(state[1], state[2]) : state \in `+
		`{<<left \ {key}, %s>> : key \in {CHOOSE first \in left : TRUE}}} : TRUE `+
		`IN Onward(%s, base)`, step, set)
}

// repair returns the verified text of a module with its repairs. Each stands on the first line of
// the definition that it replaces, and gives that definition an unused name. So no line moves.
func repair(module string, text []byte) []byte {
	for _, definition := range repairs[module] {
		left, _, _ := strings.Cut(definition, " == ")
		text = bytes.Replace(text, []byte("\n"+left+" =="),
			[]byte("\n"+definition+" LOCAL Unrepaired"+left+" =="), 1)
	}
	// Outside its domain, an operator ends in an error that names the module. An Assert would count
	// as a violation.
	for _, domain := range domains[module] {
		left := "\n" + domain[0] + " =="
		text = bytes.Replace(text, []byte(left),
			[]byte(left+" IF ~("+domain[1]+`) THEN CHOOSE none \in {} : TRUE ELSE`), 1)
	}
	return text
}

// Limit returns a sentence about the arguments that the text of a module refuses, or "".
func Limit(module string) string {
	if domains[module] == nil {
		return ""
	}
	return "The fetched text of " + module + " takes no negative number. "
}
