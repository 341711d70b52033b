// Package merge has the rules of spec/MergeVote.tla as pure functions: how a new primary chooses
// its log from the votes of a view change (R12). It imports no production code, so any
// implementation of those rules can be compared with it.
//
// [Rules.WhatVoteSays] evaluates one vote for one op. [Evidence] and [Rules.Fate] combine all votes
// for that op, and [Rules.Decide] gives the outcome for the whole log. An entry is an op and the
// view that created it, and stands for its checksum. The rules leave out the module's mutants, and
// the blank vote of a wiped replica, which package model/core has.
package merge
