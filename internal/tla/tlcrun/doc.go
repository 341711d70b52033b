// Package tlcrun keeps the variables in a run of TLC that has an ALIAS, and says whose fault an
// error of TLC is.
package tlcrun
