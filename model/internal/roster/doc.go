// Package roster is the Go model of Roster.tla: which data directory may speak for a replica. At
// equal bounds [Model] has the labelled state graph of the module.
package roster
