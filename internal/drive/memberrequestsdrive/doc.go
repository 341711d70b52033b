// Package memberrequestsdrive has only tests. They compare the Go model of MemberRequests.tla with
// the answers of the production code.
package memberrequestsdrive
