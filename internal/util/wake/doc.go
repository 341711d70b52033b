// Package wake signals a goroutine that waits on a channel with room for one value.
package wake
