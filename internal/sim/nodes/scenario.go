package nodes

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// scenarioHead is the first word of a scenario, after any comments.
const scenarioHead = "nodes"

// wherePattern matches a valid [Fault].Where.
var wherePattern = regexp.MustCompile(`^((p\d+|[a-z_]+ [pc]\d+>[pc]\d+)( @\d+)?)?$`)

// Scenario returns the text of the scenario that repeats this run, for [ParseScenario]. The result
// must come from [Shrink] or from a scenario. docs/internals/debug-a-seed.md describes the
// format.
func (r *Result) Scenario() string {
	var b strings.Builder
	if r.Failure != nil {
		fmt.Fprintf(&b, "# %s\n", strings.Join(strings.Fields(r.Failure.String()), " "))
	}
	fmt.Fprintf(&b, "# chosen: %s\n%s seed=%d", strings.Join(r.Features, " "), scenarioHead, r.Seed)
	for _, setting := range r.options.settings() {
		b.WriteString(" " + strings.Replace(setting, " ", "=", 1))
	}
	if r.eras > 1 {
		fmt.Fprintf(&b, " eras=%d", r.eras)
	}
	b.WriteString("\n")
	for _, f := range r.Faults {
		b.WriteString(f.String() + "\n")
	}
	return b.String()
}

// String returns the fault's line in a scenario.
func (f Fault) String() string {
	return strings.TrimSpace(fmt.Sprintf("%d %s %s", f.Tick, f.Kind, f.Where))
}

// wordsOf splits a line of a scenario, without its comment.
func wordsOf(line string) []string {
	line, _, _ = strings.Cut(line, "#")
	return strings.Fields(line)
}

// IsScenario reports whether a text begins like a scenario of this simulator.
func IsScenario(text string) bool {
	for line := range strings.Lines(text) {
		if words := wordsOf(line); len(words) > 0 {
			return words[0] == scenarioHead
		}
	}
	return false
}

// ParseScenario returns the options of the run that a scenario describes.
//
// An error is one line with the name, the line number, what was found and what was expected.
func ParseScenario(name, text string) (Options, error) {
	if !IsScenario(text) {
		return Options{}, fmt.Errorf("%s: expected a first line that begins with %q", name, scenarioHead)
	}
	var o Options
	for i, line := range strings.Split(text, "\n") {
		var err error
		switch words := wordsOf(line); {
		case len(words) == 0:
		case o.Scripted:
			err = o.parseFault(words)
		default:
			err = o.parseHead(words[1:])
		}
		if err != nil {
			return Options{}, fmt.Errorf("%s:%d: %w", name, i+1, err)
		}
	}
	return o, nil
}

// parseHead parses the settings in the first line of a scenario.
func (o *Options) parseHead(settings []string) error {
	o.Scripted = true
	numbers := map[string]*int{
		"ticks": &o.Ticks, "replicas": &o.Replicas, "groups": &o.Groups, "clients": &o.Clients,
		"eras": &o.eras,
	}
	for _, setting := range settings {
		var err error
		switch key, value, _ := strings.Cut(setting, "="); {
		case key == "seed":
			o.Seed, err = strconv.ParseUint(value, 10, 64)
		case numbers[key] != nil:
			*numbers[key], err = strconv.Atoi(value)
		case key == "season":
			o.Season = Season(value)
		case key == "workload":
			o.Workload = value
		case key == "only":
			o.Only = strings.Split(value, ",")
		case key == "defect":
			if err := o.Break(value); err != nil {
				return err
			}
		case setting == "faults=none":
			o.Calm = true
		case setting == "writes":
			o.Writes = true
		default:
			return fmt.Errorf("%q: expected seed=, ticks=, replicas=, groups=, clients=, season=, "+
				"eras=, workload=, only=, defect=, faults=none or writes", setting)
		}
		if err != nil {
			return fmt.Errorf("%q: expected a number", setting)
		}
	}
	return o.Validate()
}

// parseFault parses the line of one fault.
func (o *Options) parseFault(words []string) error {
	tick, err := strconv.Atoi(words[0])
	if err != nil || tick < 0 || len(words) < 2 {
		return fmt.Errorf("%q: expected a tick and a kind of fault", strings.Join(words, " "))
	}
	f := Fault{Tick: tick, Kind: words[1], Where: strings.Join(words[2:], " ")}
	switch {
	case o.Calm:
		return errors.New("a fault, expected none after faults=none")
	case !slices.Contains(FeatureNames(), f.Kind):
		return fmt.Errorf("%q: expected one of %s", f.Kind, strings.Join(FeatureNames(), ", "))
	case !wherePattern.MatchString(f.Where):
		return fmt.Errorf("%q: expected a process such as p1, or a frame such as prepare p0>p1", f.Where)
	}
	o.Faults = append(o.Faults, f)
	return nil
}
