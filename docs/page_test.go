package docs

import (
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// block is a fenced code block of a page.
type block struct {
	line     int
	language string
	options  map[string]string // key=value words after the language
	lines    []string
}

// command is a "$ " line of a console block, with the output that the page shows for it.
type command struct {
	line   int
	text   string
	status int
	output []string
}

var exitComment = regexp.MustCompile(`# exit status (\d+)`)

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
		case fence:
			open, indent = true, before
			blocks = append(blocks, newBlock(i+1, info))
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

// blocksIn returns the blocks that a reader follows in a place, or those of no place for "".
// For a place, these are its own blocks and the unmarked ones before the last of them.
func blocksIn(place, text string) []block {
	var blocks []block
	needed := 0
	for _, b := range blocksOf(text) {
		in := b.options["in"]
		if (b.language == "console" || b.options["file"] != "") && (in == "" || in == place) {
			if blocks = append(blocks, b); in == place {
				needed = len(blocks)
			}
		}
	}
	return blocks[:needed]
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

func TestAPlaceRunsItsBlocksAfterTheUnmarkedOnes(t *testing.T) {
	t.Parallel()
	var text strings.Builder
	for _, in := range []string{"", "in=slurm", "in=long", "", "in=long", ""} {
		text.WriteString("```console " + in + "\n$ ls\n```\n")
	}
	for place, want := range map[string][]int{"": {1, 10, 16}, "long": {1, 7, 10, 13}, "clone": nil} {
		var lines []int
		for _, b := range blocksIn(place, text.String()) {
			lines = append(lines, b.line)
		}
		assert.Equal(t, want, lines, place)
	}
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
