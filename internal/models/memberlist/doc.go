// Package memberlist is the Go model of MemberList.tla: which member list a node holds, and which
// directory has a member's place. At equal bounds [Model] has the labelled state graph of the
// module. Package memberlistdrive compares each step with the decision of the production code.
package memberlist
