// Package lazy provides a timeout that costs little unless something waits for it.
//
// [context.WithTimeout] starts a timer and registers with its parent, and cancelling undoes both.
// That is a noticeable part of a small request, which mostly ends long before its timeout.
package lazy
