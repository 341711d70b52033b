package nodes

import (
	"fmt"

	"github.com/viewstamp/viewstamp/internal/judge/plain"
	"github.com/viewstamp/viewstamp/internal/runtime/replica"
)

// The kinds of [Failure].
const (
	FailAgreement     = "agreement"           // Replicas executed different prepares at one op.
	FailAnswer        = "answer"              // One op had different results.
	FailExecution     = "execution"           // An op was executed twice or out of order.
	FailState         = "state"               // Equal logs gave different states.
	FailDurability    = "durability"          // An acknowledged op is missing.
	FailPromise       = "promise"             // A promised op is not on the disk.
	FailMonotone      = "monotone"            // A view or a checkpoint went backwards.
	FailDurableFirst  = "durable_before_send" // A message was sent before its view was stored.
	FailRead          = "read"                // A read was stale, or showed too much.
	FailReply         = "reply"               // A reply is impossible for its request.
	FailCorruption    = "corruption"          // A corrupt or forged frame was accepted.
	FailContradiction = "contradiction"       // A process panicked.
	FailBoot          = "boot"                // A boot failed, or recovered the wrong state.
	FailStorage       = "storage"             // The storage failed without an injected fault.
	FailBound         = "bound"               // A configured limit was exceeded.
	FailHistory       = "history"             // The clients' history is not linearizable.
	FailStalled       = "stalled"             // The cluster made no progress in time.
	FailVacuous       = "vacuous"             // Nothing was committed, injected or compared.
	FailConform       = "conform"             // The specification does not allow an event.
	FailInternal      = "internal"            // The simulator has a bug.
)

// Failure describes the first violation in a run.
type Failure struct {
	// Kind is one of the constants above.
	Kind string
	// Tick is the virtual time at which it was seen.
	Tick int
	// Text describes the violation in one line.
	Text string
	// AfterRun is set if the run itself passed, and final damage or a misuse failed afterwards.
	// Scenarios and traces do not include those.
	AfterRun bool
}

// String returns one line.
func (f Failure) String() string {
	if f.AfterRun {
		return fmt.Sprintf("%s after the run, at tick %d: %s", f.Kind, f.Tick, f.Text)
	}
	return fmt.Sprintf("%s at tick %d: %s", f.Kind, f.Tick, f.Text)
}

// Result is the verdict and the statistics of a run. Equal seeds and options give equal results.
type Result struct {
	// Seed is the run's seed.
	Seed uint64
	// Passed is set if no check failed.
	Passed bool
	// Failure is the first violation, or nil if the run passed.
	Failure *Failure
	// Ticks is the length of the whole run.
	Ticks int
	// HealedAt is the tick at which the random faults ended.
	HealedAt int
	// Operations counts the answered requests.
	Operations int
	// Committed counts the ops of all groups that some replica has executed.
	Committed int
	// Requests counts the requests in those ops that reached a state machine.
	Requests int
	// Crashes counts the crashes of processes.
	Crashes int
	// Frames counts the frames that were sent.
	Frames int
	// Comparisons counts executed ops that were compared with another execution.
	Comparisons int
	// Digest is a hash of the frames and replies, in the order in which they were sent.
	Digest uint64
	// Weather is a hash of the changes of the links.
	Weather uint64
	// Undecided is set if the history was not decided, or if no fault of Options.Only has struck.
	Undecided string
	// Judged says what each judge of the histories has decided.
	Judged plain.Counts
	// Features describes everything that the seed chose.
	Features []string
	// Chosen has the main choices as values.
	Chosen Chosen
	// Injected counts the faults and their effects, by kind.
	Injected map[string]int
	// Delivered counts the delivered frames, by kind of message.
	Delivered map[string]int
	// Replies counts the refused requests, by status.
	Replies map[string]int
	// Answers counts the results of executed requests, by kind.
	Answers map[string]int
	// Stops counts the ticks of hosts, by the reason why execution had stopped.
	Stops map[string]int
	// Merges counts the outcomes of merging the votes of a view change.
	Merges map[string]int
	// Refusals counts the inputs that a core refused, by reason.
	Refusals map[string]int
	// Hosts counts checkpoints, state transfers and other events of hosts and storage.
	Hosts map[string]int
	// Batches counts the events of ops that several requests share.
	Batches map[string]int
	// Reads counts the answered linearizable reads, by kind.
	Reads map[string]int
	// Actions counts the events that were validated against the specification, by action.
	Actions map[string]int
	// Discards counts the ranges of WALs that recovery discarded, by reason.
	Discards map[string]int
	// Ruins counts the damage that was done after the run, by kind.
	Ruins map[string]int
	// Chores counts the successful operations outside of the main histories.
	Chores map[string]int
	// Forgeries counts the frames of another history, by kind.
	Forgeries map[string]int
	// Misuses counts the faulty calls that a layer had to withstand.
	Misuses map[string]int
	// Brokers counts the events of the brokers and their clients.
	Brokers map[string]int
	// Faults lists the faults that happened, in order. It is set only for a scenario, and by
	// [Shrink].
	Faults []Fault

	// check is the function that has reported the failure.
	check string
	// eras is the number of eras that the seed or the options have chosen.
	eras int
	// options are the options of the run.
	options Options
}

func newResult(options Options) *Result {
	return &Result{
		Seed: options.Seed, Injected: map[string]int{}, Delivered: map[string]int{},
		Replies: map[string]int{}, Answers: map[string]int{}, Stops: map[string]int{},
		Merges: map[string]int{}, Refusals: map[string]int{},
		Hosts: map[string]int{}, Batches: map[string]int{}, Reads: map[string]int{},
		Actions: map[string]int{}, Discards: map[string]int{}, Ruins: map[string]int{},
		Chores: map[string]int{}, Forgeries: map[string]int{}, Misuses: map[string]int{},
		Brokers: map[string]int{}, options: options,
	}
}

// Chosen has the main choices of a seed, or the options that overrode them.
type Chosen struct {
	// Replicas is the initial number of processes.
	Replicas int
	// Groups is the number of groups with clients.
	Groups int
	// Clients is the number of clients.
	Clients int
	// Faults lists the enabled kinds of fault.
	Faults []string
	// Season is the run's profile.
	Season Season
}

// Reproduce returns the command that runs the same seed again, with its random faults.
func (r *Result) Reproduce() string { return r.options.Command() }

// String returns a short summary in one line.
func (r *Result) String() string {
	verdict := "passed"
	if r.Failure != nil {
		verdict = "failed: " + r.Failure.String()
	}
	return fmt.Sprintf("seed %d: %d ticks, %d operations, %d committed, %d crashes, %d frames, "+
		"%d comparisons, digest %016x: %s", r.Seed, r.Ticks, r.Operations, r.Committed, r.Crashes,
		r.Frames, r.Comparisons, r.Digest, verdict)
}

// statusName names a status of a reply.
func statusName(status uint32) string {
	switch status {
	case replica.StatusNotAccepted:
		return "not_accepted"
	case replica.StatusDiskFull:
		return "disk_full"
	case replica.StatusApplied:
		return "applied"
	case replica.StatusRefused:
		return "refused"
	case replica.StatusUnauthorized:
		return "unauthorized"
	case replica.StatusInvalidSession:
		return "invalid_session"
	}
	return fmt.Sprintf("status_%d", status)
}
