// Package lin implements "viewstamp lin": linearizability checking of histories.
package lin
