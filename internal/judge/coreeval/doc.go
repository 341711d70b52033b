// Package coreeval checks recorded steps on the text of spec/Core.tla.
//
// The validator judges the server by a Go model of Core, and the proof is about the TLA+ text. If
// the model allowed a step that the text forbids, a run would pass although no proof covers it. So
// this package is a second judge. The model supplies the states before and after each step, and the
// action of that name in the text must lead from the one to the other.
//
// [Judge.Check] also checks the initial state and the proof's Scope. It follows the proof's history
// variables, and reports the limits on faults that the run has exceeded.
//
// Accepted steps do not show that the model refuses what the text refuses. [Options].Spoils
// therefore offers altered steps to both judges, and requires the same answer.
//
// # What it replaces in the text
//
// The proof never unfolds Reports, and knows of First, VotersFrom and Primary only what
// EpochsAreRanges and PrimaryVotes state. The judge puts the run's own boots, epochs, voters and
// primaries in their place, and checks those two formulas. It numbers the views anew, because a
// server's first epoch has 2^24 of them.
//
// # What it cannot judge
//
// Below feature level 2, a primary-elect merges a blank vote by a rule that the text lacks. The
// judge counts such a step, and goes on from the model's state.
package coreeval
