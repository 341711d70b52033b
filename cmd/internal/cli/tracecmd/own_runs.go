package tracecmd

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/internal/tla/ownspec/explain"
	"github.com/viewstamp/viewstamp/internal/tla/ownspec/stepper"
	"github.com/viewstamp/viewstamp/internal/tla/ownspec/validate"
	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/internal/verdict/account"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
)

// Of 500 runs, 26 may be rejected at one guard. A row for each would bury the one run that has
// another cause. So the report on several runs has each cause once, and does not grow with them.

// judged is a run with its verdict.
type judged struct {
	logRun
	result *validate.Result
	check  runner.Check
}

// cause is what the runs of one [validate.Cause] show.
type cause struct {
	validate.Cause
	Status runner.Status `json:"status"`
	Runs   int           `json:"runs"`
	// Shortest is the file or folder of the run that has the fewest steps before its rejection.
	Shortest string `json:"shortest"`
	// Checks has the names of the checks of all those runs.
	Checks []string `json:"checks"`

	shortest judged
	// paths has the file or folder of each run.
	paths []string
}

// allRuns is what several runs show together.
type allRuns struct {
	count, passed int
	causes        []*cause
	// occurred counts the steps of each action, and given those with a value of each variable.
	occurred, given map[string]int
	// neededSteps and neededRuns count those that have needed each ignored guard.
	neededSteps, neededRuns map[string]int
	// neededBy counts those steps by guard, and then by action.
	neededBy map[string]map[string]int
	account  account.Ledger
	// reasons has the first reason for each part of the account, by the part without its details.
	reasons map[account.Part]string
}

func newAllRuns() *allRuns {
	return &allRuns{
		occurred: map[string]int{}, given: map[string]int{}, neededSteps: map[string]int{},
		neededRuns: map[string]int{}, reasons: map[account.Part]string{},
		neededBy: map[string]map[string]int{},
	}
}

func addCounts(sum, more map[string]int) {
	for name, count := range more { //nolint:maporder // It only adds.
		sum[name] += count
	}
}

func (a *allRuns) add(run judged) {
	a.count++
	addCounts(a.occurred, run.result.Worth.Occurred)
	addCounts(a.given, run.result.Worth.Given)
	addCounts(a.neededSteps, run.result.Needed)
	for name := range run.result.Needed { //nolint:maporder // It only counts.
		a.neededRuns[name]++
		if a.neededBy[name] == nil {
			a.neededBy[name] = map[string]int{}
		}
		addCounts(a.neededBy[name], run.result.NeededBy[name])
	}
	a.addAccount(run.check.Supplied)
	if run.check.Status == runner.Passed {
		a.passed++
		return
	}
	key := causeOf(run)
	i := slices.IndexFunc(a.causes, func(c *cause) bool { return c.Cause == key })
	if i < 0 {
		i, a.causes = len(a.causes), append(a.causes, &cause{Cause: key, Status: run.check.Status})
	}
	c := a.causes[i]
	c.Runs, c.Checks = c.Runs+1, append(c.Checks, run.check.Name)
	c.paths = append(c.paths, run.path)
	if old := c.shortest.result; old == nil || cmp.Or(len(run.result.Explained)-len(old.Explained),
		run.result.Steps-old.Steps) < 0 {
		c.shortest, c.Shortest = run, run.path
	}
}

// causeOf returns the cause of a run that has not passed. Its account may have decided that.
func causeOf(run judged) validate.Cause {
	i := slices.IndexFunc(run.check.Supplied, func(p *account.Part) bool {
		return p.Status == account.Unchecked
	})
	if i < 0 || run.check.Status == runner.Failed || run.result.Cause.Kind == validate.CauseUndecided {
		return run.result.Cause
	}
	return validate.Undecided(run.check.Supplied[i].Kind + " " + run.check.Supplied[i].Name)
}

// addAccount merges the parts of a run. Where runs give other reasons for the same part, as with
// the line at which each is cut off, the first reason stands for all.
func (a *allRuns) addAccount(parts []*account.Part) {
	for _, p := range parts {
		key := account.Part{Kind: p.Kind, Name: p.Name, Status: p.Status}
		if p.Status == account.Checked || p.Kind == validate.KindIgnored {
			continue
		}
		merged := *p
		a.reasons[key] = cmp.Or(a.reasons[key], p.Reason)
		if p.Count > 0 {
			merged.Reason = a.reasons[key]
		} else if p.Reason != a.reasons[key] && (p.Where == "" || p.Status == account.Unchecked) {
			continue
		}
		a.account.Add(account.Ledger{Parts: []*account.Part{&merged}})
	}
}

// sort puts the rejections first, and among them those of most runs.
func (a *allRuns) sort() {
	slices.SortStableFunc(a.causes, func(x, y *cause) int {
		return cmp.Or(cmp.Compare(x.Status, y.Status), y.Runs-x.Runs) // "failed" < "undecided"
	})
}

func (c *cause) text() string {
	if c.Kind == validate.CauseUndecided {
		return fmt.Sprintf("undecided, as in: %.200s", c.shortest.check.Reason)
	}
	return c.Text
}

func (a *allRuns) json() json.RawMessage {
	causes := []cause{}
	for _, c := range a.causes {
		causes = append(causes, *c)
		causes[len(causes)-1].Text = c.text()
	}
	text, _ := json.Marshal(causes) // It has only texts and numbers.
	return text
}

func counted(count int, noun string) string {
	if count == 1 {
		return "1 " + noun
	}
	return fmt.Sprintf("%d %ss", count, noun)
}

// print shows the shortest run of each cause. The summary comes last, where a terminal shows it.
func (a *allRuns) print(report *cli.Report, spec *stepper.Stepper, ignored []stepper.Guard) {
	for i, c := range a.causes {
		report.Ahead(fmt.Sprintf("the shortest run of cause %d:", i+1))
		report.Ahead(strings.TrimSuffix(cli.Row(c.shortest.check), "\n"))
		report.Below(detail(c.shortest.result.Details))
	}
	report.Ahead(fmt.Sprintf("all %d runs:", a.count))
	report.Below(detail(slices.Concat(a.account.Lines(), a.coverage(spec),
		lists.Map(ignored, a.aboutIgnored))))
	for i, c := range a.causes {
		report.Ahead(fmt.Sprintf("cause %d, in %s: %s", i+1, counted(c.Runs, "run"),
			cli.Escape(c.text())))
		if c.Ignore != "" {
			report.Ahead("  if this is a known difference, add --ignore " + c.Ignore)
		}
	}
}

// addToPage adds the verdicts of all runs, and each cause, to the page that draws one run.
func (a *allRuns) addToPage(page *explain.Page, drawn judged) {
	failed := 0
	for i, c := range a.causes {
		if c.Status == runner.Failed {
			failed += c.Runs
		}
		lines := []string{"The shortest run is " + c.Shortest + "."}
		others := slices.DeleteFunc(slices.Clone(c.paths), func(p string) bool { return p == c.Shortest })
		if len(others) > 0 {
			lines = append(lines, "The same cause is in "+strings.Join(others, ", ")+".")
		}
		lines = append(lines, c.shortest.check.Reason)
		page.Others = append(page.Others, explain.Other{
			Title:     fmt.Sprintf("Cause %d, in %s: %s", i+1, counted(c.Runs, "run"), c.text()),
			Text:      strings.Join(append(lines, c.shortest.result.Details...), "\n"),
			IsFailure: c.Status == runner.Failed,
		})
	}
	verdicts := fmt.Sprintf("%d failed, %d passed", failed, a.passed)
	if undecided := a.count - failed - a.passed; undecided > 0 {
		verdicts += fmt.Sprintf(", %d undecided", undecided)
	}
	page.Title = fmt.Sprintf("%s: %s", counted(a.count, "run"), verdicts)
	page.About = fmt.Sprintf("This page draws only the run %s; %s", drawn.path, page.About)
}

func (a *allRuns) coverage(spec *stepper.Stepper) []string {
	list := func(names []string) string { return cmp.Or(strings.Join(names, ", "), "none") }
	absent := func(names []string, counts map[string]int) string {
		return list(lists.Filter(names, func(name string) bool { return counts[name] == 0 }))
	}
	taken := lists.Filter(spec.Leaves, func(action string) bool { return a.occurred[action] > 0 })
	return []string{
		"variables that were never logged: " + absent(spec.Variables, a.given),
		"steps by action: " + list(lists.Map(taken, func(action string) string {
			return fmt.Sprint(action, " ", a.occurred[action])
		})),
		"actions that occurred in no run: " + absent(spec.Leaves, a.occurred),
	}
}

func (a *allRuns) aboutIgnored(guard stepper.Guard) string {
	switch flag, steps := "--ignore "+guard.Name, a.neededSteps[guard.Name]; {
	case steps > 0:
		return fmt.Sprintf("%s in %s needed %s: %s", counted(steps, "step"),
			counted(a.neededRuns[guard.Name], "run"), flag, validate.ByAction(a.neededBy[guard.Name]))
	case a.passed == a.count:
		return "no step needed " + flag + ", so the flag can go"
	default:
		return "none of the steps that fit needed " + flag
	}
}
