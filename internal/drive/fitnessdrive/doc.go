// Package fitnessdrive has only tests. They compare the Go model of Fitness.tla with
// the verdicts of the failure detector.
package fitnessdrive
