// Package fitness is the Go model of Fitness.tla: which nodes may lead groups, under faults that
// never heal. At equal bounds [Model] has the labelled state graph of the module. Package
// fitnessdrive compares its verdicts with those of the production failure detector.
package fitness
