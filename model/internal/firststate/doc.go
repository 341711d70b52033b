// Package firststate is the Go model of FirstState.tla: how founders whose machines are on disk
// agree on the state before the first command.
package firststate
