// Package exploretest, which serves the project itself, is test support for models: it takes a
// given sequence of steps one by one, and visits every reachable state.
package exploretest
