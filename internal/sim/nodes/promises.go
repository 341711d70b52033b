package nodes

import (
	_ "embed"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"sync"
)

// A failure says what a check has seen, but its reader also needs to know why that is wrong.
// promises.md says which promise each check guards, by the name of the check's function. The
// simulator quotes that table, and a test keeps it complete.

//go:embed promises.md
var promisesPage string

// promise is one row of the table.
type promise struct {
	// text states the promise.
	text string
	// source names its rules, invariants, or section of the guarantees.
	source string
	// checks are the functions that check it, or the tests if no run can.
	checks []string
	// mutant is a patch that those checks catch. It is empty for a test.
	mutant string
}

// allPromises returns the rows of the table.
var allPromises = sync.OnceValue(func() (all []promise) {
	row := regexp.MustCompile("(?m)^\\| (.+) \\| (.+) \\| (`.+`) \\|(.*)\\|$")
	plain := strings.NewReplacer("`", "").Replace
	for _, cells := range row.FindAllStringSubmatch(promisesPage, -1) {
		all = append(all, promise{
			text: plain(cells[1]), source: plain(cells[2]), checks: strings.Split(plain(cells[3]), ", "),
			mutant: strings.TrimSpace(plain(cells[4])),
		})
	}
	return all
})

// promiseOf returns the promise that a check guards, or nil if it checks the simulator itself.
func promiseOf(check string) *promise {
	for _, p := range allPromises() {
		if slices.Contains(p.checks, check) {
			return &p
		}
	}
	return nil
}

// closureSuffix is what the compiler adds to the name of a function for a closure or a loop in it.
var closureSuffix = regexp.MustCompile(`(\.func\d+|\.\d+|-range\d+)+$`)

// callingCheck returns the name of the function or method that has called simulation.fail.
func callingCheck() string {
	const skipped = 3 // These are Callers, this function and fail.
	var caller [1]uintptr
	runtime.Callers(skipped, caller[:])
	frame, _ := runtime.CallersFrames(caller[:]).Next()
	name := closureSuffix.ReplaceAllString(frame.Function, "")
	return name[strings.LastIndex(name, ".")+1:]
}
