package specdir

import (
	"bytes"
	"fmt"
	"io"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// TLC reads copies of the user's modules. A copy may have a translation of PlusCal, and definitions
// for the expressions of flags. Reports must still speak of the lines of the user's file.

// edits says how the copy of a module differs from the user's file.
type edits struct {
	// original is the user's file.
	original []byte
	// origins has the user's line for each line of a translated copy. It is nil for any other.
	origins []int
	// flags has, by line, the flag whose expression stands there.
	flags map[int]string
	// mustTerminate says that the translated algorithm has the option -termination.
	mustTerminate bool
}

// edited returns the folder with another text of a module. The receiver's maps stay as they are.
func (f Folder) edited(module string, text []byte, change func(*edits)) Folder {
	e := f.edits[module]
	if e.original == nil {
		e.original = f.Modules[module+".tla"]
	}
	change(&e)
	all := map[string]edits{}
	maps.Copy(all, f.edits)
	f.Modules, f.edits = maps.Clone(f.Modules), all
	f.Modules[module+".tla"], f.edits[module] = text, e
	return f
}

// WithTranslation returns the folder with a module whose algorithm is translated. origins has the
// user's line for each line of that text.
func (f Folder) WithTranslation(module string, text []byte, origins []int) Folder {
	return f.edited(module, text, func(e *edits) { e.origins = origins })
}

var moduleBound = regexp.MustCompile(`-{4,}\s*MODULE\b|={4,}`)

// endOfModule returns the offset of the line of equal signs that ends the first module of a text.
func endOfModule(text []byte) (offset int, found bool) {
	code, depth := codeOf(text), 0
	for _, at := range moduleBound.FindAllStringIndex(code, -1) {
		if code[at[0]] == '-' {
			depth++
		} else if depth--; depth == 0 {
			return at[0], true
		}
	}
	return 0, false
}

// WithStatement returns the folder with a further statement at the end of a module, where it sees
// all that the module does. flag is the source of the statement, such as --reach.
func (f Folder) WithStatement(module, statement, flag string) Folder {
	text := f.Modules[module+".tla"]
	end, hasEnd := endOfModule(text)
	if !hasEnd {
		return f // Its parser reports that.
	}
	longer := slices.Concat(text[:end], []byte("\n"+statement+"\n"), text[end:])
	return f.edited(module, longer, func(e *edits) {
		flags, first := map[int]string{}, bytes.Count(text[:end], []byte("\n"))+2
		maps.Copy(flags, e.flags)
		for i := range 1 + strings.Count(statement, "\n") {
			flags[first+i] = flag
		}
		e.flags = flags
	})
}

// Original returns the text of a module as the user has written it.
func (f Folder) Original(module string) []byte {
	if e, isEdited := f.edits[module]; isEdited {
		return e.original
	}
	return f.Modules[module+".tla"]
}

// Line returns the line of the user's file from which a line of a module's copy comes.
func (f Folder) Line(module string, line int) int {
	if origins := f.edits[module].origins; line >= 1 && line <= len(origins) {
		return origins[line-1]
	}
	return line
}

// The forms in which this program, TLC and SANY write a place.
var (
	shortPlace = regexp.MustCompile(`\b(\w+)\.tla:(\d+)(: parse error: .*? at line \d+, column \d+)?`)
	longPlace  = regexp.MustCompile(`\b[Ll]ine (\d+), col(?:umn)? \d+ to line \d+, col(?:umn)? \d+ ` +
		`(?:of module|in) (\w+)`)
	parsePlace = regexp.MustCompile(` at line \d+, column \d+$`)
)

// Relocate gives the places in a text the lines of the user's files. A text must pass only once.
func (f Folder) Relocate(text string) string {
	if len(f.edits) == 0 {
		return text
	}
	text = shortPlace.ReplaceAllStringFunc(text, func(place string) string {
		match := shortPlace.FindStringSubmatch(place)
		if moved := f.moved(match[1], match[2]); moved != "" {
			return moved + parsePlace.ReplaceAllString(match[3], "")
		}
		return place
	})
	return longPlace.ReplaceAllStringFunc(text, func(place string) string {
		match := longPlace.FindStringSubmatch(place)
		if moved := f.moved(match[2], match[1]); moved != "" {
			return moved
		}
		return place
	})
}

// moved returns the user's place for a line of a copy, or "" if that is the same line.
func (f Folder) moved(module, digits string) string {
	line, _ := strconv.Atoi(digits) // Too many digits give no line of a copy.
	if flag := f.edits[module].flags[line]; flag != "" {
		return "the expression of " + flag
	}
	if own := f.Line(module, line); own != line {
		return fmt.Sprintf("%s.tla:%d", module, own)
	}
	return ""
}

// RelocateOutput is [Folder.Relocate] for what a function writes.
func (f Folder) RelocateOutput(write func(io.Writer) error) func(io.Writer) error {
	return func(w io.Writer) error {
		var text strings.Builder
		if err := write(&text); err != nil {
			return err
		}
		_, err := io.WriteString(w, f.Relocate(text.String()))
		return err
	}
}

// RelocateError is [Folder.Relocate] for the text of an error, which may be nil.
func (f Folder) RelocateError(err error) error {
	if err == nil || len(f.edits) == 0 {
		return err
	}
	return relocatedError{err, f.Relocate(err.Error())}
}

type relocatedError struct {
	cause error
	text  string
}

func (e relocatedError) Error() string { return e.text }
func (e relocatedError) Unwrap() error { return e.cause }
