// Package testcmd is the command "viewstamp test", which runs package vsrtest against a program.
package testcmd
