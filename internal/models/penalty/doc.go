// Package penalty is the Go model of Penalty.tla: which nodes may lead groups, under faults that
// come and go. At equal bounds [Model] has the labelled state graph of the module. Package
// penaltydrive compares its steps with those of the production failure detector.
package penalty
