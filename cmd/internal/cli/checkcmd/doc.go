// Package checkcmd implements "viewstamp check": model checking of the specs and mutation testing.
package checkcmd
