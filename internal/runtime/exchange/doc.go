// Package exchange is the contract between a client's connection (package transport) and the
// session that serves it (package broker).
//
// A send spends most of its time waiting for a quorum. A goroutine that waited for each one would
// cost a wake-up and a timer for every request. So a session only begins a request, and returns.
// The event loop that later has the outcome passes the reply to the request's [Responder].
package exchange
