package house

import (
	"encoding/json"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
)

// cfgs returns the cfg files of each module, by the name of their folder in spec/cfg.
func (t *Tree) cfgs() map[string][]*File {
	cfgs := map[string][]*File{}
	for _, f := range t.Files {
		if ok, _ := path.Match("spec/cfg/*/*.cfg", f.Path); ok {
			module := path.Base(path.Dir(f.Path))
			cfgs[module] = append(cfgs[module], f)
		}
	}
	return cfgs
}

// unbroken returns the manifest's reasons why no mutant breaks an invariant of the module, by
// "Module.Name". A missing or malformed manifest file is reported.
func (t *Tree) unbroken(module string, report report) map[string]string {
	var manifest struct {
		Unbroken map[string]string `json:"unbroken"`
	}
	name := "spec/manifest/" + module + ".json"
	if f := t.file(name); f == nil {
		report(name, 1, "does not exist, expected the list of the module's cfgs")
	} else if err := json.Unmarshal(f.text, &manifest); err != nil {
		report(name, 1, "%v", err)
	}
	return manifest.Unbroken
}

var (
	noMutant      = regexp.MustCompile(`\bNo mutant(?: breaks it)?: \w`)
	checkedInline = regexp.MustCompile(`^(?:INVARIANTS?|PROPERTY|PROPERTIES)\b(.*)$`)
	keywordLine   = regexp.MustCompile(`^[A-Z_]{4,}\b`)
)

// checkInvariants looks at every definition that a cfg lists as an invariant or a
// property: the paragraph above it names a mutant of its module, or says "No mutant:"
// and why; the reason may also stand in the manifest, under "unbroken".
func checkInvariants(t *Tree, report report) {
	for module, cfgs := range t.cfgs() {
		unbroken := t.unbroken(module, report)
		closure := t.closure(module)
		if len(closure) == 0 {
			report("spec/"+module+".tla", 1, "does not exist, expected a module with invariants")
			continue
		}
		var mutants []string
		for _, part := range closure {
			mutants = slices.AppendSeq(mutants, maps.Keys(part.mutants()))
		}
		checked := checkedNames(cfgs)
		if len(checked) == 0 {
			report("spec/"+module+".tla", 1, "no cfg lists an invariant of it")
		}
		for _, name := range checked {
			d, ok := find(closure, name)
			if !ok {
				report("spec/"+module+".tla", 1, "a cfg lists %s, which is not defined", name)
				continue
			}
			comment := d.comment()
			named := namesOne(comment, mutants)
			excused := noMutant.MatchString(comment) || unbroken[module+"."+name] != ""
			switch {
			case named && excused:
				report(d.module.Path, d.line, "%s names a mutant and says why there is none", name)
			case !named && !excused:
				report(d.module.Path, d.line, `the comment of %s names no mutant of BugNames, `+
					`expected one or "No mutant: why"`, name)
			}
		}
	}
}

func namesOne(comment string, known []string) bool {
	words := wordPattern.FindAllString(comment, -1)
	return slices.ContainsFunc(words, func(w string) bool { return slices.Contains(known, w) })
}

// checkedNames returns what the cfgs of a module check, sorted.
func checkedNames(cfgs []*File) []string {
	var found []string
	for _, f := range cfgs {
		found = append(found, checkedIn(f.lines())...)
	}
	slices.Sort(found)
	return slices.Compact(found)
}

// checkedIn returns the names that a cfg lists under INVARIANTS and PROPERTIES, on
// the line of the keyword or on the lines below it.
func checkedIn(lines []string) []string {
	var found []string
	inside := false
	for _, line := range lines {
		line = lineComment.ReplaceAllString(line, "")
		if match := checkedInline.FindStringSubmatch(line); match != nil {
			inside = true
			line = match[1]
		} else if keywordLine.MatchString(line) {
			inside = false
		}
		if inside {
			found = append(found, wordPattern.FindAllString(line, -1)...)
		}
	}
	return found
}

var cfgBugs = regexp.MustCompile(`(?m)^\s*Bugs\s*=\s*\{([^}]*)\}`)

// checkMutants holds BugNames and the cfgs of mutants together, in both directions. A
// cfg may add "-words" to the mutant's name.
func checkMutants(t *Tree, report report) {
	known := map[string]bool{}
	all := t.cfgs()
	for borrower, owner := range map[string]string{"Refinement": "VSR", "CoreReplay": "Core"} {
		if all[borrower] != nil { // It has the mutants of the owner.
			all[owner] = append(all[owner], all[borrower]...)
			delete(all, borrower)
		}
	}
	for module, cfgs := range all {
		total := 0
		for _, part := range t.closure(module) {
			for name, line := range part.mutants() {
				total++
				known[name] = true
				suffix := "bug-" + name + ".cfg"
				if !slices.ContainsFunc(cfgs, func(f *File) bool {
					return strings.HasSuffix(f.Path, suffix)
				}) {
					report(part.Path, line, "mutant %s has no cfg, expected spec/cfg/%s/*%s",
						name, module, suffix)
				}
			}
		}
		if total == 0 {
			report("spec/"+module+".tla", 1, "no mutant, expected BugNames in it or its EXTENDS")
		}
	}
	for _, f := range t.Files {
		base := strings.TrimSuffix(path.Base(f.Path), ".cfg")
		_, name, isMutant := strings.Cut(base, "bug-")
		if !strings.HasPrefix(f.Path, "spec/cfg/") || path.Ext(f.Path) != ".cfg" || !isMutant {
			continue
		}
		name, _, _ = strings.Cut(name, "-")
		bugs := cfgBugs.FindSubmatch(f.text)
		switch {
		case !known[name]:
			report(f.Path, 1, "%s is not a member of BugNames", name)
		case bugs == nil || !strings.Contains(string(bugs[1]), `"`+name+`"`):
			report(f.Path, 1, `does not switch on %s, expected Bugs = {"%s"}`, name, name)
		}
	}
}
