// Package servercmd implements the commands that run a server or work on its data directory.
package servercmd
