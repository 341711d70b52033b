package cli

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"slices"

	"github.com/spf13/cobra"
	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/traces"
)

// Dash is the value of an output flag that stands for standard output.
const Dash = "-"

// Outputs checks the output flags of a command before it starts. No two may name the same file,
// and none may name an input. If one is [Dash], that output gets standard output to itself:
// from then on e.Stdout is the stream of errors, so the report goes there.
func (e *Env) Outputs(command *cobra.Command, inputs []string, flags ...string) error {
	value := func(flag string) string { return command.Flags().Lookup(flag).Value.String() }
	for i, flag := range flags {
		path := value(flag)
		if path == "" {
			continue
		}
		for _, other := range flags[:i] {
			if value(other) != "" && SameFile(path, value(other)) {
				return Usage(command, "--%s and --%s both write to %s, expected two files", other,
					flag, path)
			}
		}
		if path != Dash {
			if slices.ContainsFunc(inputs, func(in string) bool { return SameFile(path, in) }) {
				return Usage(command, "--%s %s would overwrite the input, expected another file",
					flag, path)
			}
			continue
		}
		if asJSON, _ := command.Flags().GetBool("json"); asJSON { // False without such a flag.
			return Usage(command, "--%s - and --json both write to standard output; "+
				"give --%s a file", flag, flag)
		}
		e.data, e.Stdout = e.Stdout, e.Stderr
	}
	return nil
}

// Data is where an output named [Dash] goes.
func (e *Env) Data() io.Writer { return cmp.Or(e.data, e.Stdout) }

// WriteFile writes content to a file, or to standard output for [Dash].
func (e *Env) WriteFile(path string, content []byte) error {
	if path == Dash {
		_, err := e.Data().Write(content)
		return err
	}
	return os.WriteFile(path, content, 0o644)
}

// CreateTrace starts a trace in a file, or on standard output for [Dash].
func (e *Env) CreateTrace(path string, header traces.Header) (*traces.Writer, error) {
	if path == Dash {
		return traces.NewWriter(e.Data(), header)
	}
	return traces.Create(path, header)
}

// WriteTrace writes a whole trace as CreateTrace does.
func (e *Env) WriteTrace(path string, trace *traces.Trace) error {
	writer, err := e.CreateTrace(path, trace.Header)
	if err != nil {
		return err
	}
	for _, event := range trace.Events {
		if err := writer.Write(event); err != nil {
			return multierr.Combine(err, writer.Abort())
		}
	}
	return writer.Close()
}

// UntilDone returns a writer that fails once the context has ended.
func UntilDone(ctx context.Context, to io.Writer) io.Writer { return contextWriter{ctx, to} }

type contextWriter struct {
	ctx context.Context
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
	file = cmp.Or(file, Dash)
	if err := e.WriteFile(file, text.Bytes()); err != nil {
		return fmt.Errorf("write output: %w", err)
	}
	if file != Dash {
		fmt.Fprintf(e.Stderr, "viewstamp: %d bytes written to %s\n", text.Len(), file)
	}
	return nil
}
