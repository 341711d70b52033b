package house

import (
	"bytes"
	"encoding/json"
	"path"
	"regexp"
	"slices"
	"strings"
)

// A mutant of Core has parts in several files, and a part that is left out does not fail any
// search. These rules name each missing part. docs/internals/change-the-protocol.md has the
// steps.

const (
	coreMutantsPath = "spec/CoreMutants.tla"
	obligationsPath = "internal/tla/prove/core_test.go"
	storedRunsPath  = "internal/drive/coredrive/runs"
	patchesPath     = "internal/verify/mutants/testdata/patches"
)

var (
	followedRuns = regexp.MustCompile(`Followed\s*=\s*\{([^}]*)\}`)
	namesRule    = regexp.MustCompile(`(?m)^#.*\bR[0-9]+\b`)
	// storedRunCatch matches the stored run that a patch mutant names.
	storedRunCatch = regexp.MustCompile(`(?m)^catch: test \S+ TestTheStoredRunsPass/(\S+)`)
)

// coreCfg is an entry of the manifest of Core or CoreReplay.
type coreCfg struct {
	// Name is the name of its file, without the suffix.
	Name string `json:"name"`
	// Module is Core or CoreReplay.
	Module string `json:"module"`
	// Mutant is empty in a clean cfg.
	Mutant string `json:"mutant"`
	// Seed is the public bug that the mutant reproduces, or "".
	Seed string `json:"seed"`
	// Golden is set if TLC and the Go model are compared on it.
	Golden bool `json:"golden"`
}

// coreCfgs returns the entries of both manifests. The rule "invariants" reports a malformed one.
func (t *Tree) coreCfgs() (all []coreCfg) {
	for _, module := range []string{"Core", "CoreReplay"} {
		var manifest struct {
			Cfgs []coreCfg `json:"cfgs"`
		}
		if f := t.file("spec/manifest/" + module + ".json"); f != nil &&
			json.Unmarshal(f.text, &manifest) == nil {
			all = append(all, manifest.Cfgs...)
		}
	}
	return all
}

// runsOf returns the runs that a cfg follows.
func (t *Tree) runsOf(c coreCfg) []string {
	if f := t.file(path.Join("spec/cfg", c.Module, c.Name+".cfg")); f != nil {
		if match := followedRuns.FindSubmatch(f.text); match != nil {
			return wordPattern.FindAllString(string(match[1]), -1)
		}
	}
	return nil
}

// contains reports whether a file that matches a pattern has a text. It skips the tests of Go.
func (t *Tree) contains(pattern, text string) bool {
	return slices.ContainsFunc(t.Files, func(f *File) bool {
		matches, _ := path.Match(pattern, f.Path)
		isTest := strings.HasSuffix(f.Path, "_test.go") && f.Path != pattern
		return matches && !isTest && bytes.Contains(f.text, []byte(text))
	})
}

func checkCoreMutants(t *Tree, report report) {
	module := t.modules()["CoreMutants"]
	if module == nil {
		return
	}
	cfgs := t.coreCfgs()
	var compared []string
	for _, c := range cfgs {
		if c.Golden {
			compared = append(compared, t.runsOf(c)...)
		}
	}
	for name, line := range module.mutants() {
		require := func(holds bool, lacks string, args ...any) {
			if !holds {
				report(coreMutantsPath, line, "mutant "+name+" "+lacks, args...)
			}
		}
		field := "Bugs." + camelCase(name)
		require(t.contains("spec/Core*.tla", `Bug("`+name+`")`),
			`changes no action, expected Bug("%s") where the defect acts`, name)
		require(t.contains("model/core/*.go", field),
			"changes nothing in the Go model, expected a test of %s in model/core", field)
		require(t.contains(obligationsPath, `"`+name+`"`),
			"names no obligation of the proof that it breaks, expected a row of brokenInCore in %s",
			obligationsPath)
		own := slices.DeleteFunc(slices.Clone(cfgs), func(c coreCfg) bool { return c.Mutant != name })
		require(len(own) > 0, "has no entry in the manifest, expected one in spec/manifest for its cfg")
		for _, c := range own {
			runs := append(t.runsOf(c), strings.TrimPrefix(name, "core_"))
			require(c.Module == "Core" || slices.ContainsFunc(runs, func(run string) bool {
				return slices.Contains(compared, run)
			}), "is in no comparison of TLC with the Go model, expected its run %s in Followed of a "+
				"golden cfg of CoreReplay", runs[0])
			require(c.Seed == "" || t.contains(storedRunsPath+"/*.run", c.Seed),
				"has no regression test, expected a stored run in %s whose comment names %s",
				storedRunsPath, c.Seed)
		}
	}
}

// camelCase turns core_no_nonce into CoreNoNonce.
func camelCase(name string) string {
	var b strings.Builder
	for word := range strings.FieldsFuncSeq(name, func(r rune) bool { return r == '_' }) {
		b.WriteString(strings.ToUpper(word[:1]) + word[1:])
	}
	return b.String()
}

// checkStoredRuns holds the stored runs and their patch mutants together, in both directions.
func checkStoredRuns(t *Tree, report report) {
	var named []string
	for _, f := range t.Files {
		match := storedRunCatch.FindSubmatch(f.text)
		if !within(f.Path, patchesPath) || match == nil {
			continue
		}
		run := path.Join(storedRunsPath, string(match[1])+".run")
		if named = append(named, run); !t.exists(run) {
			report(f.Path, 1, "names the stored run %s, which does not exist", run)
		}
	}
	for _, f := range t.Files {
		if !within(f.Path, storedRunsPath) {
			continue
		}
		name, isRun := strings.CutSuffix(path.Base(f.Path), ".run")
		switch {
		case !isRun:
			report(f.Path, 1, "is never played, expected the suffix .run")
		case !slices.Contains(named, f.Path):
			report(f.Path, 1, "has no patch mutant, so it can stop reaching its situation unnoticed; "+
				"expected a patch in %s with \"catch: test ./%s TestTheStoredRunsPass/%s\"", patchesPath,
				path.Dir(storedRunsPath), name)
		case !namesRule.Match(f.text):
			report(f.Path, 1, "names no rule, expected one such as R14 in its comment")
		}
	}
}
