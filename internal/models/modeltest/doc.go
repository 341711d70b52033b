// Package modeltest is the test suite that every Go model runs: the size of its state graph, each
// mutant's counterexample, its action labels and its canonical text. The bounds and the expected
// figures stay in each model's own tests.
package modeltest
