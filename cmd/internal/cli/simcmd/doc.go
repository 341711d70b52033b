// Package simcmd implements "viewstamp sim": the deterministic simulators and scenarios.
package simcmd
