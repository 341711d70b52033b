//go:build !linux

package clientcmd

import "io"

// pipeState knows nothing on this platform: a successful write counts as delivered.
func pipeState(io.Writer) (unread int, closed bool) { return 0, false }
