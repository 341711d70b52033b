// Package mutants does mutation testing: it breaks the production code on purpose
// and requires that a check fails.
//
// A mutant is a small change to one or two places below impl/ or internal/, kept as a
// patch in internal/verify/mutants/testdata/patches. It is compiled from a temporary folder with
// Go's -overlay, so the source tree never changes and no mutant becomes part of the product.
//
// [Parse] reads a patch and [Patch.Apply] applies it. [Runner] builds a mutant and runs its check,
// and [Runner.Hunt] searches for a simulator seed that catches it. [Table] and [SwarmTable]
// tabulate the results.
//
// # Patch format
//
// The file's name is the mutant's name. The file begins with fields, one per line; a long value
// continues on indented lines. A unified diff follows, with just enough context to be unique:
//
//	rule: R12 R15
//	breaks: a vote nacks an op whose acknowledgement may have been counted
//	like: iggy#3767
//	layer: unit
//	catch: test ./impl/vsr TestAReplicaInDoubtNacksNothing
//	expect: text that the output must hold
//	--- a/impl/vsr/view_change.go
//	+++ b/impl/vsr/view_change.go
//	@@ -110,1 +110,1 @@ func (r *Replica) newVote() *wire.DoViewChange {
//	-			vote.Nack[i] = !r.untrusted
//	+			vote.Nack[i] = true
//
//	rule     the protocol rules that the mutant breaks
//	breaks   what the mutant does wrong
//	like     a public bug of the same kind; optional
//	layer    the layer of checks that catches it: see [Layers]
//	catch    test PACKAGE NAME [FLAG...]: a test of that package, or tool VERB [ARGUMENT...]:
//	         a viewstamp command, which must report a failed check
//	expect   text that the failing output must contain; optional for a test, whose name
//	         is always required
//
// A hunk's line numbers are ignored, and its lines locate it. If they occur more than once, the
// declaration in the hunk's heading selects the place.
//
// To add a mutant, copy a patch and change the code. Take the hunk from git diff -U0, or -U1 if no
// line is removed, and undo the change. If a patch no longer applies, refresh it, because its rule
// still needs a mutant.
//
// # Invariants
//
//   - A patch applies at exactly one place. Otherwise the error names the hunk as stale or
//     ambiguous.
//   - A mutant counts as caught only if it compiles, the command fails for the stated reason, and
//     the same command runs that test and passes without the patch.
//   - At most [AtOnceMax] mutants are built and run at once. Each has a time limit, after which its
//     process and all its children are killed.
package mutants
