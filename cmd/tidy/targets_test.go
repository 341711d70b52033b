package main

import (
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

const checkout = "../.."

// notChecks lists the targets of the Makefile that need no place in checks.md.
var notChecks = []string{
	"help", "targets", // They list the others.
	"golden", "docs", "picture", "playground", "corpus", // They write files.
	"bench", "bench-node", "examples-defects", // They measure, and have no verdict.
	"sim", "vet", // verify and lint contain them.
}

// notSwitches lists the variables that vary a test's input, but turn no test on.
var notSwitches = []string{
	"VIEWSTAMP_RANDOM_MODULES", "VIEWSTAMP_IGGYSIM", "VIEWSTAMP_FEATURES", "VIEWSTAMP_ADDRESS",
	"VIEWSTAMP_SOAK_ROUND", "VIEWSTAMP_TEST_CONFIG",
}

// onDemand lists the variables that turn on a measurement, or widen a test that runs without them.
var onDemand = []string{
	"VIEWSTAMP_COVERAGE", "VIEWSTAMP_FAULT_MATRIX", "VIEWSTAMP_PARTITIONS", "VIEWSTAMP_SOAK",
}

var (
	makeTarget = regexp.MustCompile(`(?m)^([\w-]+):.*## `)
	testSwitch = regexp.MustCompile(`(?:Getenv\(|Variable += )"(VIEWSTAMP_\w+)"`)
)

func readCheckout(t *testing.T, file string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(checkout, file))
	require.NoError(t, err)
	return string(text)
}

// unscheduled returns the checks of a Makefile that a text does not name.
func unscheduled(makefile, text string) (targets []string) {
	for _, match := range makeTarget.FindAllStringSubmatch(makefile, -1) {
		named := regexp.MustCompile(`make ` + match[1] + `[^\w-]`)
		if !slices.Contains(notChecks, match[1]) && !named.MatchString(text) {
			targets = append(targets, match[1])
		}
	}
	return targets
}

func TestTheGateRunsEachCheckOrTheManualSaysWhenTo(t *testing.T) {
	t.Parallel()
	makefile := readCheckout(t, "Makefile")
	text := readCheckout(t, ".ci/run") + readCheckout(t, "docs/internals/checks.md")
	assert.Empty(t, unscheduled(makefile, text), "add these targets to checks.md")
	assert.Contains(t, unscheduled(makefile, strings.ReplaceAll(text, "make fuzz", "")), "fuzz",
		"the negative control")
}

// scheduledRules returns the rules of a Makefile that the gate or make nightly reaches.
func scheduledRules(makefile, gate string) string {
	makefile = strings.ReplaceAll(makefile, "\\\n", "")
	due := strings.Fields(regexp.MustCompile(`(?m)^STEPS \?= (.*)`).FindStringSubmatch(makefile)[1])
	gateStep := regexp.MustCompile(`(?m)^step .* make (\S+)`)
	for _, step := range gateStep.FindAllStringSubmatch(gate, -1) {
		due = append(due, step[1])
	}
	var rules strings.Builder
	for ; len(due) > 0; due = due[1:] {
		rule := regexp.MustCompile(`(?m)^` + regexp.QuoteMeta(due[0]) + `:([^#\n]*).*\n(\t.*\n)*`)
		if match := rule.FindStringSubmatch(makefile); match != nil {
			rules.WriteString(match[0])
			due = append(due, strings.Fields(match[1])...)
		}
	}
	return rules.String()
}

func TestTheGateOrANightRunsTheLongTestsOfAllPackages(t *testing.T) {
	t.Parallel()
	rules := scheduledRules(readCheckout(t, "Makefile"), readCheckout(t, ".ci/run"))
	for _, part := range []string{"$(OTHER_PACKAGES)", "$(SPEC_TOOLS)", "sim/sweep", " -promises"} {
		assert.Contains(t, rules, part)
	}
	assert.NotContains(t, rules, "-fuzztime", "the negative control")
}

func TestANightRunsTheManualsCommandsInEachPlace(t *testing.T) {
	t.Parallel()
	makefile := readCheckout(t, "Makefile")
	rules := scheduledRules(makefile, readCheckout(t, ".ci/run"))
	places := regexp.MustCompile(`VIEWSTAMP_DOCS=\w+`).FindAllString(makefile, -1)
	require.NotEmpty(t, places)
	for _, place := range places {
		assert.Contains(t, rules, place)
	}
}

func TestSomeTargetTurnsEachOptionalTestOn(t *testing.T) {
	t.Parallel()
	makefile, switches := readCheckout(t, "Makefile"), 0
	scheduled := scheduledRules(makefile, readCheckout(t, ".ci/run"))
	for _, file := range testFiles(t) {
		for _, match := range testSwitch.FindAllStringSubmatch(readCheckout(t, file), -1) {
			switches++
			rules := scheduled
			if slices.Contains(onDemand, match[1]) {
				rules = makefile
			}
			isSet := slices.Contains(notSwitches, match[1]) || strings.Contains(rules, match[1]+"=")
			assert.True(t, isSet, "%s reads %s, which neither the gate nor a night sets", file, match[1])
		}
	}
	assert.Positive(t, switches)
}

// testFiles returns the paths of the checkout's Go tests.
func testFiles(t *testing.T) (files []string) {
	t.Helper()
	visit := func(file string, entry fs.DirEntry, err error) error {
		if slices.Contains([]string{".git", ".ci", "out"}, file) && entry.IsDir() {
			return fs.SkipDir
		}
		if strings.HasSuffix(file, "_test.go") {
			files = append(files, file)
		}
		return err
	}
	require.NoError(t, fs.WalkDir(os.DirFS(checkout), ".", visit))
	return files
}

const stepsOfANight = `
tests:
	@echo 'DONE 10 tests, 2 skipped, 1 failure in 3.0s'; exit 1
checks:
	@echo 'PASSED: 3 of 4 checks passed, 1 skipped (not counted as passed); 1.0 s'
lab:
	@echo '5 passed, 0 failed, 2 undecided, 0 skipped'
web:
	@printf '\043 pass 6\n\043 fail 0\n'; echo 'DONE 1 tests in 1s'
search:
	@echo 'UNDECIDED: 0 of 1 checks passed, 1 undecided; 1.0 s'; exit 3
crash:
	@echo 'panic'; exit 1
both: search crash
plain:
	@printf '%s\n' '--- PASS: TestA (1s)' '--- SKIP: TestB (0s)'
nothing:
	@true
`

func TestANightGoesOnAfterAFailureAndCountsEachOutcome(t *testing.T) {
	t.Parallel()
	if _, err := exec.LookPath("make"); err != nil {
		t.Skip("this test needs make")
	}
	dir := t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(dir, "Makefile"), []byte(stepsOfANight), 0o600))
	night := func(steps ...string) (string, error) {
		arguments := append([]string{"-c", readCheckout(t, ".ci/nightly"), "nightly"}, steps...)
		command := exec.CommandContext(t.Context(), "bash", arguments...)
		command.Dir = dir
		out, err := command.CombinedOutput()
		return string(out), err
	}
	out, err := night("tests", "checks", "lab", "web", "search", "both", "plain")
	require.Error(t, err)
	assert.Regexp(t, `tests +FAILED +\S+ +7 +1 +0 +2\n`, out)
	assert.Regexp(t, `checks +partial +\S+ +3 +0 +0 +1\n`, out)
	assert.Regexp(t, `lab +undecided +\S+ +5 +0 +2 +0\n`, out)
	assert.Regexp(t, `web +passed +\S+ +7 +0 +0 +0\n`, out)
	assert.Regexp(t, `search +undecided +\S+ +0 +0 +1 +0\n`, out)
	assert.Regexp(t, `both +FAILED +\S+ +0 +1 +1 +0\n`, out)
	assert.Regexp(t, `plain +partial +\S+ +1 +0 +0 +1\n`, out)

	_, err = night("lab")
	require.EqualError(t, err, "exit status 3")
	_, err = night("web")
	require.NoError(t, err)
	out, err = night("nothing")
	require.Error(t, err)
	assert.Regexp(t, `nothing +undecided`, out)
}
