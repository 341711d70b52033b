package main

import (
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/cmd/viewstamp/verify"
	"github.com/viewstamp/viewstamp/internal/tla/prove"
	"github.com/viewstamp/viewstamp/spec"
	"github.com/viewstamp/viewstamp/traces/refine"
)

// notChecks lists the targets of the Makefile that neither the gate nor a suite must run.
var notChecks = []string{
	"help", "ci", "nightly", // They run the others.
	"golden", "docs", "picture", "playground", "corpus", // They write files.
	"bench", "bench-node", "examples-defects", // They measure, and have no verdict.
	"quick", "sim", "vet", // verify and lint contain them.
	"verify-full", "lab", // The suites call their programs, shard by shard.
}

// notSwitches lists the variables that vary a test's input, but turn no test on.
var notSwitches = []string{
	"VIEWSTAMP_RANDOM_MODULES", "VIEWSTAMP_IGGYSIM", "VIEWSTAMP_FEATURES", "VIEWSTAMP_ADDRESS",
}

// sets is what the gate and the suites of this repository run.
type sets struct {
	*tree
	// commands has the words of the gate's and the suites' commands, with a space around each.
	commands string
}

func (s sets) read(t *testing.T, file string) string {
	t.Helper()
	text, err := fs.ReadFile(s.fsys, file)
	require.NoError(t, err)
	return string(text)
}

// runs reports whether some command has these words, in this order and side by side.
func (s sets) runs(words string) bool {
	return strings.Contains(s.commands, " "+words+" ")
}

func loadSets(t *testing.T) sets {
	t.Helper()
	checkout, err := loadTree(t.Context(), "../../..")
	require.NoError(t, err)
	s := sets{tree: checkout}
	for line := range strings.Lines(s.read(t, ".ci/run")) {
		if strings.HasPrefix(line, "step ") {
			s.commands += line
		}
	}
	suites, err := allSuites(checkout)
	require.NoError(t, err)
	names := map[string]bool{}
	for _, suite := range suites {
		require.False(t, names[suite.name], "two suites are called %s", suite.name)
		names[suite.name] = true
		s.commands += strings.Join(suite.commands, "\n") + "\n"
	}
	s.commands = strings.NewReplacer("\n", " ; ", "'", " ").Replace(s.commands)
	return s
}

func TestEveryCheckAndCfgBelongsToASet(t *testing.T) {
	t.Parallel()
	s := loadSets(t)
	assert.Empty(t, s.orphans(t), "add these to .ci/run, to verify --full or to a suite")

	// The negative control takes one check of each kind out of its set.
	s.commands = strings.NewReplacer(
		"make fuzz", "", "--confirm 300 Paper", "", "--engine go --cfg nightly-222", "",
		"--engine tlc --cfg ci-211", "", "--core --cfg core-121", "", "./model/...", "",
	).Replace(s.commands)
	assert.Subset(t, s.orphans(t), []string{
		"make fuzz", "proof Paper", "cfg nightly-222 in Go", "cfg ci-211 in TLC",
		"search core-121", "model/check/check_test.go",
	})
}

// orphans returns the checks that no set runs.
func (s sets) orphans(t *testing.T) []string {
	t.Helper()
	return slices.Concat(s.orphanCfgs(t), s.orphanTargets(t), s.orphanTests(t))
}

func (s sets) orphanCfgs(t *testing.T) (orphans []string) {
	t.Helper()
	manifest, err := spec.Read()
	require.NoError(t, err)
	full := verify.Full()
	for _, cfg := range manifest.Cfgs {
		if !full.Clean(cfg) && !full.Mutants(cfg) && !s.runs("--engine go --cfg "+cfg.Name) {
			orphans = append(orphans, "cfg "+cfg.Name+" in Go")
		}
		needsTLC := cfg.Tier == spec.TierCI && cfg.TierTLC != spec.TierNever
		if needsTLC && !full.CleanTLC(cfg) && !full.MutantsTLC(cfg) &&
			!s.runs("--engine tlc --cfg "+cfg.Name) {
			orphans = append(orphans, "cfg "+cfg.Name+" in TLC")
		}
	}
	for _, cfg := range refine.Cfgs() {
		if !full.Core(cfg) && !s.runs("--core --cfg "+cfg.Name) {
			orphans = append(orphans, "search "+cfg.Name)
		}
	}
	for _, module := range prove.Proved(spec.Files()) {
		if !s.runs("--confirm 300 " + module) {
			orphans = append(orphans, "proof "+module)
		}
	}
	return orphans
}

var makeTarget = regexp.MustCompile(`(?m)^([\w-]+):.*## `)

func (s sets) orphanTargets(t *testing.T) (orphans []string) {
	t.Helper()
	for _, match := range makeTarget.FindAllStringSubmatch(s.read(t, "Makefile"), -1) {
		if !slices.Contains(notChecks, match[1]) && !s.runs("make "+match[1]) {
			orphans = append(orphans, "make "+match[1])
		}
	}
	return orphans
}

var testSwitch = regexp.MustCompile(`Getenv\("(VIEWSTAMP_\w+)"\)`)

// buildLine matches a build constraint, and builtTags are the tags with which some set builds.
var (
	buildLine = regexp.MustCompile(`(?m)^//go:build .*`)
	builtTags = []string{"linux", "unix", "race"}
)

// unbuiltTags returns the tags in the build constraint of a Go file that no set provides.
func unbuiltTags(source string) []string {
	constraint := strings.TrimPrefix(buildLine.FindString(source), "//go:build")
	isOperator := func(r rune) bool { return strings.ContainsRune(" !&|()", r) }
	tags := strings.FieldsFunc(constraint, isOperator)
	return slices.DeleteFunc(tags, func(tag string) bool { return slices.Contains(builtTags, tag) })
}

func TestABuildTagThatNoSetProvidesIsFound(t *testing.T) {
	t.Parallel()
	assert.Empty(t, unbuiltTags("//go:build unix && !race\n"))
	assert.Equal(t, []string{"slow"}, unbuiltTags("//go:build (linux && slow)\n"))
}

// orphanTests returns the tests that are in no suite, and the switches and build tags that no
// target sets.
func (s sets) orphanTests(t *testing.T) (orphans []string) {
	t.Helper()
	makefile := s.read(t, "Makefile")
	for _, file := range s.files {
		if !strings.HasSuffix(file, "_test.go") || within(file, "cmd/tidy/house/testdata") {
			continue
		}
		folder := path.Dir(file)
		top, _, _ := strings.Cut(file, "/")
		_, inModule := s.packages[folder]
		// A package of examples/ that is not in this module is in one that make examples tests.
		covered := inModule && s.runs("./"+top+"/...") || !inModule && top == "examples"
		if !covered && !s.runs("./"+folder) {
			orphans = append(orphans, file)
		}
		for _, tag := range unbuiltTags(s.read(t, file)) {
			orphans = append(orphans, "build tag "+tag+" in "+file)
		}
		for _, match := range testSwitch.FindAllStringSubmatch(s.read(t, file), -1) {
			if !slices.Contains(notSwitches, match[1]) && !strings.Contains(makefile, match[1]+"=") {
				orphans = append(orphans, match[1]+" in "+file)
			}
		}
	}
	return orphans
}
