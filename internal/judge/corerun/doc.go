// Package corerun has the behaviours of spec/Core.tla in a form that other packages can play and
// draw. The search that finds them is in internal/check/coresearch.
//
// A [Run] has all behaviours of one run of spec/CoreRuns.tla, and package coredrive plays it on
// real hosts. A [Path] is one behaviour, such as a counterexample.
//
// Core has no packets: a step reads what the others have ever sent. So a path does not record its
// messages, and messages.go derives them from the choices of each step.
package corerun
