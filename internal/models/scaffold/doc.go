// Package scaffold holds the bookkeeping that every Go model needs: names of actions and mutants,
// bounds checks, lists of invariants and goals, action labels, quantifiers and canonical text.
//
// It holds no protocol logic. Each model restates its TLA+ module by itself, so that one mistake
// cannot make two models agree. Package internal/models/retention shows the use of each part.
package scaffold
