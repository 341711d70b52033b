// Package verdict schedules checks, and counts what they did and did not cover.
//
// # Packages
//
//   - runner: schedules checks, and collects their verdicts.
//   - account: which parts of a user's question were not checked.
//   - coverage: which situations the simulators have reached.
//   - candidates: the search over the states that a trace allows.
package verdict
