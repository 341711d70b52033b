// Package longtest keeps long tests and large samples out of a run with -short.
package longtest
