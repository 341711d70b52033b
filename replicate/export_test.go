package replicate

// Reword is what a node makes of a message of the shared runtime.
func Reword(text string) string { return rewordText(text) }
