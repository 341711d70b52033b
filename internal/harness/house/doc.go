// Package house is the repository lint. Its rules check that the specification, the
// model, the trace format, the code and the manual agree on their names, and that links resolve.
// Three more keep runs and checkouts reproducible: deterministic code does not depend on map order,
// no file names a path of one machine, and no file is very large. Style is left to golangci-lint
// and to review.
//
// A [Rule] examines a [Tree] and returns findings, each with a position and what was expected.
// [Rules] lists the rules and [Run] applies them. cmd/tidy prints the findings, and a test applies
// the rules to this repository, so go test enforces them too.
//
// The package reads Go with go/parser, and TLA+ and Markdown line by line. It changes and executes
// nothing, and skips files that git ignores. It imports no other package of this module, because a
// rule that shared a parser with the code that it checks would share its mistakes.
//
// # Invariants
//
//   - A missing file, table or definition is a finding: no rule passes for lack of input.
//   - Findings are sorted by path, line and rule.
//   - Each rule is tested on a tree that breaks it and on one that does not.
//
// # Limits
//
//   - The rule map-order resolves types inside this module only. A map that comes out
//     of the standard library or of another module is not seen, except those of
//     maps.Clone and maps.Collect.
//   - Files with build constraints are all read, whatever the platform.
//   - TLA+ is read by layout: a definition starts in the first column, and the comment
//     of a definition is the paragraph of comment lines above it.
package house
