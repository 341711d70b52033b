// Package tlcrun carries a run of TLC inside a counterexample of the public package check, and adds
// no exported name to that type. It also keeps the variables in a run that has an ALIAS, and says
// whose fault an error of TLC is.
package tlcrun
