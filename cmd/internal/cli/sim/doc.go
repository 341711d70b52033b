// Package sim implements "viewstamp sim": the deterministic simulators and scenarios.
package sim
