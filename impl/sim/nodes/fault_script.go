package nodes

import (
	"fmt"
	"slices"
	"strconv"

	faultplan "github.com/viewstamp/viewstamp/impl/sim/nodes/internal/plan"
	"github.com/viewstamp/viewstamp/internal/testbed"
)

// Fault is one fault of a run: a line of a scenario.
type Fault struct {
	Tick int
	// Kind is one of [FeatureNames].
	Kind string
	// Where is a process (p1) or a frame (prepare p0>p2, reply p0>c3); empty for the whole cluster.
	// If there are several occasions for it in the tick, all but the first have their number (@2).
	Where string
}

// site is where a fault may happen. The zero value is the whole cluster.
type site = testbed.Site

// describeSite returns a site as [Fault].Where has it.
func describeSite(at site) string {
	name := func(i int) string {
		if i < 0 {
			return "c" + strconv.Itoa(-1-i)
		}
		return "p" + strconv.Itoa(i)
	}
	switch {
	case !at.Local:
		return ""
	case at.Command == 0:
		return name(at.From)
	}
	return fmt.Sprintf("%s %s>%s", at.Command, name(at.From), name(at.To))
}

// occasion is a kind of fault at a site.
type occasion struct {
	kind string
	at   site
}

// script takes down the faults of a run, and dictates them if the options do.
type script struct {
	// listed are the faults that happen, by tick; nil if chance decides.
	listed map[int][]Fault
	// occasions counts those of the present tick.
	occasions map[occasion]int
}

// newScript returns nil for a run whose faults nobody asks about.
func newScript(o *Options) *script {
	if !o.Scripted && !o.takeDown {
		return nil
	}
	s := &script{occasions: map[occasion]int{}}
	if o.Scripted {
		s.listed = map[int][]Fault{}
		for _, f := range o.Faults {
			s.listed[f.Tick] = append(s.listed[f.Tick], f)
		}
	}
	return s
}

// scripted says whether a fault happens of which chance says so, or not.
func (s *simulation) scripted(o occasion, hit bool) bool {
	script, now := s.script, s.schedule.Now
	script.occasions[o]++
	if !hit && len(script.listed[now]) == 0 {
		return false
	}
	f := Fault{Tick: now, Kind: o.kind, Where: describeSite(o.at)}
	if n := script.occasions[o]; n > 1 {
		f.Where += " @" + strconv.Itoa(n)
	}
	if script.listed != nil {
		hit = slices.Contains(script.listed[now], f)
	}
	if hit {
		s.result.Faults = append(s.result.Faults, f)
	}
	return hit
}

// allow switches on the kinds of fault that a scenario lists, whatever its seed has chosen.
func (p *plan) allow(faults []Fault) {
	for _, f := range faults {
		p.switchOn([]string{f.Kind})
	}
}

// switchOn gives kinds of fault that are off their lowest rate.
func (p *plan) switchOn(names []string) {
	for i := range faultplan.Features {
		f := &faultplan.Features[i]
		if rate := f.Rate(&p.rates); *rate == 0 && slices.Contains(names, f.Name) {
			*rate, p.modelled = f.Base, p.modelled && slices.Contains(modelled, f.Name)
		}
	}
}
