// Package rootcmd assembles the command tree of viewstamp, which [cli.Run] runs.
// Generators of reference pages, man pages and completions walk the tree that New returns.
package rootcmd
