package docs

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// targets names the make target that runs the blocks marked in=PLACE, by place.
var targets = map[string]string{
	"long": "test-docs", "clone": "test-install", "slurm": "test-slurm",
	"kubernetes": "test-kubernetes", "systemd": "test-systemd",
}

// labPlace marks the commands that the lab's scenarios "kubernetes" and "tls-move" run.
const labPlace = "lab"

// labPages are the only pages in which the lab looks for those commands.
var labPages = []string{"docs/broker/kubernetes.md", "docs/broker/security.md"}

// dataLanguages are the languages of blocks that hold no commands.
var dataLanguages = []string{
	"text", "json", "toml", "yaml", "clojure", "go", "python", "tla", "mermaid",
}

const programs = `(viewstamp|make|go|git|java|mvn|python3|curl|kubectl|systemctl|sbatch)`

var (
	toolCommand = regexp.MustCompile(`^\s*(\$ |` + programs + ` [a-z-])`)
	otherCode   = regexp.MustCompile("(?m)^[ >]*(~~~|```|<pre|<code|\\$ )|^( {4,}|\t)" + programs)
	fencedCode  = regexp.MustCompile("(?ms)^ *```.*?^ *```")
	inlineCode  = regexp.MustCompile("`([^`]+)`")
	ciStep      = regexp.MustCompile(`(?m)^\s*step \S+ \d+ (?:env (?:\S+=\S+ )+)?(make [a-z-]+)$`)
)

// ciCommands returns the commands that are whole steps of CI, such as "make test".
func ciCommands(t *testing.T) []string {
	t.Helper()
	var commands []string
	for _, match := range ciStep.FindAllStringSubmatch(read(t, "../.ci/run"), -1) {
		commands = append(commands, match[1])
	}
	return commands
}

// isCommand tells a line of a shell from one of a program, such as Go's go statement.
func isCommand(line string) bool {
	return toolCommand.MatchString(line) && !strings.Contains(line, "go func(")
}

// markingError reports a block whose commands would silently escape the tests.
func (b block) markingError() error {
	for key, value := range b.options {
		if !slices.Contains([]string{"in", "needs", "file", "from", "scenario"}, key) ||
			key == "in" && targets[value] == "" && value != labPlace {
			return fmt.Errorf("line %d: no test knows the option %s=%s", b.line, key, value)
		}
	}
	switch {
	case b.language == "console":
		if len(b.lines) == 0 || !strings.HasPrefix(b.lines[0], "$ ") || b.options["file"] != "" {
			return fmt.Errorf("line %d: a console block must start with \"$ \", and is no file", b.line)
		}
	case !slices.Contains(dataLanguages, b.language):
		return fmt.Errorf("line %d: no test runs a block of language %q; use console for commands, "+
			"or one of %v", b.line, b.language, dataLanguages)
	case slices.ContainsFunc(b.lines, isCommand):
		return fmt.Errorf("line %d: the block holds a command; use a console block", b.line)
	}
	return nil
}

// escapeError reports a command of a page that no test runs. A command within a sentence counts
// as run if one of the commands in run has all its words, apart from PLACEHOLDERS.
func escapeError(text string, run []string) error {
	for _, b := range blocksOf(text) {
		if err := b.markingError(); err != nil {
			return err
		}
	}
	prose := fencedCode.ReplaceAllString(text, "")
	if found := otherCode.FindString(prose); found != "" {
		return fmt.Errorf("%q starts code outside a fence; use a console block", found)
	}
	for _, span := range inlineCode.FindAllStringSubmatch(prose, -1) {
		covers := func(command string) bool {
			return !slices.ContainsFunc(strings.Fields(span[1]), func(word string) bool {
				return word == strings.ToLower(word) && !slices.Contains(strings.Fields(command), word)
			})
		}
		if toolCommand.MatchString(span[1]) && !slices.ContainsFunc(run, covers) {
			return fmt.Errorf("no console block and no step of CI runs %s", span[0])
		}
	}
	return nil
}

func TestEveryCommandOfTheGuidesIsRun(t *testing.T) {
	t.Parallel()
	all, run := pages(t), ciCommands(t)
	for path, text := range all {
		for _, b := range blocksOf(text) {
			if b.language == "console" {
				require.NoError(t, b.markingError(), path)
				for _, c := range b.commands() {
					run = append(run, c.text)
				}
			}
		}
	}
	for path, text := range all {
		if !slices.Contains(labPages, path) {
			assert.Empty(t, blocksIn(labPlace, text), "the lab does not read %s", path)
		}
		if isGuide(path) {
			assert.NoError(t, escapeError(text, run), path)
		}
	}
}

func TestEachPlaceHasBlocksAndAMakeTarget(t *testing.T) {
	t.Parallel()
	all, makefile := pages(t), read(t, "../Makefile")
	for place, target := range targets {
		recipe := regexp.MustCompile(`(?m)^` + target + `:.*\n(\t.*\n)+`).FindString(makefile)
		assert.Contains(t, recipe, "VIEWSTAMP_DOCS="+place+" ", target)
		assert.Regexp(t, `DOCSTEST|TestPlace`, recipe, target)
		blocks := 0
		for _, text := range all {
			blocks += len(blocksIn(place, text))
		}
		assert.Positive(t, blocks, "make %s runs nothing", target)
	}
}

func TestACommandThatWouldNotBeRunIsReported(t *testing.T) {
	t.Parallel()
	run := []string{"viewstamp check --cfg ci-110 --graphs"}
	for text, want := range map[string]string{
		"```sh\nls\n```":                            `language "sh"`,
		"```zsh file=x\nls\n```":                    `language "zsh"`,
		"```\nls\n```":                              `language ""`,
		"```console\nls\n```":                       "must start with",
		"```console file=x\n$ ls\n```":              "is no file",
		"```console in=moon\n$ ls\n```":             "option in=moon",
		"```console skip=yes\n$ ls\n```":            "option skip=yes",
		"1. Do:\n\n   ```text\n   make all\n   ```": "holds a command",
		"~~~\nls\n~~~":                              "outside a fence",
		"> ```console\n> $ ls\n> ```":               "outside a fence",
		"Do:\n\n    make all":                       "outside a fence",
		"Run `viewstamp check\n--mutants`.":         "no console block",
		"Run `make all`.":                           "no console block",
	} {
		assert.ErrorContains(t, escapeError(text, run), want, text)
	}
	assert.NoError(t, escapeError("Run `viewstamp check --cfg NAME`.", run))
}

// references are the pages that may name a command without running it.
var references = strings.Fields(`
	glossary older-releases performance
	specs/check specs/counterexamples specs/proof-modules
	conformance/logs conformance/node-protocol conformance/replay conformance/scenarios
	histories/formats
	vsr/commit-walk vsr/handlers vsr/handlers-optional vsr/membership vsr/paper vsr/protocol
	vsr/recovery vsr/sessions-and-reads vsr/sources vsr/verification vsr/view-change
	library/limits
	broker/guarantees broker/iggy broker/limits
	reference/cli reference/compatibility reference/config reference/json
	internals/benchmarks internals/boot internals/checks internals/decisions
	internals/failure-detector internals/fault-model internals/formats internals/proofs
	internals/rules internals/storage internals/terms`)

func isGuide(path string) bool {
	return !slices.Contains(references, strings.TrimSuffix(strings.TrimPrefix(path, "docs/"), ".md"))
}
