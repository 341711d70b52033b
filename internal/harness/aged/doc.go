// Package aged gives tests the data directories of a cluster that has run for years.
//
// A test restores a backup, and passes each new directory to [Rewrite] before its node starts. The
// directory gets a member list with an unfinished change to [Epoch]. A group may skip epochs, so
// the nodes then move each group to a view just below 2^32 by the ordinary protocol.
//
// [AddSessions] and [ResumeSessions] give a node of the library high request numbers too.
package aged
