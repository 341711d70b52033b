// Package libraries knows the two common libraries of TLA+ modules: CommunityModules, and the
// library of the proof system TLAPS.
//
// [Fetch] puts their text into the user's cache, and [Read] takes a module from there. The text
// belongs to its authors, so this package has only the names and SHA-256 digests, in files.txt.
// Each file has its own digest, because a host may pack the archive of one commit in different
// ways.
//
// TLC runs some operators of CommunityModules in Java, and their TLA+ text may give other results.
// Read replaces the text of the folds and of SetToSeq, and limits Bitwise to natural numbers, in
// repair.go. The cache keeps the files as they were fetched.
//
// The text of the other such operators is only a placeholder, whose use [Placeholder] finds. A
// module that is useless without its Java is not fetched, and neither is a standard module or a
// module that has only proofs.
//
// After a change of files.txt, compare each Java override with its text again, and run the tests of
// CommunityModules on what Read returns.
package libraries
