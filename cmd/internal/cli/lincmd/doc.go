// Package lincmd implements "viewstamp lin": linearizability checking of histories.
package lincmd
