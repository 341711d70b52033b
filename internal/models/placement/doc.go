// Package placement is the Go model of Placement.tla: when a primary hands its group over to the
// preferred node. At equal bounds [Model] has the labelled state graph of the module. Package
// placementdrive compares its steps with the production code's decisions.
package placement
