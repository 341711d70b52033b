// Package compat checks that this tree keeps the promises of every release in releases.txt.
// It consists of tests; `make compat` runs them, and so does `make test`.
//
//   - api_test.go compares the exported Go API, and the JSON and TOML field names, with the
//     source of the release, which it takes from the git history.
//   - surface_test.go runs the built program and compares its commands, flags, configuration
//     keys, exit statuses, JSON output, admin routes and metrics with those recorded from the
//     release.
//   - stored_test.go opens a cluster, a trace, a history and saved searches that the release
//     wrote.
//
// Each check has a negative control. allowed.txt lists the accepted differences, with reasons.
// docs/reference/compatibility.md describes how to add a release.
package compat
