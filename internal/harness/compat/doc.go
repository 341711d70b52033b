// Package compat checks that this tree keeps the programs of the last release working, and opens
// the data of every release in releases.txt. It consists of tests, which `make compat` runs.
//
// docs/reference/compatibility.md states the promises.
//
// # Checks
//
// Each check has a negative control.
//
//   - Go API. apidiff compares each documented package with the last release from the git
//     history. Without that history the test is skipped, except in CI.
//   - Command line. Commands, flags, defaults and configuration keys are compared with a record of
//     the last release.
//   - Output. A list of command lines must give the recorded exit statuses, JSON fields and field
//     types.
//   - Admin port. A running node must serve the recorded routes, /status fields and metrics.
//   - Cluster. Three nodes serve the release's data directories with every message, offset, user
//     and token. From 0.3.0 on, the members of that cluster have changed.
//   - Library. Three nodes of the library, of which one has replaced another, open the release's
//     directories with every command. From 0.4.0 on, their state is on disk, and a backup restores.
//     A program of the last release is built unchanged, and reads the data of each release.
//     From 0.13.0 on, a second program opens named voters, a reader and a marked old copy.
//   - Client. A program of the last release's Go client is built unchanged, and works with the
//     stored cluster.
//   - Backup. The release's backup restores to a cluster with the same messages and offsets.
//   - Files. The release's trace, history and recorded states pass with all their records. Its
//     saved schedule shows the same violation. Its behaviour of a user's spec passes with all its
//     steps; that needs a JDK. Each of its saved searches gives its verdict. Its stored run of
//     `trace play` passes.
//   - Checkers. Users' kinds of logs, mappings, cfgs and histories keep the exit statuses in
//     testdata/checkers/statuses.txt.
//
// A test that finds a difference prints it as one line. To accept a break that the changelog
// explains, add that line with its reason to allowed.txt.
//
// # Add a release
//
//  1. Add the commit and version to releases.txt, and to the table in
//     docs/older-releases.md. Name the release in CHANGELOG.md. Move the upgrade steps of the
//     release before it to that page, and give that release a row under "Earlier releases".
//  2. Create testdata/COMMIT with data that the release wrote, laid out like the folder of the
//     previous release.
//  3. Record its surface: go test ./internal/harness/compat -binary PATH_TO_RELEASE -record COMMIT.
//  4. Set meshtest.LastRelease to the commit, and LastRelease in cmd/internal/cli to the
//     version.
package compat
