// Package logcheck checks whether the appends and polls of one partition's log
// are linearizable.
//
// A general search is exponential in the number of concurrent operations. In a log, however, the
// offsets already give the order of the appends. If no two appends have the same value, [Sweep]
// therefore decides in O(n log n + records polled), soundly and completely (sweep.go has the
// argument). If values repeat, the caller has to search.
//
// The package reads no files, and does not depend on package linearizability.
//
// # The specification
//
// An append takes the next offset, from 0, and returns it. A poll returns the records from its
// offset on: Max of them, or fewer if the log ends. A poll that is marked Stale may read an older
// prefix of the log. Records are never removed. A pending append takes effect at any moment after
// its call, or never. A pending poll shows nothing. The code calls a pending operation open.
//
// Times are closed intervals: an operation that returns at 20 overlaps one called at 20.
//
// # Witnesses
//
// A witness is a subset of the operations, in which some appends may be shown as pending. A pending
// append constrains less, so a violation of the witness implies one of the history. A witness may
// also cover only a range of offsets (window.go).
package logcheck
