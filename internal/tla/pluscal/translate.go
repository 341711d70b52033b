package pluscal

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/tla/specdir"
	"github.com/viewstamp/viewstamp/internal/tla/tlc"
)

// Translate returns a folder in which each algorithm that a module needs has a translation. Only
// the copies in memory change. A mistake in an algorithm is a *[tlc.RunError].
func Translate(
	ctx context.Context, tools *tlc.Tools, f specdir.Folder, root string,
) (specdir.Folder, error) {
	for _, module := range f.Untranslated(root) {
		own := f.Modules[module+".tla"]
		translated, err := tools.TranslateWithOrigins(ctx, module, own)
		if failure, ok := errors.AsType[*tlc.RunError](err); ok && failure.BadInput {
			return f, &tlc.RunError{Module: root, BadInput: true, Message: aboutMistake(module, failure)}
		} else if err != nil {
			return f, err
		}
		text, origins := withOrigins(string(own), translated)
		f = f.WithTranslation(module, []byte(text), origins)
	}
	return f, nil
}

var lineOfMistake = regexp.MustCompile(`\bline (\d+), col`)

func aboutMistake(module string, failure *tlc.RunError) string {
	place := module + ".tla"
	if match := lineOfMistake.FindStringSubmatch(failure.Message); match != nil {
		place += ":" + match[1]
	}
	return fmt.Sprintf("%s: the PlusCal algorithm cannot be translated: %s", place, failure.Message)
}

// withOrigins returns a translated module, and the user's line for each of its lines. It leaves out
// the two comments around the translation, by which [Account] would translate it again.
func withOrigins(own string, translated tlc.Translation) (text string, origins []int) {
	lines := strings.Split(strings.TrimSuffix(translated.Text, "\n"), "\n")
	ownLines := strings.Split(strings.TrimSuffix(own, "\n"), "\n")
	first := slices.IndexFunc(lines, beginMark.MatchString)
	last := slices.IndexFunc(lines, endMark.MatchString)
	// What the translator adds by itself, such as Next, belongs to the algorithm as a whole.
	algorithm := 1 + slices.IndexFunc(ownLines, algorithmStart.MatchString)
	origin := algorithm
	for i, line := range lines {
		switch {
		case i < first:
			origin = i + 1
		case i > last:
			origin = i + 1 - (len(lines) - len(ownLines))
		case i == first, i == last:
			lines[i], origin = "", algorithm
		case i < len(translated.Origins) && translated.Origins[i] > 0:
			origin = translated.Origins[i]
		case !strings.HasPrefix(line, " "): // An indented line goes on with the one before.
			origin = algorithm
		}
		origins = append(origins, origin)
	}
	return strings.Join(lines, "\n") + "\n", origins
}

var (
	beginMark = regexp.MustCompile(`BEGIN\s+TRANSLATION`)
	endMark   = regexp.MustCompile(`END\s+TRANSLATION`)
)
