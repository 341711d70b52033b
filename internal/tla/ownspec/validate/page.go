package validate

import (
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/internal/steplog"
	"github.com/viewstamp/viewstamp/internal/tla/ownspec/explain"
	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
	"github.com/viewstamp/viewstamp/internal/web"
)

// WritePage draws a result on the trace page: the explained steps in the order that was found, and
// then the blocked ones. Each node has a lane. It has only the logged values; [Explain] gives a
// page with the whole states. Of its argument page, it uses the headings and the other runs.
func WritePage(w io.Writer, page explain.Page, r *Result) error {
	entries := slices.Clone(r.Explained)
	failures := []map[string]any{}
	for i, b := range r.Blocked {
		entries = append(entries, b.Entry)
		title, why := r.mark(i)
		failures = append(failures, map[string]any{
			"step": len(entries), "title": title, "why": strings.Join(why, "\n"),
		})
	}
	lanes := slices.Sorted(slices.Values(lists.Unique(lists.Map(entries, func(e Entry) string {
		return e.Lane
	}))))
	fields := lists.Filter(slices.Sorted(maps.Keys(r.Worth.Given)), func(name string) bool {
		return r.Worth.Given[name] > 0
	})
	events := [][]any{}
	for _, e := range entries {
		args := map[string]string{"line": e.Where(), "step": e.Label()}
		event := []any{0, slices.Index(lanes, e.Lane), e.Action, false, args}
		if e.Action == "" {
			event[2] = "(any step)"
		}
		for _, name := range fields {
			text := ""
			if value, ok := e.State[name]; ok {
				text = steplog.Brief(value)
			}
			event = append(event, text)
		}
		events = append(events, event)
	}
	return web.WriteTracePage(w, page.Title, page.About, map[string]any{
		"lanes": append([]string{}, lanes...), "replicas": len(lanes), "founders": len(lanes),
		"offset": 0, "groups": []string{"0"}, "fields": append([]string{}, fields...), "events": events,
		"messages": []any{}, "failures": failures, "references": map[string]any{},
		"others": page.Others, "undecided": r.reasonIfUndecided(),
	})
}

// mark returns what a page says of a blocked line. The first one also names the earlier lines that
// may be the cause.
func (r *Result) mark(blocked int) (title string, why []string) {
	b := r.Blocked[blocked]
	title = "The spec does not allow this step"
	if r.Status == runner.Undecided {
		title = "The search has not explained this step"
	}
	if b.WaitsFor != nil {
		title = "This step only waits for " + b.WaitsFor.Where()
	}
	why = append([]string{b.Summary}, b.Details...)
	if blocked == 0 {
		why = append(why, r.doubts...)
	}
	return title, why
}

func (r *Result) reasonIfUndecided() string {
	if r.Status != runner.Undecided {
		return ""
	}
	return r.Reason
}

func (r *Result) about() string {
	about := fmt.Sprintf("%s: the spec allows %d of %s", r.Status, len(r.Explained),
		web.Counted(r.Steps, "step"))
	for _, line := range r.Account.Lines() {
		about += ". " + line
	}
	return about
}
