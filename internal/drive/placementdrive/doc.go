// Package placementdrive has only tests. They compare the Go model of Placement.tla with
// the decisions of the production code.
package placementdrive
