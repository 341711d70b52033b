package nodes

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/internal/runtime/record"
	"github.com/viewstamp/viewstamp/internal/runtime/replica"
	"github.com/viewstamp/viewstamp/internal/sim/testbed"
	"github.com/viewstamp/viewstamp/traces"
)

// The default length and the limits of a run.
const (
	// DefaultTicks is the default of Options.Ticks: 15 s of virtual time.
	DefaultTicks = 1500
	// processesMax limits the processes. Each has a replica of every group.
	processesMax = testbed.NodesMax
	// replicasMax bounds the first nodes of a run, and the voters. One more node can be joining.
	replicasMax = processesMax - 1
	// clientsMax limits the ordinary clients.
	clientsMax = 256
	// groupsMax limits the groups that have clients.
	groupsMax = 40
	// crampedGroups limits them in a cramped run.
	crampedGroups = 16
	// crowdedGroups is the number of awake groups from which an event loop batches their ticks.
	crowdedGroups = 32
)

// Options says what to run. The zero value of each field is its default.
type Options struct {
	// Seed decides everything that is left to chance.
	Seed uint64
	// Ticks is the length of the phase with random faults, in all its eras together.
	// Zero means [DefaultTicks].
	Ticks int
	// Replicas is the initial number of processes. If it is zero, the seed chooses.
	Replicas int
	// Groups is the number of groups with clients. If it is zero, the seed chooses.
	Groups int
	// Clients is the number of clients. If it is zero, the seed chooses.
	Clients int
	// Season is the profile of the run. If it is empty, the seed chooses, except that setting Groups,
	// Clients or Only selects a storm. A calm run ignores it.
	Season Season
	// Workload is "register" or "partition" for all groups. If it is empty, the seed chooses, and the
	// first of several groups holds the metadata. With "planes" the seed chooses too, and further
	// clients issue metadata operations and partition requests on one topic back to back.
	Workload string
	// Only lists the kinds of fault that may be enabled ([FeatureNames]). If it is empty, all may.
	Only []string
	// Calm disables all faults, and the checks that [Options.LeavesOut] names.
	Calm bool
	// Writes disables the clients' reads, so that every request goes through the log.
	Writes bool
	// Trace records the events of all replicas, if not nil.
	Trace *record.Recorder
	// Judge, if not nil, makes the validator of the run's events. The header has version 3, so the
	// events include the core's choices and the faults of the disks. It may return nil, and the run
	// is then validated against Core.tla alone. If Judge is nil, nothing checks the log that a boot
	// finds, or what a wiped replica does.
	Judge func(traces.Header) (Judge, error)
	// Defects breaks rules of the host on purpose. A check should then fail.
	Defects replica.Defects
	// Core does the same for the protocol core.
	Core vsr.Defects
	// Scripted replaces the random faults by Faults.
	Scripted bool
	// Faults lists the faults of a scenario. Each happens only if the run offers an occasion for it.
	Faults []Fault

	// eras is the number of eras. If it is zero the seed chooses, except that a scenario or Only has
	// one era.
	eras int
	// recordFaults lists the random faults in the result, for [Shrink].
	recordFaults bool
	// alone, if it is not empty, switches all but these checks off, to show what they find by
	// themselves. It has their names in promises.md.
	alone []string
}

// ignores reports whether a run continues after a check has failed. It cannot continue once a
// process has stopped permanently.
func (o *Options) ignores(kind, check string) bool {
	fatal := kind == FailInternal || slices.Contains(fatalChecks, check)
	return len(o.alone) > 0 && !fatal && !slices.Contains(o.alone, check)
}

// fatalChecks report a process that has stopped, or a phase that does not end.
var fatalChecks = []string{"guard", "handleBootError", "Work", "stall", "runLastingPhase"}

// Break enables a defect of the host or of the core. It fails if no defect has that name.
func (o *Options) Break(name string) error {
	if core, err := vsr.ParseDefect(name); err == nil {
		o.Core |= core
		return nil
	}
	defect, err := replica.ParseDefect(name)
	if err != nil {
		return fmt.Errorf("%w; or one of the core's: %s", err, strings.Join(vsr.DefectNames(), ", "))
	}
	o.Defects |= defect
	return nil
}

// LeavesOut names the checks that a run with these options skips. A calm run does not search the
// disks for each acknowledged op. So it does not check that a process can read what it has
// promised, that its disk holds that as the group's policy demands, or that a quorum's disks hold
// what a client was told.
func (o Options) LeavesOut() []string {
	if o.Calm {
		return []string{"promise_read", "promise_stored", "acknowledged_stored"}
	}
	return nil
}

// Validate returns an error if an option is out of range. The error is one line, which begins with
// the option's name.
func (o Options) Validate() error {
	_, err := o.withDefaults()
	return err
}

// withDefaults fills in the defaults, and validates the options.
func (o Options) withDefaults() (Options, error) {
	o.Ticks = cmp.Or(o.Ticks, DefaultTicks)
	switch {
	case o.Ticks < 0:
		return o, fmt.Errorf("ticks %d: expected at least 1", o.Ticks)
	case o.Replicas < 0 || o.Replicas > replicasMax:
		return o, fmt.Errorf("replicas %d: expected 1 to %d", o.Replicas, replicasMax)
	case o.Groups < 0 || o.Groups > groupsMax:
		return o, fmt.Errorf("groups %d: expected 1 to %d", o.Groups, groupsMax)
	case o.eras < 0 || o.eras > erasMax:
		return o, fmt.Errorf("eras %d: expected 1 to %d", o.eras, erasMax)
	case o.Clients < 0 || o.Clients > clientsMax:
		return o, fmt.Errorf("clients %d: expected 1 to %d", o.Clients, clientsMax)
	case o.Season != "" && !slices.Contains(profiles, o.Season):
		return o, fmt.Errorf("season %q: expected storm, rush, cramped, flooded, crowded or scattered",
			o.Season)
	case o.Workload != "" && o.Workload != workloadPlanes && workloadNamed(o.Workload) == nil:
		return o, fmt.Errorf("workload %q: expected register, partition or planes", o.Workload)
	}
	for _, name := range o.Only {
		if !slices.Contains(FeatureNames(), name) {
			return o, fmt.Errorf("only %q: expected one of %s", name,
				strings.Join(FeatureNames(), ", "))
		}
	}
	return o, nil
}

// Command returns the command line that repeats a run with these options.
func (o Options) Command() string {
	verb := fmt.Sprintf("viewstamp sim nodes --seeds %d..%d", o.Seed, o.Seed)
	return strings.Join(append([]string{verb}, o.settings()...), " --")
}

// settings returns the options that differ from their defaults, each as a flag's name and value.
func (o Options) settings() (all []string) {
	for _, flag := range []struct {
		name         string
		value, usual int
	}{
		{"ticks", o.Ticks, DefaultTicks},
		{"replicas", o.Replicas, 0},
		{"groups", o.Groups, 0},
		{"clients", o.Clients, 0},
	} {
		if flag.value != flag.usual && flag.value != 0 {
			all = append(all, fmt.Sprintf("%s %d", flag.name, flag.value))
		}
	}
	if o.Calm {
		all = append(all, "faults none")
	}
	if o.Season != "" {
		all = append(all, "season "+o.Season.String())
	}
	if o.Workload != "" {
		all = append(all, "workload "+o.Workload)
	}
	if o.Writes {
		all = append(all, "writes")
	}
	if len(o.Only) > 0 {
		all = append(all, "only "+strings.Join(o.Only, ","))
	}
	for _, name := range replica.DefectNames() {
		if defect, err := replica.ParseDefect(name); err == nil && o.Defects.Has(defect) {
			all = append(all, "defect "+name)
		}
	}
	for _, name := range vsr.DefectNames() {
		if defect, err := vsr.ParseDefect(name); err == nil && o.Core.Has(defect) {
			all = append(all, "defect "+name)
		}
	}
	return all
}

// leavesAllOpen reports whether the seed chooses the faults, the profile, the groups and the load.
func (o *Options) leavesAllOpen() bool {
	return !o.Calm && o.Workload == "" && o.Season == "" && o.Groups == 0 && o.Clients == 0 &&
		len(o.Only) == 0
}
