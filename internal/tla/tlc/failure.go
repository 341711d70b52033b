package tlc

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/tla/libraries"
	"github.com/viewstamp/viewstamp/internal/tla/tlccfg"
	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// RunError says why TLC or SANY came to no verdict. It is one line.
type RunError struct {
	Module     string // The module that was to be checked.
	ExitStatus int    // Java's exit status; -1 if a signal ended the process.
	Message    string // TLC's first error, led by file and line where it has them.
	// Detail is all that TLC or SANY said about the error, in several lines. It may be empty.
	Detail string
	// BadInput says that TLC could not start on these modules and this configuration: they have a
	// syntax error, lack a module or a definition, or ask for what the mode cannot check.
	BadInput bool
}

// Error returns one line.
func (e *RunError) Error() string {
	return fmt.Sprintf("check module %s: %s", e.Module, e.Message)
}

// failure says in one line why a run has no verdict.
func (v *verdict) failure(ended exit) string {
	var positions string
	isPositions := func(m message) bool { return m.code == codePositions }
	if i := slices.IndexFunc(v.errors, isPositions); i >= 0 {
		positions = v.errors[i].text
	}
	for _, m := range v.errors {
		if m.code == codeParseFailed {
			if line, ok := sanyFailure(v.sany); ok {
				return line + whereToGet(line)
			}
			continue
		}
		if text := oneLine(withoutWrapping(m.text)); text != "" && m.code != codePositions {
			return innermost(positions) + text + v.aboutVersion(text) + aboutDataFile(text)
		}
	}
	if bounds := v.config.Names("CONSTRAINT"); v.vacuous() && v.outcome.Generated > 0 {
		return "the constraint " + strings.Join(bounds, " or ") + " excludes every initial state, so " +
			"no step was checked; widen it"
	} else if v.vacuous() {
		return "no state satisfies the initial predicate"
	}
	if line := firstLine(ended.stderr); line != "no output" {
		return fmt.Sprintf("Java ended with %s: %s", ended.words, line)
	}
	return fmt.Sprintf("TLC ended with %s and gave no reason: %s",
		ended.words, lastLine(ended.stdout))
}

const useNewer = "name a current tla2tools.jar from " +
	"https://github.com/tlaplus/tlaplus/releases in " + EnvTools

// unknownRegister matches the error of a TLC that is older than a named register.
var unknownRegister = regexp.MustCompile(`TLCGet\("?([a-z]\w*|-D[\w.]+)"?\) was undefined`)

// missingClass matches all that TLC says when a library needs a class that this TLC lacks.
var missingClass = regexp.MustCompile(`^tlc2(/[\w$]+)+$`)

// aboutVersion explains an error that shows that TLC is too old. It returns "" for other errors.
func (v *verdict) aboutVersion(failure string) string {
	if keyword := unknownKeyword(v.config, failure); keyword != "" {
		remedy := useNewer
		if keyword == tlccfg.Possible {
			remedy = `write "\* REACH Name" on a line of its own for each predicate, or ` + useNewer
		}
		return " This TLC does not know " + keyword + ": " + remedy
	}
	if missingClass.MatchString(failure) {
		return " is a class that a library's jar needs, and that this TLC lacks: " + useNewer
	}
	if match := unknownRegister.FindStringSubmatch(failure); match != nil {
		remedy := useNewer
		if strings.HasPrefix(match[1], "-D") { // Such a register reads a property of Java.
			remedy += ", and set JAVA_TOOL_OPTIONS=" + match[1] + "=VALUE as the module expects it"
		}
		return fmt.Sprintf(" This TLC does not know the register %q: %s", match[1], remedy)
	}
	return ""
}

// aboutDataFile explains the error of an operator, such as JsonDeserialize, that has not found its
// file. It returns "" for other errors.
func aboutDataFile(failure string) string {
	if strings.Contains(failure, "overridden by the Java method") &&
		strings.Contains(failure, "(No such file or directory)") {
		return "; a relative path in a module starts at the folder of --spec"
	}
	return ""
}

// unknownKeyword returns the keyword of the configuration that TLC has failed on, or "". An older
// TLC stops at a newer keyword, or takes it for one more name of the section before it.
func unknownKeyword(config tlccfg.Config, failure string) string {
	for _, s := range config.Sections {
		isNewer := s.Keyword == tlccfg.Postcondition || s.Keyword == tlccfg.Alias || s.Keyword[0] == '_'
		atKeyword := regexp.MustCompile(fmt.Sprintf(`file at line (%d|%d) It was expecting `+
			`(a keyword|= or <-)| %sS? specified in the configuration`, s.Line, s.Line+1, s.Keyword))
		if isNewer && atKeyword.MatchString(failure) {
			return s.Keyword
		}
	}
	return ""
}

// detail returns TLC's errors as it printed them, or else SANY's.
func (v *verdict) detail() string {
	var lines []string
	for _, m := range v.errors {
		switch m.code {
		case codeTraceFollows:
		case codeParseFailed:
			lines = append(lines, lists.Filter(v.sany, func(line string) bool {
				return strings.TrimSpace(line) != "" && !sanyProgress.MatchString(line)
			})...)
		default:
			lines = append(lines, strings.TrimSpace(withoutWrapping(m.text)))
		}
	}
	return strings.Join(lines, "\n")
}

var sanyProgress = regexp.MustCompile(`^(\*+ SANY2|Parsing file|Semantic processing of module) `)

// badInput reports whether TLC refused the modules or the configuration.
func (v *verdict) badInput(exitStatus int) bool {
	return exitStatus == exitBadModule || exitStatus == exitBadConfig ||
		slices.ContainsFunc(v.errors, func(m message) bool {
			return m.code == codeParseFailed || strings.Contains(m.text, "ConfigFileException") ||
				unknownRegister.MatchString(m.text) || aboutDataFile(m.text) != "" ||
				missingClass.MatchString(oneLine(withoutWrapping(m.text)))
		})
}

var missingModule = regexp.MustCompile(`Cannot find source file for module (\w+)`)

// whereToGet says where a missing module comes from. It returns "" for other errors.
func whereToGet(failure string) string {
	match := missingModule.FindStringSubmatch(failure)
	if match == nil {
		return ""
	}
	switch module := match[1]; {
	case libraries.Has(module):
		return " Run '" + libraries.Command + "' once to get it."
	case module == "TLCExt" || module == "Json":
		return " It comes with newer builds of TLC: " + useNewer + ". If you use none of its " +
			"operators, it is enough to name a folder with " + module + ".tla with --library"
	case libraries.NeedsJava(module):
		return " It needs Java code: name CommunityModules-deps.jar from " +
			"https://github.com/tlaplus/CommunityModules/releases with --library, and " + useNewer
	case module == "Apalache" || module == "Variants":
		return " Name the folder src/tla of https://github.com/apalache-mc/apalache with --library."
	}
	return " Name the folder or jar that has it with --library."
}

// wrapping are the lines that TLC puts around any exception.
var wrapping = regexp.MustCompile(`^(?:TLC threw an unexpected exception\.` +
	`|This was probably caused by an error in the spec or model\.` +
	`|See the User Output or TLC Console for clues to what happened\.` +
	`|The exception was an? \S+)$`)

func withoutWrapping(text string) string {
	var kept []string
	for line := range strings.Lines(text) {
		line = strings.TrimRight(line, "\n")
		if !wrapping.MatchString(line) {
			line = strings.TrimPrefix(line, ": ")
			kept = append(kept, strings.TrimPrefix(line, "util.Assert$TLCRuntimeException: "))
		}
	}
	return strings.Join(kept, "\n")
}

// oneLine joins the lines of text.
func oneLine(text string) string { return strings.Join(strings.Fields(text), " ") }

func lastLine(text string) string {
	lines := strings.Split(strings.TrimSpace(text), "\n")
	return lines[len(lines)-1]
}

// position is where TLC evaluated something, from the outermost expression to
// the innermost:
//
//  0. Line 6, column 8 to line 6, column 44 in D
var position = regexp.MustCompile(
	`(?m)^\d+\. Line (\d+), column \d+ to line \d+, column \d+ in (\S+)`)

// innermost returns the file and line of the innermost position, as D.tla:6: and
// a space, or nothing.
func innermost(positions string) string {
	matches := position.FindAllStringSubmatch(positions, -1)
	if len(matches) == 0 {
		return ""
	}
	last := matches[len(matches)-1]
	return last[2] + ".tla:" + last[1] + ": "
}
