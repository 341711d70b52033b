// Package playcmd is the command "viewstamp play".
package playcmd
