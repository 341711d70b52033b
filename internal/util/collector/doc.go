// Package collector tunes Go's garbage collector for a process that is one node of the broker.
//
// The settings belong to the whole process, so only the command that serves a node calls [Pace]. A
// program that embeds a node, and a simulator, keep their own settings.
package collector
