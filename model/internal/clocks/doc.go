// Package clocks is the Go model of Clocks.tla: timestamps and expiry while one wall clock is
// wrong. At equal bounds [Model] has the labelled state graph of the module.
package clocks
