package scenario

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/runtime/statemachine"
	"github.com/viewstamp/viewstamp/internal/sim"
	"github.com/viewstamp/viewstamp/internal/sim/judged"
)

// settleMax bounds what one settle may take.
const settleMax = 100_000

// mutantNoPreVote overrides the argument pre_vote, so that a negative control differs from its
// scenario in the mutant alone.
const mutantNoPreVote = "no_pre_vote"

// mutantNoSeal switches the seals off in the same way.
const mutantNoSeal = "vote_without_seal"

// stage is what a scenario runs on: a cluster of cores.
type stage struct {
	cluster   *sim.Cluster
	out       []string
	drops     []filter
	rules     []rule
	late      []sim.Packet // kept back by rules, oldest first
	held      map[held]bool
	reads     uint64
	down      string // why the cluster is over: a core contradicted itself
	requests  int
	answered  map[wire.RequestNumber]bool
	quiet     bool              // events are not printed
	votes     map[string]string // by replica and view: the vote's frame
	second    []string          // second votes, in words
	outcomes  []string          // of each request: waiting, answered, refused or lost
	ticks     int               // run by tick and elect
	turn      int               // ticks that step has given, to one replica at a time
	stepwise  bool              // disks answer at once, and a violated invariant fails the scenario
	unsealed  bool              // a cluster that names no feature level runs at level 4
	seals     bool              // a replica votes only in a sealed view
	preVote   bool              // a replica asks a quorum before it leaves its view
	move      move              // the current step
	server    *judged.Group     // nil without the argument server
	rejection string            // the first step that Core has refused
	onStep    func(command string) error

	monitor
}

// filter says which packets a rule is about.
type filter struct {
	command  string
	from, to int // -1: any
	op       uint64
}

func (f filter) matches(p sim.Packet) bool {
	command := f.command == "any" || f.command == p.Message.Command().String()
	return command && (f.from < 0 || f.from == p.From) && (f.to < 0 || f.to == p.To) &&
		(f.op == 0 || f.op == opOf(p.Message))
}

// held is a part of a replica that stands still: its machine, its disk or its reads.
type held struct {
	replica int
	what    string
}

// run carries out the commands of one block and returns their output.
func (s *stage) run(path string, commands []command) ([]string, error) {
	s.out = nil
	for _, c := range commands {
		if err := s.do(c); err != nil {
			return nil, &FormatError{path, c.line, err.Error()}
		}
	}
	if len(s.out) == 0 {
		s.out = []string{"ok"}
	}
	return s.out, nil
}

func (s *stage) print(format string, args ...any) {
	s.out = append(s.out, fmt.Sprintf(format, args...))
}

// do carries out one command. A core that contradicts itself ends the cluster, in words.
func (s *stage) do(c command) (err error) {
	handler, known := clusterCommands[c.name]
	if !known {
		return fmt.Errorf("command %q: expected one of %s", c.name, commandNames())
	}
	if s.cluster == nil && c.name != "cluster" {
		return fmt.Errorf("command %q: expected cluster first", c.name)
	}
	if err := checkArguments(c); err != nil {
		return err
	}
	if s.down != "" && c.name != "cluster" {
		s.print("%s: the cluster is down: %s", c.name, s.down)
		s.move.Kind = c.name
		return s.endStep(c.String())
	}
	s.move = move{Kind: c.name, Replica: -1}
	_, s.quiet = c.lookup("quiet")
	defer func() {
		if r := recover(); r != nil {
			s.down, _, _ = strings.Cut(fmt.Sprint(r), ";")
			s.print("panic: %s", s.down)
			err = s.halt(c)
		}
	}()
	if err := handler(s, c); err != nil || c.name == "step" {
		return err
	}
	return s.endStep(c.String())
}

// halt ends the step in which a replica panicked. The replica still has the events of that step.
func (s *stage) halt(c command) error {
	if s.onStep == nil || s.cluster == nil {
		return nil
	}
	s.broken["Assertions"] = s.down
	if r := s.move.Replica; strings.HasPrefix(s.down, fmt.Sprintf("vsr: replica %d ", r)) &&
		s.cluster.Up(r) {
		for _, e := range s.cluster.Core(r).BootEvents() {
			if !e.Action.NeedsChoices() {
				s.move.Events = append(s.move.Events, eventOf(r, e))
			}
		}
	}
	if c.name == "step" {
		c.args = nil
	}
	return s.endStep(c.String())
}

func (s *stage) start(c command) error {
	defects := vsr.Defects(0)
	_, preVote := c.lookup("pre_vote")
	seals, err := s.wantsSeals(c)
	if err != nil {
		return err
	}
	switch name, ok := c.lookup("mutant"); {
	case name == mutantNoPreVote:
		preVote = false
	case name == mutantNoSeal:
		seals = false
	case ok:
		d, err := vsr.ParseDefect(name)
		if err != nil {
			return err
		}
		defects = d
	}
	replicas, replicasErr := c.number("replicas", 3)
	suffix, suffixErr := c.number("suffix", 0)
	chunk, chunkErr := c.number("chunk", 1<<20)
	if err := cmp.Or(replicasErr, suffixErr, chunkErr); err != nil {
		return err
	}
	_, early := c.lookup("early_prepare")
	*s = stage{
		out: s.out, held: map[held]bool{}, votes: map[string]string{},
		answered: map[wire.RequestNumber]bool{}, onStep: s.onStep, move: s.move, preVote: preVote,
		seals: seals, unsealed: s.unsealed,
		monitor: monitor{
			prepared: map[wire.Checksum]int{}, voted: map[[2]int]bool{}, damaged: map[int]bool{},
			broken: map[string]string{},
		},
	}
	timers := vsr.DefaultTimers()
	_, s.stepwise = c.lookup("stepwise")
	if s.stepwise {
		timers.HeartbeatTicks = stepwiseHeartbeatTicks
	}
	replicas, err = s.serve(c, replicas)
	if err != nil {
		return err
	}
	cluster, err := sim.NewCluster(sim.Config{
		Seed: 1, Replicas: replicas, Timers: timers, Defects: defects,
		EarlyPrepare: early, CommitFromPrepare: early, Server: s.server,
		Suffix: suffix, Checkpoints: sim.Checkpoints{ChunkBytes: chunk},
		Machine: statemachine.NewRegister, OnEvent: s.onEvent, OnReply: s.onReply,
		OnRead: s.onRead, OnReadRefused: s.onReadRefused,
	})
	if err != nil {
		return err
	}
	s.cluster, s.replicas = cluster, make([]snapshot, replicas)
	for r := range replicas {
		s.enableFeatures(r)
	}
	s.state()
	return nil
}

// enableFeatures does for a replica that has booted what its host does at a feature level. A
// cluster with the argument server does that by itself.
func (s *stage) enableFeatures(r int) {
	if s.server != nil {
		return
	}
	if s.preVote {
		s.cluster.Input(r, vsr.EnablePreVote{})
	}
	if s.seals {
		s.cluster.Input(r, vsr.EnableSeals{})
	}
}

// settle delivers and finishes what is under way, first come first served.
func (s *stage) settle() error {
	for range settleMax {
		if !s.settleOne() {
			return nil
		}
	}
	return fmt.Errorf("the cluster does not settle within %d steps", settleMax)
}

func (s *stage) settleOne() bool {
	for r := range s.cluster.Replicas() {
		switch {
		case s.finishIO(r):
			return true
		case s.cluster.Executes(r) > 0 && !s.held[held{r, "machine"}]:
			s.cluster.FinishExecute(r)
			return true
		}
	}
	packets := s.cluster.Packets()
	if len(packets) == 0 {
		return false
	}
	kind := s.move.Kind
	s.arrive(packets[0])
	s.move.Kind, s.move.Message = kind, nil // The step is the command, not its last packet.
	return true
}

// arrive ends the flight of a packet: a filter drops or holds it, or its receiver gets it.
func (s *stage) arrive(p sim.Packet) {
	s.cluster.Drop(p.Number)
	s.watchVote(p)
	s.move.Kind, s.move.Replica, s.move.Message = "receive", p.To, messageOf(p)
	switch {
	case s.dropped(p):
		s.move.Kind = "blocked"
		if interesting(p.Message) && !s.quiet {
			s.print("%s dropped", packetText(p))
		}
	case s.kept(p):
		s.move.Kind = "delayed"
	default:
		s.cluster.Deliver(p)
	}
}

func (s *stage) dropped(p sim.Packet) bool {
	return slices.ContainsFunc(s.drops, func(f filter) bool { return f.matches(p) })
}

// opOf is the op that a message speaks of, 0 if of none.
func opOf(m wire.Message) uint64 {
	switch m := m.(type) {
	case *wire.Prepare:
		return uint64(m.Header.Op)
	case *wire.RepairPrepare:
		return uint64(m.Prepare.Header.Op)
	case *wire.PrepareOK:
		return uint64(m.Op)
	case *wire.Request, *wire.Reply, *wire.Commit, *wire.StartViewChange, *wire.DoViewChange,
		*wire.StartView, *wire.RequestStartView, *wire.RequestPrepares, *wire.ConfirmView,
		*wire.ConfirmViewOK, *wire.RequestCheckpoint, *wire.CheckpointChunk,
		*wire.PreVote, *wire.Heartbeat, *wire.Relay:
	}
	return 0
}

// interesting says whether the loss of a message is worth a line: heartbeats and repeated
// questions are not.
func interesting(m wire.Message) bool { return opOf(m) != 0 }

func packetText(p sim.Packet) string {
	text := fmt.Sprintf("r%d -> r%d %s", p.From, p.To, p.Message.Command())
	if op := opOf(p.Message); op != 0 {
		text += fmt.Sprintf(" op=%d", op)
	}
	return text
}

// watchVote notes each DoViewChange: a replica has one vote a view (iggy#3767).
func (s *stage) watchVote(p sim.Packet) {
	vote, ok := p.Message.(*wire.DoViewChange)
	if !ok {
		return
	}
	key := fmt.Sprintf("r%d in view %d", vote.Replica, vote.View)
	first, voted := s.votes[key]
	s.votes[key] = string(p.Frame)
	if voted && first != string(p.Frame) {
		s.second = append(s.second, key)
		s.print("r%d votes a second time in view %d, now with head %d", vote.Replica, vote.View,
			len(vote.Headers))
	}
}

func (s *stage) onReply(replica int, reply *wire.Reply) {
	if reply.Client.IsZero() {
		return // It answers a change of voters.
	}
	s.outcomes[reply.Number-1] = "refused"
	if reply.Status == 0 {
		s.answered[reply.Number], s.outcomes[reply.Number-1] = true, "answered"
	}
	s.move.Replies = append(s.move.Replies, message{
		ID: int(reply.Number), Kind: "reply", From: replica, To: -1, Op: uint64(reply.Op),
	})
}

func (s *stage) onEvent(replica int, e vsr.Event) {
	s.watchEvent(replica, e)
	s.move.Events = append(s.move.Events, eventOf(replica, e))
	if text := eventText(e); text != "" && !s.quiet {
		s.print("r%d %s", replica, text)
	}
}

// eventText is an event for the output: all actions, and how prepares were admitted unless
// that is plain from the action which follows.
func eventText(e vsr.Event) string {
	switch e.Action { //nolint:exhaustive // the others are about one op
	case vsr.EventRefuse:
		return ""
	case vsr.EventAdmit:
		if e.Class == vsr.AdmitNext || e.Class == vsr.RefuseDuplicate {
			return ""
		}
		return fmt.Sprintf("admit op=%d %s", e.Op, e.Class)
	case vsr.ActionMergeVotes:
		return fmt.Sprintf("%s view=%d quorum=%v op=%d commit=%d", e.Action, e.View, e.Quorum,
			e.Op, e.Commit)
	case vsr.ActionBecomePrimary, vsr.ActionReceiveStartView, vsr.ActionRecover:
		return fmt.Sprintf("%s view=%d op_head=%d commit=%d hollow=%v", e.Action, e.View,
			e.After.OpHead, e.After.CommitMax, e.After.Hollow)
	case vsr.ActionRestart:
		return fmt.Sprintf("%s view=%d log_view=%d op_head=%d", e.Action, e.After.View,
			e.After.LogView, e.After.OpHead)
	case vsr.ActionReceiveCommit:
		return fmt.Sprintf("%s commit=%d", e.Action, e.Commit)
	case vsr.ActionAnswerProbe:
		return fmt.Sprintf("%s to=r%d op_head=%d commit=%d", e.Action, e.To, e.Op, e.Commit)
	case vsr.ActionStartViewChange, vsr.ActionReceiveStartViewChange,
		vsr.ActionSendDoViewChange:
		return fmt.Sprintf("%s view=%d", e.Action, e.View)
	}
	return string(e.Action) + " op=" + strconv.FormatUint(uint64(e.Op), 10)
}
