// Package viewstamp serves the project itself. It is the root of the project: Viewstamped
// Replication as TLA+ specifications, Go models, a message broker and checkers. The program is in
// cmd/viewstamp, and the protocol core in impl/vsr. This package only embeds the sources that the
// playground and the trace page quote.
package viewstamp
