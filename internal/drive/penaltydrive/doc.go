// Package penaltydrive has only tests. They compare the Go model of Penalty.tla with
// the steps of the failure detector.
package penaltydrive
