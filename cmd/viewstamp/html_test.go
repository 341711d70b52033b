package main

import (
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
)

// internal/web/test/reports.test.mjs opens these pages in a browser.
func TestPagesMarkTheStepThatTheTerminalNames(t *testing.T) {
	t.Parallel()
	trace := filepath.Join(t.TempDir(), "trace.jsonl")
	page, report := program.Exits(t, cli.StatusPassed, "check --bug no_nonce --trace", trace, "--html",
		"-")
	assert.Contains(t, report, "PrepareOKBacked does not hold in state 12: op 1: r2 acknowledged")
	assert.Contains(t, page, `"step":11,"title":"PrepareOKBacked does not hold","why":"op 1: r2 ack`)
	assert.Contains(t, page, `(R4)"}],"offset":1`)

	page, report = program.Exits(t, cli.StatusFailed, "trace conform --html -", trace)
	assert.Contains(t, report, "explains event 11")
	assert.Regexp(t, `"step":11,"title":"The checker rejects this step".*\(R4\).*"offset":0`, page)

	for _, arguments := range [][]string{
		{"trace", "conform", "--html", trace, trace},
		{"trace", "conform", "--html", "-", trace, trace},
		{"trace", "conform", "--html", "-", "--engine", "tlc", trace},
		{"check", "--cfg", "retention", "--html", "-"},
	} {
		status, _, report := program.Do(t, arguments...)
		assert.Equal(t, 2, status, arguments)
		assert.Contains(t, report, "--html")
	}
}
