//go:build !linux

package client

import (
	"context"
	"io"
)

// awaitReader does not wait on this platform: a successful write counts as delivered.
func awaitReader(context.Context, io.Writer) error { return nil }
