// Package coresearch is the Go model of Core.tla, for searches, random walks and the comparison
// with TLC.
//
// The guards, effects and invariants are those of package core, which the validator of traces
// uses too. This package adds the bounds, and the choices that a search tries for each action
// (candidates.go). At equal bounds [Model] has the same labelled state graph as the module, so that
// comparison also covers the validator's rules.
package coresearch
