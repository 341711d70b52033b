// Package tlatest is test support: it finds TLC, and starts its evaluator. Without Java or the jar
// it skips the test, unless [tlc.Required] forbids that.
package tlatest
