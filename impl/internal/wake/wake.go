// Package wake signals a goroutine that waits on a channel with room for one value.
package wake

// Up never blocks: if a signal is pending already, the goroutine will look anyway.
func Up(signal chan<- struct{}) {
	select {
	case signal <- struct{}{}:
	default:
	}
}
