// Package tlccover reads the output of TLC's option -coverage, and finds the actions that a search
// has never taken.
package tlccover
