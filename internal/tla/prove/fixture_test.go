package prove

import (
	"errors"
	"maps"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/spec"
	"github.com/viewstamp/viewstamp/internal/tla/tlc"
)

func findTools(t *testing.T) *tlc.Tools {
	t.Helper()
	tools, err := tlc.Locate(t.Context())
	if _, missing := errors.AsType[*tlc.Unavailable](err); missing && !Required() {
		t.Skip("SKIPPED: ", err)
	}
	require.NoError(t, err)
	return tools
}

func findSolver(t *testing.T) *Solver {
	t.Helper()
	solver, err := LocateSolver(t.Context())
	if err != nil && !Required() {
		t.Skip("SKIPPED: ", err)
	}
	require.NoError(t, err)
	t.Cleanup(solver.Close)
	return solver
}

// moduleFiles returns the files of a module M with this body, and SetFacts.
func moduleFiles(body string) map[string][]byte {
	header := "---- MODULE M ----\nEXTENDS Integers, Sequences, FiniteSets, TLC, SetFacts\n"
	return map[string][]byte{
		"M.tla": []byte(header + body + "\n====\n"), "SetFacts.tla": spec.Files()["SetFacts.tla"],
	}
}

func parseFiles(t *testing.T, files map[string][]byte, module string) *Module {
	t.Helper()
	m, err := Parse(t.Context(), findTools(t), files, module)
	require.NoError(t, err)
	return m
}

var parsedProofs sync.Map

// proofOf returns the embedded proof of a module. Callers must not change it.
func proofOf(t *testing.T, module string) *Module {
	t.Helper()
	known, ok := parsedProofs.Load(module)
	if !ok {
		known, _ = parsedProofs.LoadOrStore(module, parseFiles(t, proofFiles(t, module), module+Suffix))
	}
	return known.(*Module)
}

func proofFiles(t *testing.T, module string) map[string][]byte {
	t.Helper()
	files, err := spec.ModuleFiles(module + Suffix)
	require.NoError(t, err)
	return files
}

// edited returns the files with a text replaced that occurs once in one of them.
func edited(
	t *testing.T, files map[string][]byte, name, old, replacement string,
) map[string][]byte {
	t.Helper()
	require.Equal(t, 1, strings.Count(string(files[name]), old), "%q in %s", old, name)
	files = maps.Clone(files)
	files[name] = []byte(strings.Replace(string(files[name]), old, replacement, 1))
	return files
}

// oneState ends the body of a module for [holdsInTLC].
const oneState = `
VARIABLE unused
Init == unused = 0
Next == UNCHANGED unused
Checked == unused = 0 => Holds`

// holdsInTLC has TLC evaluate the definition Holds of module M.
func holdsInTLC(t *testing.T, files map[string][]byte) bool {
	t.Helper()
	outcome, err := findTools(t).Check(t.Context(), tlc.Job{
		Files: files, Module: "M", Config: "INIT Init NEXT Next INVARIANT Checked", Short: true,
	})
	require.NoError(t, err)
	return outcome.Status == tlc.Clean
}
