package runner

import (
	"cmp"
	"slices"

	"github.com/viewstamp/viewstamp/internal/util/lists"
)

// Shard returns part index of count parts of a plan, counted from 1. Every job is in exactly
// one part, and equal plans give equal parts. All sections with the same Group go to one part.
//
// Shard takes the sections in order and gives each job, most expensive first, to the part
// with the least cost so far. A change to a section therefore moves no job of an earlier one.
func Shard(sections []Section, index, count int) []Section {
	loads := make([]float64, count)
	assign := func(cost float64) bool {
		part := slices.Index(loads, slices.Min(loads))
		loads[part] += cost
		return part+1 == index
	}
	groupCost := map[string]float64{}
	for _, s := range sections {
		groupCost[s.Group] += Cost(s.Jobs)
	}
	mine := map[string]bool{}
	var part []Section
	for _, s := range sections {
		if s.Group == "" && len(s.Jobs) > 0 {
			s.Jobs = pick(s.Jobs, assign)
			if len(s.Jobs) > 0 {
				part = append(part, s)
			}
			continue
		}
		if _, assigned := mine[s.Group]; !assigned {
			mine[s.Group] = assign(groupCost[s.Group])
		}
		if mine[s.Group] {
			part = append(part, s)
		}
	}
	return part
}

// pick offers the jobs to accept, most expensive first, and returns the accepted ones in their
// original order.
func pick(jobs []Job, accept func(cost float64) bool) []Job {
	order := lists.Span(0, len(jobs)-1)
	slices.SortStableFunc(order, func(a, b int) int { return cmp.Compare(jobs[b].Cost, jobs[a].Cost) })
	order = slices.DeleteFunc(order, func(i int) bool { return !accept(jobs[i].cost()) })
	slices.Sort(order)
	return lists.Map(order, func(i int) Job { return jobs[i] })
}

// Cost returns the estimated CPU seconds of the jobs.
func Cost(jobs []Job) float64 {
	sum := 0.0
	for _, job := range jobs {
		sum += job.cost()
	}
	return sum
}

func (j Job) cost() float64 { return cmp.Or(j.Cost, 1) }
