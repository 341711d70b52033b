// Package savedrun reads a counterexample that a user has saved. It knows no specification.
//
// The content of a file decides its form:
//
//   - text.go reads what TLC prints, with or without -tool, and states that were pasted from it.
//   - json.go reads the file of TLC's -dumpTrace json, and the Informal Trace Format.
//   - module.go reads the module Spec_TTrace_123.tla that a current TLC writes by itself.
//   - The Toolbox exports a trace as one sequence of records in TLA+.
//
// Package tlc reads the output of its own runs, which always has the markers of -tool. A saved file
// may have lost those, its blank lines and its indentation, so this reader goes by the text alone.
package savedrun
