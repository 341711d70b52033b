// Package membercmd has the command "viewstamp member", which lists and changes the nodes of a
// running cluster.
package membercmd
