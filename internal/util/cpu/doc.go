// Package cpu measures the CPU time of this process.
package cpu
