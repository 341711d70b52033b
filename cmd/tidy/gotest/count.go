package main

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"slices"
	"strconv"
	"strings"
)

// event is a line of go test -json; see go doc test2json.
type event struct {
	Action     string
	Package    string
	ImportPath string // Of build output.
	Test       string
	Output     string
	Elapsed    float64 // Seconds.
	Key, Value string  // Of an attribute.
}

// tally is what a run of tests came to.
type tally struct {
	passed, failed int
	// skips has a line for each skipped test: package, test and reason.
	skips []string
}

// progress is what is known of one package's tests.
type progress struct {
	// output is what each test that still runs has printed. The package's own is under "".
	output map[string][]string
	failed bool
	// figures are the sums of the attributes that are numbers, by name.
	figures map[string]float64
}

// lineMaxBytes bounds a line of go test -json; one is as long as a line that a test
// prints.
const lineMaxBytes = 64 << 20

// count reads the events of go test -json to the end and prints what failed and a
// line for each package. A line that is no event is printed as it is.
func count(events io.Reader, out io.Writer) (tally, error) {
	var t tally
	packages := map[string]*progress{}
	lines := bufio.NewScanner(events)
	lines.Buffer(nil, lineMaxBytes)
	for lines.Scan() {
		var e event
		if err := json.Unmarshal(lines.Bytes(), &e); err != nil || e.Action == "" {
			fmt.Fprintln(out, lines.Text())
			continue
		}
		if packages[e.Package] == nil {
			packages[e.Package] = &progress{output: map[string][]string{}, figures: map[string]float64{}}
		}
		packages[e.Package].add(e, &t, out)
	}
	return t, lines.Err()
}

func (p *progress) add(e event, t *tally, out io.Writer) {
	switch e.Action {
	case "output":
		p.output[e.Test] = append(p.output[e.Test], e.Output)
	case "attr":
		if value, err := strconv.ParseFloat(e.Value, 64); err == nil {
			p.figures[e.Key] += value
		}
	case "build-output":
		fmt.Fprint(out, e.Output)
	case "pass", "fail", "skip":
		if e.Test == "" {
			p.endPackage(e, t, out)
		} else {
			p.endTest(e, t, out)
		}
	}
}

func (p *progress) endTest(e event, t *tally, out io.Writer) {
	switch e.Action {
	case "pass":
		t.passed++
	case "fail":
		t.failed++
		p.failed = true
		p.printOutput(e.Test, out)
	case "skip":
		t.skips = append(t.skips, fmt.Sprintf("%s %s: %s", e.Package, e.Test, reason(p.output[e.Test])))
	}
	delete(p.output, e.Test)
}

// endPackage prints the package's line. If it failed, the output of the package itself
// and of tests that never ended comes first: that is where a panic is.
func (p *progress) endPackage(e event, t *tally, out io.Writer) {
	switch e.Action {
	case "pass":
		fmt.Fprintf(out, "ok  \t%s\t%.1fs", e.Package, e.Elapsed)
		for _, name := range slices.Sorted(maps.Keys(p.figures)) {
			fmt.Fprintf(out, "\t%.10g %s", p.figures[name], strings.ReplaceAll(name, "_", " "))
		}
		fmt.Fprintln(out)
	case "fail":
		for _, test := range slices.Sorted(maps.Keys(p.output)) {
			p.printOutput(test, out)
		}
		if !p.failed {
			t.failed++
		}
		fmt.Fprintf(out, "FAIL\t%s\t%.1fs\n", e.Package, e.Elapsed)
	}
	clear(p.output)
}

func (p *progress) printOutput(test string, out io.Writer) {
	for _, text := range p.output[test] {
		if !strings.HasPrefix(text, "=== ") {
			fmt.Fprint(out, text)
		}
	}
}

// reason is what a skipped test said last, without the place in the source.
func reason(output []string) string {
	for _, text := range slices.Backward(output) {
		text = strings.TrimSpace(text)
		if text == "" || strings.HasPrefix(text, "---") || strings.HasPrefix(text, "===") {
			continue
		}
		if _, after, found := strings.Cut(text, ".go:"); found {
			if _, said, found := strings.Cut(after, ": "); found {
				return said
			}
		}
		return text
	}
	return "no reason given"
}
