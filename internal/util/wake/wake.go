package wake

// Up never blocks: if a signal is pending already, the goroutine will look anyway.
func Up(signal chan<- struct{}) {
	select {
	case signal <- struct{}{}:
	default:
	}
}
