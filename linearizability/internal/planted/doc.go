// Package planted tests the reports of package linearizability from outside, and has only tests.
//
// They run requests on a plain model of each kind, plant one fault, and recheck each claim of the
// report with further checks of the history. Histories without a fault must never be a violation.
// The flags -seed, -histories and -sizes choose other histories.
package planted
