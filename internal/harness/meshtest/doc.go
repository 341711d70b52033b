// Package meshtest serves the tests and the lab that run real nodes. It chooses the features of a
// run by seed, and has what two of them need: certificates of a private authority, and a TCP proxy.
package meshtest
