package verify

import (
	"context"
	"strings"
	"sync"

	"github.com/viewstamp/viewstamp/internal/drive/diskfaults"
	"github.com/viewstamp/viewstamp/internal/judge/diskeval"
	"github.com/viewstamp/viewstamp/internal/verdict/runner"
)

// singleFaultsCost estimates the CPU seconds of all single faults of one system.
const singleFaultsCost = 250

// singleFaults returns the jobs that try one of so many single faults of a node's disk. With Java,
// they also hold the node's writes and boots to Disk.tla.
func singleFaults(stride int, box Toolbox) (jobs []runner.Job) {
	var parsed struct {
		once sync.Once
		text *diskeval.Judge
		err  error
	}
	for _, system := range diskfaults.Systems() {
		job := runner.Job{
			Name: "disk/" + system.Name, Engine: runner.EngineSim, Reproduce: "viewstamp verify",
			Cost: 2 + singleFaultsCost/float64(stride),
		}
		job.Run = func(ctx context.Context) []runner.Check {
			if box.tools != nil {
				parsed.once.Do(func() { parsed.text, parsed.err = diskeval.Load(ctx, box.tools) })
			}
			if parsed.err != nil {
				return errored(job, parsed.err)
			}
			report, err := diskfaults.TryEachFault(ctx, system, diskfaults.Options{
				Stride: stride, Text: parsed.text,
			})
			if err != nil {
				return []runner.Check{runner.Interrupted(ctx, job.Name, job.Engine, job.Reproduce)}
			}
			return singleFaultChecks(job, system, &report, box)
		}
		jobs = append(jobs, job)
	}
	return jobs
}

// singleFaultChecks turns a report into a check. Without Java it adds a skipped one for the text.
func singleFaultChecks(
	job runner.Job, system *diskfaults.System, report *diskfaults.Report, box Toolbox,
) []runner.Check {
	c := job.Empty()
	c.Status, c.Figures = runner.Passed, runner.Figures{"moments": float64(len(report.Moments))}
	for outcome, count := range report.Outcomes {
		c.Figures["faults"] += float64(count)
		if strings.HasPrefix(string(outcome), "refused") {
			c.Figures["refused_boots"] += float64(count)
		}
	}
	for outcome, count := range report.Boots {
		c.Figures[figureOfBoots(outcome)] += float64(count)
	}
	for _, count := range report.Steps {
		c.Figures[FigureSteps] += float64(count)
	}
	if len(report.Failures) > 0 {
		c.Fail("%s", report.Failures[0])
		c.Detail = strings.Join(report.Failures[1:], "\n")
	} else if c.Figures["faults"] == 0 {
		c.FailVacuous("faults")
	}
	if box.tools == nil {
		return []runner.Check{c, box.without("disk/"+system.Name+"-text", job.Reproduce)}
	}
	return []runner.Check{c}
}

func figureOfBoots(outcome diskeval.Outcome) string {
	if outcome == diskeval.Best || outcome == diskeval.BestWithoutSnapshot {
		return "boots_as_in_Disk"
	}
	return "boots_more_cautious"
}
