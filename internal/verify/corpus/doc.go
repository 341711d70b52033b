// Package corpus keeps a few seeds of the node simulator that together take each disjunct of
// spec/Core.tla.
//
// Suppose that one run in 300 has a merge that leaves an op open. The 80 seeds of "viewstamp
// verify" would then seldom test that code. If a change to the simulator made the case impossible,
// no check would fail. The corpus has a seed for it, and "viewstamp verify" fails if that seed no
// longer takes the case.
//
// Nearly any change to a node's messages or writes gives every seed another run. [Command] then
// finds new seeds.
package corpus
