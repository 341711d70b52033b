package tlc

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/viewstamp/viewstamp/internal/tla/tlaval"
	"github.com/viewstamp/viewstamp/internal/tla/tlccfg"
	"github.com/viewstamp/viewstamp/internal/tla/tlccover"
)

// TLC's exit statuses (tlc2.output.EC.ExitStatus).
const (
	exitClean     = 0
	exitDeadlock  = 11
	exitInvariant = 12
	exitProperty  = 13
	exitBadModule = 150
	exitBadConfig = 151
)

// verdict gathers an Outcome from TLC's output.
type verdict struct {
	config   tlccfg.Config
	outcome  Outcome
	complete bool      // TLC said that it found no error.
	errors   []message // In their order; the first is the cause.
	sany     []string  // What SANY said.
	parsing  bool
	walks    bool // The run is a simulation.
	printed  func(line string)
	log      func(line string)
	reports  int // Progress messages so far.
	// progress is the latest of them.
	progress string
	// counted is the coverage that TLC is printing, and action is the part whose expressions follow.
	counted tlccover.Report
	action  *tlccover.Action
}

var (
	violatedName = regexp.MustCompile(`^(?:Invariant|Property|Action property) (.+) is violated`)
	// unnamed is how TLC names the box of a property that is no definition of its own,
	// such as "line 304, col 17 to line 304, col 29 of module AtomicViewChange".
	unnamed   = regexp.MustCompile(`^line \d+, col \d+ to line \d+, col \d+ of module `)
	figures   = regexp.MustCompile(`([\d,]+) states generated, ([\d,]+) distinct states found`)
	queued    = regexp.MustCompile(`([\d,]+) states left on queue`)
	walked    = regexp.MustCompile(`([\d,]+) states (?:generated|checked)`)
	depth     = regexp.MustCompile(`graph search is ([\d,]+)`)
	reached   = regexp.MustCompile(`^Progress\((\d+)\)`)
	generated = regexp.MustCompile(`([\d,]+) states generated`)
	distinct  = regexp.MustCompile(`([\d,]+) distinct states found`)
	initial   = regexp.MustCompile(`: ([\d,]+) (?:distinct )?states? generated`)
)

func (v *verdict) onLine(line string) {
	if v.parsing {
		v.sany = append(v.sany, line)
	} else if v.printed != nil {
		v.printed(line)
	}
}

func (v *verdict) onMessage(m message) {
	if m.severity == severityError {
		v.errors = append(v.errors, m)
	}
	v.tell(m)
	v.takeCoverage(m)
	o := &v.outcome
	switch m.code {
	case codeTemporalAnnounced:
		o.Temporal = true
	case codeFinished:
		v.complete = v.complete || v.walks // A simulation does not say that it found no error.
	case codeWalkProgress:
		counts(walked, m.text, &o.Generated)
	case codeParsing:
		v.parsing = true
	case codeParsed:
		v.parsing = false
	case codeInvariantViolated, codeActionProperty:
		v.violated(m.text)
	case codeInvariantInitial, codePropertyInitial:
		v.violatedInitially(m)
	case codeTemporalViolated:
		o.TemporalViolation = true
	case codeDeadlock:
		o.Property = Deadlock
	case codeState:
		header, state, _ := strings.Cut(m.text, "\n")
		if strings.HasPrefix(header, "1: ") { // With -continue, TLC prints the run to an error twice.
			o.Trace = nil
		}
		v.step(stepAction(header), state)
	case codeStuttering:
		o.Stuttering = true
	case codeBackToState:
		number, _, _ := strings.Cut(m.text, ":")
		o.BackTo = parseCount(number)
	case codeInitialStates, codeInitialTwice:
		counts(initial, m.text, &o.initialGenerated)
	case codeNoError:
		v.complete = true
	case codeDepth:
		counts(depth, m.text, &o.Depth)
	case codeProgress:
		v.progress = m.text
	case codeFigures:
		counts(figures, m.text, &o.Generated, &o.Distinct)
		counts(queued, m.text, &o.Queued)
	case codeVersion:
		_, o.Version, _ = strings.Cut(oneLine(m.text), "Version ")
	}
}

// tell logs the warnings, and the progress of a run that is not over within a minute.
func (v *verdict) tell(m message) {
	switch {
	case v.log == nil:
	case m.severity == severityWarning:
		v.log("warning: " + oneLine(m.text))
	case m.code == codeProgress, m.code == codeWalkProgress:
		// TLC also reports its progress after a few seconds and at the end.
		v.reports++
		if v.reports > 2 {
			v.log(oneLine(m.text))
		}
	}
}

func (v *verdict) violated(headline string) {
	match := violatedName.FindStringSubmatch(headline)
	if match == nil || v.outcome.Property != "" {
		return
	}
	v.outcome.Property = match[1]
	if unnamed.MatchString(match[1]) {
		v.outcome.Property = v.anyProperty()
	}
}

// violatedInitially takes a violation in the first state. Of a property Init /\ [][Next]_v, TLC
// names the Init, which the user would take for their own.
func (v *verdict) violatedInitially(m message) {
	headline, state, _ := strings.Cut(m.text, "\n")
	v.violated(headline)
	isListed := slices.Contains(v.config.Names(tlccfg.Property), v.outcome.Property)
	if m.code == codePropertyInitial && !isListed {
		v.outcome.Property = v.anyProperty()
	}
	v.step("", state)
}

// anyProperty names the user's properties, for a violation of which TLC does not give the name.
func (v *verdict) anyProperty() string {
	isWatch := func(name string) bool { return strings.HasPrefix(name, watchName) }
	return strings.Join(slices.DeleteFunc(v.config.Names(tlccfg.Property), isWatch), ",")
}

// step adds a state to the trace.
func (v *verdict) step(action, text string) {
	v.outcome.Trace = append(v.outcome.Trace, newStep(action, text))
}

func newStep(action, text string) TraceStep {
	// TLC may print a value such as Nat or SUBSET S without listing it. The text still shows it.
	state, _ := tlaval.ParseState([]byte(text))
	return TraceStep{Action: action, State: state, Text: text}
}

// stepAction returns the action in the header of a state:
//
//	2: <Step_1_0 line 3, col 13 to line 3, col 30 of module Graph>
func stepAction(header string) string {
	_, inside, ok := strings.Cut(header, "<")
	if !ok || strings.HasPrefix(inside, "Initial predicate") {
		return ""
	}
	name, _, _ := strings.Cut(strings.TrimSuffix(inside, ">"), " line ")
	return name
}

// unfinished returns the outcome of a run that was killed, with the figures of its latest report.
func (v *verdict) unfinished() *Outcome {
	o := &v.outcome
	o.Status = Failed
	counts(reached, v.progress, &o.Depth)
	counts(generated, v.progress, &o.Generated)
	counts(distinct, v.progress, &o.Distinct)
	counts(queued, v.progress, &o.Queued)
	return o
}

// takeCoverage keeps the last whole printout of the coverage.
func (v *verdict) takeCoverage(m message) {
	switch m.code {
	case codeCoverageStart:
		v.counted, v.action = tlccover.Report{}, nil
	case codeActionCoverage:
		v.action = tlccover.ReadAction(m.text)
		if v.action != nil {
			v.counted = append(v.counted, v.action)
		}
	case codeInitCoverage, codeClaimCoverage:
		v.action = nil
	case codeCount, codeCountWithCost:
		if v.action != nil {
			v.action.ReadCount(m.text)
		}
	case codeCoverageEnd, codeCoverageEndLong:
		v.outcome.Counted = v.counted
	}
}

// counts sets the numbers to those of pattern's groups, if it matches.
func counts(pattern *regexp.Regexp, text string, numbers ...*int) {
	if match := pattern.FindStringSubmatch(text); match != nil {
		for i, number := range numbers {
			*number = parseCount(match[i+1])
		}
	}
}

// parseCount reads a number that may have commas between its digits.
func parseCount(text string) int {
	number, err := strconv.Atoi(strings.ReplaceAll(strings.TrimSpace(text), ",", ""))
	if err != nil {
		return 0
	}
	return number
}

// vacuous reports whether TLC found no error because there was no state to check.
func (v *verdict) vacuous() bool {
	return v.complete && !v.walks && v.outcome.Distinct == 0 &&
		len(v.config.Names("INIT", "SPECIFICATION")) > 0
}

// isTraceCut reports whether a counterexample ends before the state that breaks the invariant. To
// print the last step, TLC computes the successors of the state before it again. If another
// successor has no value, it silently stops (https://github.com/tlaplus/tlaplus/issues/810).
// With one worker, the depth of the search is the length of the whole counterexample.
func (v *verdict) isTraceCut() bool {
	o := &v.outcome
	return o.Status == Violated && !v.walks && len(v.errors) > 0 &&
		v.errors[0].code == codeInvariantViolated && len(o.Trace) < o.Depth
}

// nameTemporal says which properties the violated temporal one may be.
func (v *verdict) nameTemporal() {
	isTemporal := func(m message) bool { return m.code == codeTemporalViolated }
	if v.outcome.Property == "" && slices.ContainsFunc(v.errors, isTemporal) {
		v.outcome.Property = v.anyProperty()
	}
}

// status decides by TLC's exit status and its words together.
func (v *verdict) status(exitStatus int) Status {
	property := v.outcome.Property
	switch {
	case exitStatus == exitClean && v.complete && len(v.errors) == 0 && !v.vacuous():
		return Clean
	case exitStatus == exitDeadlock && property == Deadlock,
		exitStatus == exitInvariant && property != "",
		exitStatus == exitProperty && property != "":
		return Violated
	}
	return Failed
}
