// Package histories is the Go model of Histories.tla: how commits and deletion marks stay right
// when a power loss or a restore gives offsets to new messages. At equal bounds [Model] has the
// labelled state graph of the module.
package histories
