package sim

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/cmd/viewstamp/verify"
	"github.com/viewstamp/viewstamp/impl/sim/nodes"
)

func (t *tool) simScenario() *cobra.Command {
	command := &cobra.Command{
		Use:   "scenario [--update] FILE|FOLDER...",
		Short: "scenarios: written by hand with expected output, or by shrink",
		Long: cli.Long(
			`Run scenarios and compare their output with what they expect. The checks in a scenario
must hold; those of a twin (twin_*.txt), which breaks a rule on purpose, must not. One of whole
processes, as "sim shrink" writes it, lists faults and expects no output.

The scenarios of this repository are in the program: "regress/4294" needs no file.`,
			"viewstamp sim scenario regress/4294",
			"viewstamp sim scenario traces/testdata/view_change",
			"viewstamp sim scenario --update mine.txt      write the output into the file"),
		Args: cli.Some("FILE or FOLDER"),
	}
	update := command.Flags().Bool("update", false, "rewrite the expected output in the files")
	trace := command.Flags().String("trace", "",
		"write what the replicas did to this file, of one scenario of whole processes")
	asJSON := cli.JSONFlag(command.Flags())
	command.RunE = func(command *cobra.Command, args []string) error {
		scenarios, err := findScenarios(args, *update)
		if err != nil {
			return err
		}
		if *trace != "" {
			if len(scenarios) != 1 || !nodes.IsScenario(scenarios[0].text) {
				return cli.Usage(command, "--trace: expected one scenario, of whole processes")
			}
			if err := traceScenario(scenarios[0], *trace); err != nil {
				return err
			}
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
				fmt.Fprintf(t.Stderr, "viewstamp: %s rewritten; read the difference\n", s.name)
				if c, _, err = verify.RunScenario(s.name, result.Output); err != nil {
					return err
				}
			}
			c.Seconds = time.Since(begin).Seconds()
			report.Add(c)
		}
		report.Total()
		return report.End()
	}
	return command
}

// traceScenario writes the trace of a scenario of whole processes.
func traceScenario(s namedText, file string) error {
	options, err := nodes.ParseScenario(s.name, s.text)
	if err == nil {
		_, err = traceNodes(options, file)
	}
	return err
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
			text, err := os.ReadFile(file)
			if err != nil {
				return nil, fmt.Errorf("read scenario: %w", err)
			}
			found = append(found, namedText{file, string(text)})
		}
	}
	return found, nil
}
