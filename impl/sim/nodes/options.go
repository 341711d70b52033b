package nodes

import (
	"fmt"
	"slices"
	"strings"

	"github.com/viewstamp/viewstamp/impl/record"
	"github.com/viewstamp/viewstamp/impl/replica"
	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/internal/testbed"
	"github.com/viewstamp/viewstamp/traces"
)

// Defaults of [Options].
const (
	DefaultTicks = 1500
	// What bounds a run: each group has a replica on each process.
	processesMax = testbed.NodesMax
	// replicasMax bounds the first nodes of a run, and the voters. One more node can be joining.
	replicasMax = processesMax - 1
	clientsMax  = 256
	groupsMax   = 16
)

// Options says what to run. The zero value of each field is its default.
type Options struct {
	// Seed decides everything that is left to chance.
	Seed uint64
	// Ticks is the length of the phase with faults; [DefaultTicks].
	Ticks int
	// Replicas, Groups and Clients: if zero, the seed chooses.
	Replicas, Groups, Clients int
	// Season is the kind of run. If empty the seed decides, or Groups, Clients and Only make it a
	// storm. Calm has none.
	Season Season
	// Workload is "register" or "partition" for all groups; if empty the seed chooses, and the first
	// of several groups is a catalogue. With "planes" the seed chooses too, and further clients issue
	// metadata operations and partition requests on one topic back to back.
	Workload string
	// Only names the kinds of fault that may be switched on ([FeatureNames]); all if empty.
	Only []string
	// Calm switches all faults off, and the checks of [Options.LeavesOut].
	Calm bool
	// Writes leaves out the clients' reads: all that they ask for goes through the log.
	Writes bool
	// Trace records the events of all replicas, if not nil.
	Trace *record.Recorder
	// Judge, if not nil, makes the validator of the run's events. The header has version 3, so the
	// events include the core's choices and the faults of the disks. It may return nil for no judge.
	Judge func(traces.Header) (Judge, error)
	// Defects and Core break rules on purpose; a check should then fail.
	Defects replica.Defects
	Core    vsr.Defects
	// Scripted says that Faults happen and no others, each if there is an occasion for it.
	Scripted bool
	Faults   []Fault

	// takeDown asks for the faults that chance decides on, in the result.
	takeDown bool
	// judgeAlone switches the other checks off, to show what the judge finds by itself.
	judgeAlone bool
}

// ignores reports whether a run goes on after a failure of a kind. It cannot go on once a process
// has stopped for good.
func (o *Options) ignores(kind string) bool {
	fatal := []string{FailConform, FailContradiction, FailBoot, FailStorage, FailStalled, FailInternal}
	return o.judgeAlone && !slices.Contains(fatal, kind)
}

// Break switches a defect of the host or of the core on. Errors: there is none of that name.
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

// LeavesOut names the checks that a run with these options does without. Disks without faults are
// not searched for each op that somebody speaks for: that a process can read what it promises, that
// its disk has it as the group's policy demands, and that a quorum's disks have what a client was
// told of.
func (o Options) LeavesOut() []string {
	if o.Calm {
		return []string{"promise_read", "promise_stored", "acknowledged_stored"}
	}
	return nil
}

// Validate returns which option is out of range, in one line that begins with its name.
func (o Options) Validate() error {
	_, err := o.withDefaults()
	return err
}

// withDefaults fills in what is zero. Errors: an option out of range.
func (o Options) withDefaults() (Options, error) {
	if o.Ticks == 0 {
		o.Ticks = DefaultTicks
	}
	switch {
	case o.Ticks < 0:
		return o, fmt.Errorf("ticks %d: expected at least 1", o.Ticks)
	case o.Replicas < 0 || o.Replicas > replicasMax:
		return o, fmt.Errorf("replicas %d: expected 1 to %d", o.Replicas, replicasMax)
	case o.Groups < 0 || o.Groups > groupsMax:
		return o, fmt.Errorf("groups %d: expected 1 to %d", o.Groups, groupsMax)
	case o.Clients < 0 || o.Clients > clientsMax:
		return o, fmt.Errorf("clients %d: expected 1 to %d", o.Clients, clientsMax)
	case o.Season != "" && !slices.Contains(seasons, o.Season):
		return o, fmt.Errorf("season %q: expected storm, rush, cramped, flooded or scattered", o.Season)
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

// Command is the command that runs the same seed again.
func (o Options) Command() string {
	verb := fmt.Sprintf("viewstamp sim nodes --seeds %d..%d", o.Seed, o.Seed)
	return strings.Join(append([]string{verb}, o.settings()...), " --")
}

// settings are the options that are not the usual ones, each as a flag's name and its value.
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
