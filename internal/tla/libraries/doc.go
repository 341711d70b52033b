// Package libraries knows the two common libraries of TLA+ modules: CommunityModules, and the
// library of the proof system TLAPS.
//
// [Fetch] puts their text into the user's cache, and [Read] takes a module from there. The text
// belongs to its authors, so this package has only the names and SHA-256 digests, in files.txt.
// Each file has its own digest, because a host may pack the archive of one commit in different
// ways.
//
// TLC runs some operators of CommunityModules in Java, and their TLA+ text is only a placeholder.
// [Placeholder] finds the use of such an operator. A module that is useless without its Java is not
// fetched, and neither is a standard module or a module that has only proofs.
package libraries
