// Package tlccfg reads and edits the configuration files of TLC.
//
// It splits a file at its keywords and leaves the meaning to TLC, so it accepts every file that
// TLC accepts. An edit changes only the words concerned. Lines keep their numbers, so TLC's errors
// still point into the user's file.
package tlccfg
