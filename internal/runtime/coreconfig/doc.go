// Package coreconfig sets the options of the protocol core with which the server runs.
//
// An exhaustive search of the core is of little use if it has other options than the server. The
// host and the search therefore take them from this one place.
package coreconfig
