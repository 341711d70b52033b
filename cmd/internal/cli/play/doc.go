// Package play is the command "viewstamp play".
package play
