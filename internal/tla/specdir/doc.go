// Package specdir reads the folder of a user's specification, as --spec and --library name it.
package specdir
