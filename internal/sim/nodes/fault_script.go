package nodes

import (
	"fmt"
	"slices"
	"strconv"

	"github.com/viewstamp/viewstamp/internal/sim/nodes/faultplan"
	"github.com/viewstamp/viewstamp/internal/sim/testbed"
)

// Fault is one fault of a run: a line of a scenario.
type Fault struct {
	// Tick is when the fault happens.
	Tick int
	// Kind is one of [FeatureNames].
	Kind string
	// Where names a process (p1) or a frame (prepare p0>p2, reply p0>c3). It is empty for the whole
	// cluster. If the same fault could happen there several times in one tick, the second time has
	// the suffix @2, and so on.
	Where string
}

// site is where a fault may happen. The zero value is the whole cluster.
type site = testbed.Site

// describeSite formats a site as [Fault].Where.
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

// occasion is a chance for a fault to happen.
type occasion struct {
	// kind is the name of the fault.
	kind string
	// at is where it would happen.
	at site
}

// script records the faults of a run. In a scenario it also dictates them.
type script struct {
	// listed has the scenario's faults by tick. It is nil if the faults are random.
	listed map[int][]Fault
	// occasions counts how often each occasion has come up in the current tick.
	occasions map[occasion]int
}

// newScript returns nil if the faults are neither recorded nor dictated.
func newScript(o *Options) *script {
	if !o.Scripted && !o.recordFaults {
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

// scripted decides whether a fault happens, and records it. hit is the random decision, which a
// scenario overrides.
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

// allow enables the kinds of fault that a scenario lists, whatever its seed has chosen.
func (p *plan) allow(faults []Fault) {
	for _, f := range faults {
		p.switchOn([]string{f.Kind})
	}
}

// switchOn enables the named kinds of fault in all eras at their lowest rate, unless they are
// enabled already.
func (p *plan) switchOn(names []string) {
	for i := range faultplan.Features {
		f := &faultplan.Features[i]
		if !slices.Contains(names, f.Name) {
			continue
		}
		if rate := f.Rate(&p.rates); *rate == 0 {
			*rate, p.modelled = f.Base, p.modelled && slices.Contains(modelledFaults, f.Name)
		}
		for j := range p.laterEras {
			rate := f.Rate(&p.laterEras[j].rates)
			*rate = max(*rate, f.Base)
		}
	}
}
