package tlc

import (
	"bytes"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
)

// TLC has no option that bounds its states. So a new root module defines an invariant, which is
// always true and ends the search at the bound. A second module keeps the names of the standard
// modules from clashing with the user's.
//
// A constraint would cost more, because TLC evaluates it for each step, and not for each new state.
const (
	boundedModule = "ViewstampBounded"
	boundedText   = "ViewstampCount == INSTANCE " + countModule + "\n" +
		boundName + " == ViewstampCount!EndAt(%d, <<%s>>)"
	boundName   = "ViewstampBound"
	countModule = "ViewstampCounts"
	countText   = "---- MODULE " + countModule + " ----\nEXTENDS Naturals, Sequences, TLC\n" +
		`Grows(v, d) == d > 0 /\ d % 2000 = 0 /\ Len(ToString(v)) >= d` + "\n" +
		`EndAt(n, v) == TLCGet("distinct") >= n \/ Grows(v, TLCGet("level")) => TLCSet("exit", TRUE)` +
		"\n====\n"
)

var (
	word = regexp.MustCompile(`\w+`)
	// local matches LOCAL and the word that follows it, with any comments between the two.
	local = regexp.MustCompile(`(?:\bLOCAL\b(?:\s|\\\*.*|\(\*(?s:.*?)\*\))+)+(\w+)`)
)

// bounded returns the job with the modules and the cfg that [Job.StatesMax] needs.
func (j Job) bounded() Job {
	if j.StatesMax == 0 {
		return j
	}
	j = j.extended(boundedModule, fmt.Sprintf(boundedText, j.StatesMax, strings.Join(j.MayGrow, ", ")))
	j.Files[countModule+".tla"] = []byte(countText)
	j.Config += "\nINVARIANT " + boundName + "\n"
	j.lazy = append(slices.Clone(j.lazy), boundName)
	return j
}

// extended returns the job with a new root module, which extends the old one. Its body begins on
// line 3. It sees the LOCAL definitions that the cfg names, the used ones, and those of each LOCAL
// INSTANCE. TLC would silently drop a cfg's replacement of a definition that it does not see.
func (j Job) extended(module, body string, used ...string) Job {
	j.Files = maps.Clone(j.Files)
	root, words := j.Module+".tla", append(word.FindAllString(j.Config, -1), used...)
	j.Files[root] = local.ReplaceAllFunc(j.Files[root], func(match []byte) []byte {
		name := string(local.FindSubmatch(match)[1])
		if name != "INSTANCE" && !slices.Contains(words, name) {
			return match
		}
		keywords := bytes.TrimSuffix(match, []byte(name))
		return append(bytes.ReplaceAll(keywords, []byte("LOCAL"), []byte("     ")), name...)
	})
	j.Files[module+".tla"] = fmt.Appendf(nil, "---- MODULE %s ----\nEXTENDS %s\n%s\n====\n", module,
		j.Module, body)
	j.Module = module
	return j
}
