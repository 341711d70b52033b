// Package pluscal gives each PlusCal algorithm a current translation, or refuses it.
//
// TLC and the prover read the TLA+ translation of an algorithm, and not the algorithm. [Translate]
// translates a copy of a module that has none. [Account] finds a stale translation, with which
// their verdict would be about an older algorithm.
package pluscal
