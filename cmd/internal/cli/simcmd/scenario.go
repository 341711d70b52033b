package simcmd

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/internal/sim/nodes"
	"github.com/viewstamp/viewstamp/internal/util/input"
	"github.com/viewstamp/viewstamp/internal/verify"
)

func (t *tool) simScenario() *cobra.Command {
	command := &cobra.Command{
		Use:   "scenario [--update] FILE|FOLDER...",
		Short: "run scripted scenarios and compare their output",
		Long: cli.Long(
			`Run scenarios: scripts of commands, each followed by its expected output. The output must
match and the safety checks must hold. A negative control (twin_*.txt) enables a mutant, so
its checks must fail. A scenario from 'sim shrink' lists faults and has no expected output.

A folder stands for its *.txt files, and - for standard input. The project's own scenarios
are embedded in the program, so a name such as regress/4294 needs no file.

For a single scenario, the command also prints the run: each block of commands with its output.`,
			"viewstamp sim scenario regress/4294",
			"viewstamp sim scenario view_change",
			"viewstamp sim scenario --update mine.txt"),
		Args: cli.Some("FILE or FOLDER"),
	}
	update := command.Flags().Bool("update", false,
		"replace the expected output in the files by the actual output")
	trace := command.Flags().String("trace", "",
		"write the trace of one scenario from 'sim shrink' to this file; - is standard output")
	asJSON := cli.JSONFlag(command.Flags())
	command.RunE = func(command *cobra.Command, args []string) error {
		scenarios, err := findScenarios(args, *update)
		if err != nil {
			return err
		}
		if err := t.Outputs(command, args, "trace"); err != nil {
			return err
		}
		written, err := t.traceScenario(command, scenarios, *trace)
		if err != nil {
			return err
		}
		report := t.NewReport("sim scenario", *asJSON)
		for _, s := range scenarios {
			begin := time.Now()
			c, result, err := verify.RunScenario(s.name, s.text)
			if err != nil {
				return err
			}
			if *update && !result.Passed() {
				if err := os.WriteFile(s.name, []byte(result.Output), 0o644); err != nil {
					return fmt.Errorf("rewrite scenario: %w", err)
				}
				fmt.Fprintf(t.Stderr, "viewstamp: %s rewritten; review the changes\n", s.name)
				if c, _, err = verify.RunScenario(s.name, result.Output); err != nil {
					return err
				}
			}
			if result.Unsealed {
				fmt.Fprintf(t.Stderr, "viewstamp: %s has its expected output only at feature level 4, "+
					"which has no seals; begin it with 'cluster server level=4'\n", cli.Escape(s.name))
			}
			c.Seconds = time.Since(begin).Seconds()
			if len(scenarios) == 1 && !*asJSON {
				t.printRun(result.Output)
			}
			written.explain(&c)
			report.Add(c)
		}
		report.Total()
		return report.End()
	}
	return command
}

// printRun prints the commands and the output of a scenario, whose text may be a stranger's.
func (t *tool) printRun(run string) {
	for line := range strings.Lines(run) {
		fmt.Fprintln(t.Stdout, cli.Escape(strings.TrimSuffix(line, "\n")))
	}
}

// traceScenario writes the trace of a scenario of whole processes, unless file is empty.
func (t *tool) traceScenario(
	command *cobra.Command, scenarios []namedText, file string,
) (written traced, err error) {
	if file == "" {
		return written, nil
	}
	if len(scenarios) != 1 || !nodes.IsScenario(scenarios[0].text) {
		return written, cli.Usage(command,
			"--trace needs exactly one scenario, in the format of 'sim shrink'")
	}
	options, err := nodes.ParseScenario(scenarios[0].name, scenarios[0].text)
	if err == nil {
		_, written, err = t.traceNodes(options, file)
	}
	return written, err
}

// namedText is a scenario.
type namedText struct{ name, text string }

// findScenarios reads the scenarios that the arguments name: files, folders, or, where
// there is neither, scenarios that the program carries. Those cannot be rewritten.
func findScenarios(arguments []string, update bool) ([]namedText, error) {
	var found []namedText
	for _, argument := range arguments {
		embedded := verify.EmbeddedScenarios(strings.TrimSuffix(filepath.ToSlash(argument), "/"))
		_, err := os.Stat(argument)
		if errors.Is(err, fs.ErrNotExist) && len(embedded) > 0 && !update {
			for _, name := range embedded {
				text, err := verify.EmbeddedScenario(name)
				if err != nil {
					return nil, fmt.Errorf("read scenario: %w", err)
				}
				found = append(found, namedText{name, text})
			}
			continue
		}
		files, err := cli.Expand([]string{argument}, "scenarios", []string{".txt"})
		if err != nil {
			return nil, err
		}
		for _, file := range files {
			text, err := input.ReadFile(file)
			if err != nil {
				return nil, fmt.Errorf("read scenario: %w", err)
			}
			if update && !rewritable(file) {
				return nil, fmt.Errorf("--update cannot rewrite %s, which is a pipe or compressed; "+
					"save it as a plain file first", file)
			}
			found = append(found, namedText{file, text})
		}
	}
	return found, nil
}

func rewritable(file string) bool {
	info, err := os.Stat(file)
	return file != input.Stdin && err == nil && info.Mode().IsRegular() &&
		!slices.Contains([]string{".gz", ".zst"}, filepath.Ext(file))
}
