// Package tlaval parses TLA+ values as TLC prints them and converts them to a
// canonical text, so that states from TLC and from a Go model can be compared as bytes. It
// evaluates no TLA+. Each Go model writes the canonical text of its own states.
//
// # Kinds
//
// In TLA+ a sequence is a function on 1..n, and a record is a function on strings. All three are
// therefore KindFunction.
//
// # Canonical text
//
//	TLC prints                  kind       canonical text
//	4, -3                       int        4, -3
//	TRUE, FALSE                 bool       T, F
//	"vc"                        string     "vc"  (as strconv.AppendQuote)
//	m1                          model      'm1
//	{2, 1}, 1..2                set        {1,2}
//	{}                          set        {}
//	<<"a", "b">>                function   [1:"a",2:"b"]
//	(0 :> "vc" @@ 1 :> "rec")   function   [0:"vc",1:"rec"]
//	[v |-> 0, o |-> 1]          function   ["o":1,"v":0]
//	<<>>, << >>                 function   []
//
// The elements of a set are sorted bytewise by their canonical text, without duplicates. The pairs
// of a function are sorted by the canonical text of the key alone, so 1 comes before 10, and 10
// before 2. There is no white space. A state is a function from the names of its variables: /\ n =
// 1 /\ x = {} is ["n":1,"x":{}].
//
// # Invariants
//
//   - Two values are equal in TLA+ if and only if their canonical texts are equal. This assumes
//     that no function lists a key twice, which holds for everything that TLC prints.
//   - No input makes the parser panic. Nesting and the expansion of intervals are bounded, and an
//     error names the offset.
//   - A Value never aliases the text that it was parsed from.
package tlaval
