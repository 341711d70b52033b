// Package memberrequests is the Go model of MemberRequests.tla: how a request of an operator
// changes the members at most once, although replies are lost. At equal bounds [Model] has the
// labelled state graph of the module. Package memberrequestsdrive compares it with production code.
package memberrequests
