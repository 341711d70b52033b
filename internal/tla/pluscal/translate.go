package pluscal

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/viewstamp/viewstamp/internal/tla/sany"
	"github.com/viewstamp/viewstamp/internal/tla/specdir"
	"github.com/viewstamp/viewstamp/internal/tla/tlc"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// Translate returns a folder in which each algorithm that a module needs has a translation. used
// lists the names that the module must define, such as those of its cfg. Only the copies in memory
// change. A mistake in an algorithm is a *[tlc.RunError].
//
// An imported module may only sketch an algorithm in a comment. So it is translated only if SANY or
// the cfg misses a name that its translation can define.
func Translate(
	ctx context.Context, tools *tlc.Tools, f specdir.Folder, root string, used []string,
) (_ specdir.Folder, err error) {
	pending := f.Untranslated(root)
	needed := lists.Filter(pending, func(module string) bool { return module == root })
	for len(pending) > 0 {
		for _, module := range needed {
			if f, err = translate(ctx, tools, f, root, module); err != nil {
				return f, err
			}
		}
		pending = lists.Filter(pending, func(m string) bool { return !slices.Contains(needed, m) })
		if len(pending) == 0 {
			break
		}
		if needed, err = neededAmong(ctx, tools, f, root, used, pending); len(needed) == 0 {
			break
		}
	}
	return f, err
}

var placeOfError = regexp.MustCompile(`^(\w+)\.tla:(\d+):`)

// neededAmong returns those of some untranslated modules that can define the first missing name. It
// leaves any other mistake in the modules to the check.
func neededAmong(
	ctx context.Context, tools *tlc.Tools, f specdir.Folder, root string, used, pending []string,
) ([]string, error) {
	job := tlc.Job{Files: f.Modules, Module: root, ClassPath: f.ClassPath, Dir: f.Dir}
	text, err := tools.Export(ctx, job)
	if failure, ok := errors.AsType[*tlc.RunError](err); ok {
		place := placeOfError.FindStringSubmatch(failure.Message)
		if place == nil {
			return nil, nil
		}
		line, _ := strconv.Atoi(place[2]) // Too many digits give no line.
		return f.Suppliers(pending, place[1], line, tlc.UnknownName(err)), nil
	} else if err != nil {
		return nil, err
	}
	tree, err := sany.Read(text)
	if err != nil {
		return nil, err
	}
	symbols := tree.Symbols(root)
	for _, name := range used {
		if suppliers := f.Suppliers(pending, root, 0, name); symbols[name] == "" && suppliers != nil {
			return suppliers, nil
		}
	}
	return nil, nil
}

func translate(
	ctx context.Context, tools *tlc.Tools, f specdir.Folder, root, module string,
) (specdir.Folder, error) {
	if lines := f.AlgorithmLines(module); len(lines) > 1 {
		return f, &tlc.RunError{Module: root, BadInput: true, Message: fmt.Sprintf("%s.tla:%d: found a "+
			"second PlusCal algorithm, but the translator reads only that of line %d, even in a line "+
			"comment or a sentence; delete or reword one of the two", module, lines[1], lines[0])}
	}
	own := f.Modules[module+".tla"]
	translated, err := tools.TranslateWithOrigins(ctx, module, own)
	if failure, ok := errors.AsType[*tlc.RunError](err); ok && failure.BadInput {
		return f, &tlc.RunError{Module: root, BadInput: true, Message: aboutMistake(module, failure)}
	} else if err != nil {
		return f, err
	}
	text, origins := withOrigins(string(own), translated)
	f = f.WithTranslation(module, []byte(text), origins)
	if translated.ChecksTermination {
		f = f.WithTermination(module)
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
