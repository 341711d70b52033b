package docs

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// notRun starts the paragraph that must follow a block of commands that no test here runs.
const notRun = "*Not run by the docs test: "

// block is a fenced code block of a page.
type block struct {
	line     int
	language string
	options  map[string]string // key=value words after the language
	lines    []string
	next     string // the first non-empty line after the block
}

// command is a "$ " line of a console block, with the output that the page shows for it.
type command struct {
	line   int
	text   string
	status int
	output []string
}

var (
	exitComment = regexp.MustCompile(`# exit status (\d+)`)
	toolCommand = regexp.MustCompile(`^(\$ |viewstamp [a-z]+ .*--|go (run|test|install) |make )`)
)

// blocksOf returns the fenced code blocks of a Markdown text.
func blocksOf(text string) []block {
	var blocks []block
	open, indent := false, ""
	for i, line := range strings.Split(text, "\n") {
		before, info, fence := strings.Cut(line, "```")
		fence = fence && strings.TrimSpace(before) == ""
		last := len(blocks) - 1
		switch {
		case open && fence:
			open = false
		case open:
			blocks[last].lines = append(blocks[last].lines, strings.TrimPrefix(line, indent))
		case last >= 0 && blocks[last].next == "":
			blocks[last].next = strings.TrimSpace(line)
			fallthrough
		default:
			if fence {
				open, indent = true, before
				blocks = append(blocks, newBlock(i+1, info))
			}
		}
	}
	return blocks
}

func newBlock(line int, info string) block {
	b := block{line: line, options: map[string]string{}}
	for _, word := range strings.Fields(info) {
		if key, value, is := strings.Cut(word, "="); is {
			b.options[key] = value
		} else {
			b.language = word
		}
	}
	return b
}

// markingError reports a block whose commands would silently escape the test.
func (b block) markingError() error {
	switch b.language {
	case "console":
		if len(b.lines) == 0 || !strings.HasPrefix(b.lines[0], "$ ") {
			return fmt.Errorf("line %d: a console block must start with \"$ \"", b.line)
		}
	case "sh", "bash", "shell":
		if !strings.HasPrefix(b.next, notRun) {
			return fmt.Errorf("line %d: use a console block, or follow this one with %q, "+
				"the reason and the check that runs it", b.line, notRun)
		}
	case "":
		return fmt.Errorf("line %d: the block names no language, such as console or text", b.line)
	case "text":
		if slices.ContainsFunc(b.lines, toolCommand.MatchString) {
			return fmt.Errorf("line %d: a text block holds a command; use a console block", b.line)
		}
	}
	return nil
}

// commands splits a console block. A command continues after a line that ends in a backslash.
func (b block) commands() []command {
	var commands []command
	for i, line := range b.lines {
		last := len(commands) - 1
		if text, is := strings.CutPrefix(line, "$ "); is {
			commands = append(commands, command{line: b.line + 1 + i, text: text})
		} else if strings.HasSuffix(commands[last].text, `\`) {
			commands[last].text += "\n" + line
		} else {
			commands[last].output = append(commands[last].output, line)
		}
	}
	for i := range commands {
		if match := exitComment.FindStringSubmatch(commands[i].text); match != nil {
			commands[i].status, _ = strconv.Atoi(match[1])
		}
	}
	return commands
}

// missing returns the first piece of the shown output that got lacks, or "" if it has them all
// in order. Line ends and "..." separate pieces, and any run of white space equals any other.
func (c command) missing(got string) string {
	got = strings.Join(strings.Fields(got), " ")
	shown := strings.ReplaceAll(strings.Join(c.output, "\n"), "...", "\n")
	for piece := range strings.Lines(shown) {
		piece = strings.Join(strings.Fields(piece), " ")
		_, rest, found := strings.Cut(got, piece)
		if !found {
			return piece
		}
		got = rest
	}
	return ""
}

func TestACommandThatWouldNotBeRunIsReported(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"```sh\nmake\n```\n\nNext.":                 "use a console block",
		"```\nmake\n```":                            "names no language",
		"```console\nmake\n```":                     "must start with",
		"1. Do:\n\n   ```text\n   make all\n   ```": "holds a command",
	} {
		assert.ErrorContains(t, blocksOf(text)[0].markingError(), want)
	}
	assert.NoError(t, blocksOf("```sh\nmake\n```\n\n" + notRun + "slow.*")[0].markingError())
}

func TestShownOutputMustAppearInOrder(t *testing.T) {
	t.Parallel()
	text := "```console\n$ a \\\n  b # exit status 3\none  two ... four.\nfive\n```"
	commands := blocksOf(text)[0].commands()
	require.Len(t, commands, 1)
	c := commands[0]
	assert.Equal(t, 3, c.status)
	assert.Empty(t, c.missing("zero\none two three four.\nfive\nsix"))
	assert.Equal(t, "five", c.missing("five\none two three four."))
	assert.Equal(t, "one two", c.missing("one three two four. five"))
}
