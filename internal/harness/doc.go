// Package harness serves this repository's tests.
//
// # Packages
//
//   - spawn: starts, signals and ends real processes.
//   - meshtest: certificates and proxies for real nodes.
//   - aged: the directories of an old cluster.
//   - release: builds an earlier release.
//   - compat: compares names and commands with the last release, and opens the data of each
//     release.
//   - house: the repository's own lint rules.
package harness
