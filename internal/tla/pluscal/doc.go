// Package pluscal finds PlusCal algorithms that have changed since their translation.
//
// TLC and the prover read the TLA+ translation of an algorithm, and not the algorithm. If the
// translation is stale, their verdict is about an older algorithm.
package pluscal
