package cli

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"os"
)

// UntilDone returns a writer that fails once the context has ended.
func UntilDone(ctx context.Context, to io.Writer) io.Writer { return contextWriter{ctx, to} }

type contextWriter struct {
	ctx context.Context //nolint:containedctx // It is a call's, and does not outlive it.
	to  io.Writer
}

// Write writes, or says that the context has ended.
func (w contextWriter) Write(p []byte) (int, error) {
	if err := w.ctx.Err(); err != nil {
		return 0, err
	}
	return w.to.Write(p)
}

// WriteOutput writes to a file, or to stdout if its name is empty or a dash. A file is written
// at once and in whole, so that none is left half written, and none after an interruption.
func (e *Env) WriteOutput(ctx context.Context, file string, write func(w io.Writer) error) error {
	var text bytes.Buffer
	if err := write(UntilDone(ctx, &text)); err != nil {
		return err
	}
	if err := ctx.Err(); err != nil {
		return fmt.Errorf("nothing written: %w", err)
	}
	if file == "" || file == "-" {
		if _, err := e.Stdout.Write(text.Bytes()); err != nil {
			return fmt.Errorf("write to stdout: %w", err)
		}
		return nil
	}
	if err := os.WriteFile(file, text.Bytes(), 0o644); err != nil {
		return fmt.Errorf("write file: %w", err)
	}
	fmt.Fprintf(e.Stderr, "viewstamp: %d bytes written to %s\n", text.Len(), file)
	return nil
}
