package tracecmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"
	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/internal/judge/tracemerge"
	"github.com/viewstamp/viewstamp/internal/runtime/tracefile"
	"github.com/viewstamp/viewstamp/traces"
)

func (t *tool) traceMerge() *cobra.Command {
	command := &cobra.Command{
		Use:   "merge --out FILE FILE...",
		Short: "merge the traces of a cluster's servers into one",
		Long: cli.LongWithStatus(
			`Merge the traces that the nodes of a cluster have recorded, with 'viewstamp serve --trace' or
the library. The trace of a single node is not enough for validation against the specification.

The merge puts each event after those whose messages it uses, so the nodes need no shared clock.
If the specification allows no such order, the merge says what each node would do next, and
'viewstamp trace conform' rejects the result. If a replica has had several data directories with
a file each, name its files in that order.

Traces of release 0.3.0 and earlier are ordered by time, and do need a shared clock.`,
			`Exit status: 0 done; 1 the traces are incomplete or do not belong together, or the output
cannot be written; 2 wrong usage or bad input; 3 interrupted.`,
			"viewstamp trace merge --out run.jsonl node0.jsonl node1.jsonl node2.jsonl",
			"viewstamp trace conform run.jsonl"),
		Args: cli.Some("FILE"),
	}
	out := command.Flags().String("out", "",
		"write the merged trace to this file; - is standard output")
	command.RunE = func(command *cobra.Command, args []string) (err error) {
		if *out == "" {
			return cli.Usage(command, "missing --out, expected a file or -")
		}
		if err := t.Outputs(command, args, "out"); err != nil {
			return err
		}
		if tracefile.IsRecording(*out) {
			return cli.Usage(command, "--out %s is the recording of a node, which the merge would "+
				"destroy; name another file", *out)
		}
		files, err := tracemerge.Open(args)
		if err != nil {
			return err
		}
		defer func() { err = cmp.Or(err, tracemerge.Close(files)) }()
		header, err := tracemerge.Header(files)
		if err != nil {
			return t.Fail(err)
		}
		if header.Version < traces.VersionChoices {
			return t.mergeByTime(command.Context(), files, *out)
		}
		return t.mergeByMessages(command.Context(), header, files, *out)
	}
	return command
}

func (t *tool) mergeByMessages(
	ctx context.Context, header traces.Header, files []tracemerge.File, out string,
) error {
	writer, err := t.CreateTrace(out, header)
	if err != nil {
		return t.Fail(err)
	}
	var writeErr error
	result, err := tracemerge.Merge(ctx, header, files, func(e traces.Event) error {
		writeErr = writer.Write(e)
		return writeErr
	})
	if err != nil && writeErr == nil {
		return cmp.Or(err, writer.Abort())
	}
	if err == nil && result.IsUndecided {
		incomplete := fmt.Errorf("the traces are incomplete: %s; name the whole file of each node. "+
			"Without the missing events, %s", strings.Join(result.Gaps, "; "), result.Rejection())
		return t.Fail(multierr.Combine(incomplete, writer.Abort()))
	}
	if err := writer.Close(); err != nil {
		return t.Fail(err)
	}
	for _, gap := range result.Gaps {
		fmt.Fprintf(t.Stderr, "viewstamp: warning: %s, so the merge may lack a part of the run\n", gap)
	}
	if result.Obstacles != nil {
		fmt.Fprintf(t.Stderr, "viewstamp: warning: %s\nCheck that the files are those of all nodes "+
			"of one run, and that 'viewstamp trace fault' has recorded each disk fault.\n",
			result.Rejection())
	}
	fmt.Fprintf(t.Stdout, "merged %d events of %d traces\n", result.Events, len(files))
	return nil
}

func (t *tool) mergeByTime(ctx context.Context, files []tracemerge.File, out string) error {
	var recorded []*traces.Trace
	for _, f := range files {
		trace, err := readEvents(ctx, f)
		if err != nil {
			return err
		}
		recorded = append(recorded, trace)
	}
	merged, err := traces.Merge(recorded...)
	if err != nil {
		return t.Fail(err)
	}
	if err := t.WriteTrace(out, merged); err != nil {
		return t.Fail(err)
	}
	fmt.Fprintf(t.Stdout, "merged %d events of %d traces\n", len(merged.Events), len(recorded))
	return nil
}

func readEvents(ctx context.Context, f tracemerge.File) (*traces.Trace, error) {
	trace := &traces.Trace{Header: f.Reader.Header(), Path: f.Path}
	for ctx.Err() == nil {
		e, err := f.Reader.Next()
		if errors.Is(err, io.EOF) {
			return trace, nil
		} else if err != nil {
			return nil, err
		}
		trace.Events = append(trace.Events, e)
	}
	return nil, context.Cause(ctx)
}
