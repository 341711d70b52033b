// Package release builds the program of an earlier release from the git history, for the tests and
// the lab that run it beside this build.
package release
