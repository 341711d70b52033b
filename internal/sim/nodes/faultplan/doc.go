// Package faultplan lists the kinds of fault of the node simulator, and draws their rates from a
// seed.
package faultplan
