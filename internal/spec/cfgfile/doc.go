// Package cfgfile splits a configuration file of TLC into sections, words and assignments.
//
// It gives the words no meaning and refuses nothing, so it reads every file that TLC reads.
package cfgfile
