// Package porcupinesuite checks the histories that the Porcupine module ships, and compares the
// verdicts with those that its tests expect.
package porcupinesuite
