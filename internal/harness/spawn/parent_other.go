//go:build !linux

package spawn

import "os/exec"

// endWithParent does nothing, because this system does not end children with their parent.
func endWithParent(*exec.Cmd) {}
