package docs

import (
	"fmt"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/util/lists"
	coremodel "github.com/viewstamp/viewstamp/model/core"
)

// handlers returns both pages of handlers as one text.
func handlers(t *testing.T) string {
	t.Helper()
	return read(t, "vsr/handlers.md") + read(t, "vsr/handlers-optional.md")
}

var (
	// entryMap is the last line of an entry.
	entryMap = regexp.MustCompile(`(?m)^Spec: (.*)\. Code: (.*)\.$`)
	// timerRow is a row of a table of timers. Its last two cells are the action and the function.
	timerRow   = regexp.MustCompile("(?m)^\\| `(\\w+)` \\|(?:[^|\n]*\\|){3}([^|]*)\\|([^|]*)\\|$")
	linkTarget = regexp.MustCompile(`\]\(([^)]+)\)`)
)

// messageName turns a name such as prepare_ok into PrepareOK.
func messageName(command string) string {
	words := strings.Split(strings.ReplaceAll(command, "_ok", "_OK"), "_")
	for i, word := range words {
		words[i] = strings.ToUpper(word[:1]) + word[1:]
	}
	return strings.Join(words, "")
}

// quotedNames returns the words of a text that stand in backquotes.
func quotedNames(text string) []string {
	return lists.Map(inlineCode.FindAllStringSubmatch(text, -1), func(m []string) string {
		return m[1]
	})
}

func TestEachMessageHasAnEntryOnThePageOfHandlers(t *testing.T) {
	t.Parallel()
	page := handlers(t)
	for _, command := range wire.Commands() {
		name := messageName(command.String())
		row := fmt.Sprintf("| [%s](#%s) | %d |", name, strings.ToLower(name), command)
		// assert.Contains would print the whole page.
		listed := strings.Contains(strings.ReplaceAll(page, "](handlers-optional.md#", "](#"), row)
		assert.True(t, listed, "the table of messages lacks %s", row)

		_, entry, _ := strings.Cut(page, "# "+name+"\n\n")
		entry, _, _ = strings.Cut(entry, "\n#")
		assert.True(t, strings.HasPrefix(entry, "Fields: "), "no entry gives the fields of %s", name)
		assert.True(t, entryMap.MatchString(entry), "no entry names the handler of %s", name)
	}
}

func TestEachActionOfCoreHasAnEntryOnThePageOfHandlers(t *testing.T) {
	t.Parallel()
	named := map[string]bool{}
	for _, entry := range entryMap.FindAllStringSubmatch(handlers(t), -1) {
		if !strings.HasPrefix(entry[1], "none, because ") {
			for _, action := range quotedNames(entry[1]) {
				named[action] = true
			}
		}
	}
	for _, action := range coremodel.Kinds() {
		assert.True(t, named[action.String()], "no entry names the action %v", action)
		delete(named, action.String())
	}
	assert.Empty(t, named, "Core has no such actions")
}

func TestEachTimerHasARowOnThePageOfHandlers(t *testing.T) {
	t.Parallel()
	files, err := filepath.Glob("../impl/vsr/*.go")
	require.NoError(t, err)
	core := strings.Join(lists.Map(files, func(file string) string { return read(t, file) }), "\n")
	actions := lists.Map(coremodel.Kinds(), coremodel.Kind.String)

	listed := map[string]bool{}
	for _, row := range timerRow.FindAllStringSubmatch(handlers(t), -1) {
		listed[row[1]] = true
		assert.Subset(t, actions, quotedNames(row[2]))
		assertDeclares(t, core, quotedNames(row[3]))
	}
	timers := regexp.MustCompile(`(\w+): +timer\{base`).FindAllStringSubmatch(core, -1)
	assert.Len(t, listed, len(timers))
	for _, timer := range timers {
		assert.True(t, listed[timer[1]], "no row describes the timer %s", timer[1])
	}
}

func TestTheFunctionsOnThePageOfHandlersExist(t *testing.T) {
	t.Parallel()
	for _, entry := range entryMap.FindAllStringSubmatch(handlers(t), -1) {
		for place := range strings.SplitSeq(entry[2], "; ") {
			link := linkTarget.FindStringSubmatch(place)
			require.NotNil(t, link, "%s names no file", place)
			assertDeclares(t, read(t, filepath.Join("vsr", link[1])), quotedNames(place))
		}
	}
}

func assertDeclares(t *testing.T, source string, methods []string) {
	t.Helper()
	assert.NotEmpty(t, methods)
	for _, method := range methods {
		declared := regexp.MustCompile(`(?m)^func \([^)]+\) ` + method + `\(`).MatchString(source)
		assert.True(t, declared, "a page of handlers names the method %s, which is not there", method)
	}
}
