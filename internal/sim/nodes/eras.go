package nodes

import (
	"fmt"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/sim/nodes/faultplan"
)

// A power loss tears op 344 on one node, and a peer repairs it. Later the cluster shrinks to that
// node, whose next boot takes the torn record for a lost op. No single stretch of faults finds that
// bug: a cluster that may shrink to one node can tolerate no damage.
//
// A storm therefore runs in eras. Each has its own kinds of fault, its own victims and its own goal
// for the members. The cluster must recover between two eras, but its disks keep their past.

// erasMax limits the eras of a run. They share its ticks, and each needs time for several crashes.
const erasMax = 3

// era is a stretch of random faults.
type era struct {
	// rates says how often each kind of fault happens.
	rates faultplan.Rates
	// points has the points at which the shared faults may strike.
	points pointSet
	// goal says what the operator does to the members.
	goal goal
	// smallest is the fewest voters that the operator would like to leave.
	smallest int
	// victimOrder ranks the node numbers. The first members in it become the victims.
	victimOrder []int
	// sparse is set if the era has few kinds of fault, and short delays.
	sparse bool
}

// goal is what an operator does to the members in one era.
type goal string

const (
	goalKeep   goal = "keep"   // It makes no change.
	goalChurn  goal = "churn"  // It adds, removes and replaces nodes.
	goalShrink goal = "shrink" // It removes nodes.
	goalGrow   goal = "grow"   // It adds and replaces nodes.
)

// The events of eras that Result.Injected counts.
const (
	eraPrefix    = "era_"
	eraNewVictim = eraPrefix + "new_victim"
)

var eraNames = []string{
	eraPrefix + string(goalKeep), eraPrefix + string(goalChurn), eraPrefix + string(goalShrink),
	eraPrefix + string(goalGrow), eraNewVictim,
}

// drawEras chooses the points of the first era, and the later eras.
func (p *plan) drawEras(o *Options, random random) {
	p.points = drawPoints(o, random)
	count := random.Pick(1, 2, 2, erasMax)
	if o.eras > 0 || o.Scripted || len(o.Only) > 0 {
		count = max(o.eras, 1)
	}
	if o.Calm || p.modelled || p.onPlanes || p.profile != SeasonStorm {
		return
	}
	p.drawSparse(o, random, p.typical)
	for range count - 1 {
		next := era{
			points: drawPoints(o, random), smallest: random.Pick(1, 1, 3),
			goal:        []goal{goalKeep, goalChurn, goalShrink, goalGrow}[random.IntN(4)],
			victimOrder: random.Perm(processesMax),
		}
		if p.outages && random.Chance(1, 2) { // Fewer nodes must make do with what the outages left.
			next.goal, next.smallest = goalShrink, 1
		}
		next.rates.Draw(random.Between, o.Only, false)
		next.rates.Draw(random.Between, o.Only, true)
		next.rates.Member = random.Pick(60, 120, 240)
		if next.goal == goalKeep || !p.mayChangeMembers(o) {
			next.goal, next.rates.Member = goalKeep, 0
		} else if p.votersMin == 0 {
			p.votersMin = p.shape.replicas // The operator is there from the start.
		}
		next.drawSparse(o, random, p.typical)
		p.laterEras = append(p.laterEras, next)
	}
	if p.votersMin > 0 { // A forgery assumes fixed members.
		p.rates.Forge = 0
		for i := range p.laterEras {
			p.laterEras[i].rates.Forge = 0
		}
	}
}

// drawSparse may turn an era into a sparse one, unless the options name the kinds of fault.
//
// In a usual era a group has no primary half of the time. A change of members or a state transfer
// then seldom gets far before the faults heal, and its later steps meet none. A sparse era keeps
// one kind of fault in six, and has the faults at points. Two in three changes of members get one.
// So do the eras of a typical cluster, whose clients need several requests to reach a partition.
func (e *era) drawSparse(o *Options, random random, typical bool) {
	drawn := random.Chance(1, 5) || (e.rates.Member > 0 || typical) && random.Chance(3, 5)
	e.sparse = drawn && len(o.Only) == 0
	if !e.sparse {
		return
	}
	for _, f := range faultplan.Features {
		if f.Name != faultplan.Member && random.Chance(5, 6) {
			*f.Rate(&e.rates) = 0
		}
	}
	e.rates.CrashAt, e.rates.FullAt = random.Pick(10, 40), random.Pick(0, 10, 40)
	e.rates.LeaveView = max(e.rates.LeaveView, random.Pick(5, 40))
	e.rates.Member *= 2
}

// drawPoints enables about three points in four, or all if the options name the kinds of fault.
func drawPoints(o *Options, random random) pointSet {
	drawn := pointSet(random.Uint64() | random.Uint64())
	if len(o.Only) > 0 {
		return ^pointSet(0)
	}
	return drawn
}

// faultsOn lists the kinds of fault that some era enables.
func (p *plan) faultsOn() []string {
	on := p.rates.On()
	for i := range p.laterEras {
		on = append(on, p.laterEras[i].rates.On()...)
	}
	return slices.DeleteFunc(FeatureNames(), func(name string) bool {
		return !slices.Contains(on, name)
	})
}

// describe returns a later era for Result.Features.
func (e *era) describe(number int, scripted bool) string {
	words := []string{string(e.goal)}
	if e.sparse {
		words = append(words, "sparse")
	}
	if !scripted {
		words = append(words, e.rates.On()...)
	}
	return fmt.Sprintf("era%d=%s", number, strings.Join(words, ","))
}

// runEras runs the faults of each era, and waits for the cluster to recover from them. The eras
// have equal shares of [DefaultTicks], so a shorter run is a beginning of the longer one.
func (s *simulation) runEras() {
	share := DefaultTicks / (1 + len(s.plan.laterEras))
	s.stormyShape = s.plan.shape
	s.setDelays()
	for left := s.options.Ticks; ; {
		ticks := left
		if len(s.plan.laterEras) > 0 {
			ticks = min(left, share)
		}
		for range s.ticks(ticks) {
			left--
			s.takeRespiteIfDue()
		}
		s.result.HealedAt = s.schedule.Now
		if left > 0 && s.result.Failure == nil {
			s.revealDamage()
		}
		if s.healAndWait(); left == 0 || s.result.Failure != nil {
			return
		}
		s.beginEra()
	}
}

// resumeFaults ends what heal has begun.
func (s *simulation) resumeFaults() {
	s.healed = false
	s.setDelays()
	s.beginRound()
}

// setDelays gives the network and the disks the delays of the present era.
func (s *simulation) setDelays() {
	s.plan.shape = s.stormyShape
	if s.plan.sparse {
		s.plan.shape.shortenDelays()
	}
}

// revealDamage restarts the victims, so that they find and repair their damage before other
// processes may be hit.
func (s *simulation) revealDamage() {
	for _, p := range s.processes {
		if p.hasLatentDamage() {
			p.Crash(p.damage.hidden && p.MayLosePower())
		}
	}
}

// hasLatentDamage reports whether a fault may have destroyed data that the process counts on.
func (p *process) hasLatentDamage() bool {
	return p.damage.sinceBoot || p.damage.hidden || p.mayRefuseBoot
}

// beginEra ends the pause between two eras. If a victim may still hide damage, the victims and the
// operator go on as before, and only the kinds of fault change.
func (s *simulation) beginEra() {
	next := s.plan.laterEras[0]
	s.plan.laterEras = s.plan.laterEras[1:]
	hidesDamage := slices.ContainsFunc(s.processes, (*process).hasLatentDamage)
	if hidesDamage {
		next.rates.Member = s.plan.rates.Member
	}
	s.plan.era = next
	s.resumeFaults()
	clear(s.strikes)
	if hidesDamage {
		return
	}
	s.result.Injected[eraPrefix+string(next.goal)]++
	victims := vsr.QuorumsOf(len(s.processes)).Replication - 1
	if s.operator != nil {
		victims = s.directOperator(victims)
	}
	s.replaceVictims(victims)
}

// replaceVictims excuses the present victims from the ops so far, and chooses so many new ones.
func (s *simulation) replaceVictims(count int) {
	a := &s.plan.faultLimits
	for node, victim := range a.victims {
		if victim {
			a.formerVictims[node] = true
			for _, w := range s.check.groups {
				w.excusedThrough[node] = w.last()
			}
		}
	}
	before := a.victims
	a.victims = [processesMax]bool{}
	for _, node := range s.plan.victimOrder {
		if count > 0 && s.nodes().Has(wire.ReplicaID(node)) {
			a.victims[node] = true
			count--
			if !before[node] {
				s.result.Injected[eraNewVictim]++
			}
		}
	}
}
