// Package compat (internal use) checks that this tree keeps the promises of every release in
// releases.txt. It consists of tests; `make compat` runs them, in every run of CI.
//
// docs/reference/compatibility.md states the promises.
//
// # Checks
//
// Each check has a negative control.
//
//   - Go API. apidiff compares each documented package with the last release from the git history. Without
//     that history the test is skipped, except in CI.
//   - Command line. Commands, flags, defaults and configuration keys are compared with a record of
//     the release.
//   - Output. A list of command lines must give the recorded exit statuses, JSON fields and field
//     types.
//   - Admin port. A running node must serve the recorded routes, /status fields and metrics.
//   - Cluster. Three nodes serve the release's data directories with every message, offset, user
//     and token. From 0.3.0 on, the members of that cluster have changed.
//   - Library. Three nodes of the library, of which one has replaced another, open the release's
//     directories with every command. From 0.4.0 on, their state is on disk, and a backup restores.
//     From 0.5.0 on, a program of that release is built unchanged, and reads its own data.
//   - Client. From 0.6.0 on, a program of the release's Go client is built unchanged, and works
//     with the stored cluster.
//   - Backup. The release's backup restores to a cluster with the same messages and offsets.
//   - Files. The release's trace, history and recorded states pass with all their records. Its
//     saved schedule shows the same violation. Its behaviour of a user's spec passes with all its steps; that needs a JDK.
//   - Checkers. Users' kinds of logs, mappings, cfgs and histories keep the exit statuses in
//     testdata/checkers/statuses.txt.
//
// A test that finds a difference prints it as one line. To accept a new default or version
// constant, add that line with its reason to allowed.txt.
//
// # Add a release
//
//  1. Add the commit and version to releases.txt, and to the table in
//     docs/reference/compatibility.md. Name the release in CHANGELOG.md.
//  2. Create testdata/COMMIT with data that the release wrote, laid out like the folder of the
//     previous release.
//  3. Record its surface: go test ./internal/harness/compat -binary PATH_TO_RELEASE -record COMMIT.
//  4. Add the commit to TestRollingUpgradeAndDowngrade, and set meshtest.LastRelease to it. Set
//     lastRelease in cmd/internal/cli/rootcmd to the version.
package compat
