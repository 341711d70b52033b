package modeltest

// This file is test support for models: it takes a given sequence of steps
// one by one, and visits every reachable state.
