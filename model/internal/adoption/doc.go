// Package adoption is the Go model of Adoption.tla: when a primary may send a log for a backup to
// adopt, under the policy replicated. At equal bounds [Model] has the labelled state graph of the
// module.
package adoption
