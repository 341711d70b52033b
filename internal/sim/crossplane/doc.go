// Package crossplane is a workload that issues metadata operations and partition requests on one
// topic back to back, and records them for the checker of package planes.
//
// An [Actor] chooses requests and interprets their outcomes. It has no connection and no clock, so
// the simulator and the tests on real processes run the same workload. Its caller creates the
// stream [Stream] and the user [Guest], and logs the actor in.
package crossplane
