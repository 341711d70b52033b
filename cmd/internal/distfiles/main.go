// Command distfiles writes the shell completions, man pages and licences of a release archive.
//
//	go run ./cmd/internal/distfiles FOLDER
//
// It fills FOLDER/completions, FOLDER/man1 and FOLDER/licenses. Exit status: 0 done; 1 not written;
// 2 wrong usage.
package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/cobra/doc"
	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/cmd/internal/cli/rootcmd"
)

func main() {
	if len(os.Args) != 2 {
		fmt.Fprintln(os.Stderr, "usage: distfiles FOLDER")
		os.Exit(2)
	}
	if err := write(os.Args[1]); err != nil {
		fmt.Fprintln(os.Stderr, "distfiles:", err)
		os.Exit(1)
	}
}

func write(folder string) error {
	completions, man := filepath.Join(folder, "completions"), filepath.Join(folder, "man1")
	if err := multierr.Combine(os.MkdirAll(completions, 0o755), os.MkdirAll(man, 0o755)); err != nil {
		return err
	}
	tree := rootcmd.New(&cli.Env{})
	tree.DisableAutoGenTag = true
	preformat(tree)
	return multierr.Combine(
		tree.GenBashCompletionFileV2(filepath.Join(completions, "viewstamp.bash"), true),
		tree.GenZshCompletionFile(filepath.Join(completions, "_viewstamp")),
		tree.GenFishCompletionFile(filepath.Join(completions, "viewstamp.fish"), true),
		tree.GenPowerShellCompletionFileWithDesc(filepath.Join(completions, "viewstamp.ps1")),
		doc.GenManTree(tree, &doc.GenManHeader{Source: "viewstamp"}, man),
		writeLicences(filepath.Join(folder, "licenses")),
	)
}

// preformat keeps the layout of the help texts, which cobra would read as Markdown.
func preformat(command *cobra.Command) {
	if command.Long != "" {
		command.Long = "```\n" + strings.TrimSpace(command.Long) + "\n```"
	}
	for _, below := range command.Commands() {
		preformat(below)
	}
}
