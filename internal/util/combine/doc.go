// Package combine lets concurrent calls share one request.
//
// A request costs the same system calls, wake-ups and table entries however small it is. Only fewer
// requests remove that work. A [Queue] divides waiting calls into groups that fit into one request.
// A [Line] decides when each group leaves, and tells each caller what became of its call. A
// [Flight] records whether a request has really left.
//
// The package does no I/O and sets no timer. It gets its clock, goroutines and blocking waits from
// an [Environment], so that a simulator runs the same code as a real process.
package combine
