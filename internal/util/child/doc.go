// Package child talks to another program, which answers each line of its standard input with one
// line of standard output. It bounds the wait for an answer, keeps the end of the program's
// standard error, and ends the program together with its own children. [Run] does the
// last of these for a program that takes no input.
package child
