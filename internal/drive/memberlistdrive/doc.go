// Package memberlistdrive has only tests. They compare the Go model of MemberList.tla with
// the decisions of the production code.
package memberlistdrive
