// Package root assembles the command tree of viewstamp and runs a command line.
// Generators of reference pages, man pages and completions walk the tree that New returns.
package root
