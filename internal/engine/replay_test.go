package engine

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/runtime/clienttable"
	"github.com/viewstamp/viewstamp/internal/runtime/statemachine"
	"github.com/viewstamp/viewstamp/internal/storage/checkpoint"
	"github.com/viewstamp/viewstamp/internal/storage/memdisk"
	"github.com/viewstamp/viewstamp/internal/storage/statefile"
)

// A node continues from a checkpoint, while its machine may have stopped at any command. This file
// tries each such pair on one log, whose ops have several requests, shared requests and retries.

// diary is a machine in memory that lists its commands.
type diary struct {
	Commands []Command
	// now advances by a quarter of a second for each command, so that a timed batch has two.
	now time.Duration
}

// resultOf depends on the command and on its position. The command "large" gets a result that no
// reply carries.
func resultOf(data string, position int) []byte {
	if data == "large" {
		data = strings.Repeat(data, keptResultBytes)
	}
	return fmt.Append(nil, data, position)
}

func (d *diary) Apply(c Command) []byte {
	d.Commands, d.now = append(d.Commands, c), d.now+batchTime/2
	return resultOf(string(c.Data), len(d.Commands)-1)
}

func (d *diary) Snapshot(w io.Writer) error { return json.NewEncoder(w).Encode(d) }

func (d *diary) Restore(r io.Reader) error {
	d.Commands = nil
	return json.NewDecoder(r).Decode(d)
}

// diaryOnDisk is a [diary] that outlasts its node.
type diaryOnDisk struct{ *diary }

func (d diaryOnDisk) ApplyBatch(commands []Command) (results [][]byte, _ error) {
	for _, c := range commands {
		results = append(results, d.Apply(c))
	}
	return results, nil
}

func (d diaryOnDisk) AppliedIndex() (uint64, error) {
	if len(d.Commands) == 0 {
		return 0, nil
	}
	return d.Commands[len(d.Commands)-1].Index, nil
}

func (diaryOnDisk) Sync() error { return nil }

// sentRequest is a request of the log. Its client's session is the op of the same number.
type sentRequest struct {
	client, number uint64
	// commands are separated by spaces.
	commands string
}

// registers is the number of ops before those of requestsByOp.
const registers = 3

// requestsByOp repeats three requests, as their callers do after a view change.
var requestsByOp = [][]sentRequest{
	{{1, 1, "a b c"}, {2, 1, "d"}, {3, 1, "e large f"}},
	{{2, 1, "d"}, {1, 2, "g h"}, {1, 2, "g h"}, {2, 2, "i j"}},
	{{3, 1, "e large f"}},
	{{3, 2, "k l m"}},
	{{1, 3, "n"}},
}

// allCommands are those of requestsByOp, each once.
var allCommands = strings.Fields("a b c d e large f g h i j k l m n")

func (r sentRequest) submissions() (all []*submission) {
	for command := range strings.FieldsSeq(r.commands) {
		all = append(all, &submission{command: []byte(command)})
	}
	return all
}

func sampleLog() (ops []*wire.Prepare) {
	var parent wire.Checksum
	add := func(h wire.PrepareHeader, body []byte) {
		h.Op, h.Parent = wire.Op(len(ops)+1), parent
		h.Timestamp = 1<<50 + 5000*uint64(h.Op)
		p := &wire.Prepare{Header: h, Body: body}
		p.Seal()
		ops, parent = append(ops, p), p.Header.Checksum
	}
	for client := range uint64(registers) {
		add(wire.PrepareHeader{
			Operation: wire.OperationRegister, Client: wire.ClientID{Lo: client + 1},
		}, nil)
	}
	for _, requests := range requestsByOp {
		var batch []*wire.Request
		for _, r := range requests {
			m := &wire.Request{
				Client: wire.ClientID{Lo: r.client}, Session: wire.SessionNumber(r.client),
				Number: wire.RequestNumber(r.number),
			}
			m.Operation, m.Body = new(Engine).encode(r.submissions())
			m.HashBody()
			batch = append(batch, m)
		}
		add(wire.PrepareHeader{Operation: wire.OperationBatch}, wire.AppendBatch(nil, batch))
	}
	return ops
}

// replayer is an applier with the state of its machine.
type replayer struct {
	*Applier
	t     *testing.T
	diary *diary
}

// newReplayer boots from a checkpoint. A machine on disk begins with the given commands.
func newReplayer(
	t *testing.T, files statefile.Store, from *checkpoint.Snapshot, onDisk bool, stored []Command,
) *replayer {
	t.Helper()
	r := &replayer{t: t}
	r.Applier = NewApplier(func() (*Machine, error) {
		r.diary = new(diary)
		if !onDisk {
			return Adapt[Command, Traits](r.diary), nil
		}
		r.diary.Commands = slices.Clone(stored)
		return Adapt[Command, Traits](diaryOnDisk{r.diary}), nil
	}, slog.New(slog.DiscardHandler))
	require.NoError(t, r.Load(from, files))
	return r
}

// replayed returns a node that has applied some ops from the start of the log.
func replayed(t *testing.T, files statefile.Store, onDisk bool, ops []*wire.Prepare) *replayer {
	t.Helper()
	r := newReplayer(t, files, &checkpoint.Snapshot{}, onDisk, nil)
	require.NoError(t, r.Replay(ops))
	return r
}

// checkpoint relies on the machine's files, unless it is to have a copy of the state.
func (r *replayer) checkpoint(withCopy bool) *checkpoint.Snapshot {
	m := r.manifest()
	m.First, m.Omitted = r.origin.cluster, !withCopy
	if withCopy {
		written, err := r.files.Write(r.t.Context(), m, r.snapshot)
		require.NoError(r.t, err)
		m = *written
	}
	return &checkpoint.Snapshot{
		Prepare: r.last, Timestamp: r.timestamp, State: m.Encode(),
		Clients: r.table.Table().AppendSnapshot(nil),
	}
}

func newFiles() statefile.Store { return statefile.Store{Disk: memdisk.New(1)} }

// answer lets an engine apply the rest of the log and answer its callers. Each caller must get the
// result of its own command, unless the machine had that command before.
func (r *replayer) answer(from *checkpoint.Snapshot, log []*wire.Prepare, had int) {
	e := &Engine{running: context.Background()}
	e.config.Go, e.config.SnapshotSpacing = func(f func()) { f() }, spacingMax
	e.state.engine, e.state.applier = e, r.Applier
	e.sessions.byClient = map[wire.ClientID]*session{}
	for client := range uint64(registers) {
		e.sessions.bind(&session{}, wire.ClientID{Lo: client + 1})
	}
	host := statemachine.NewSessions(&e.state, sessionsConfig())
	require.NoError(r.t, host.RestoreParts(nil, from.Clients))
	for _, p := range log[from.Prepare.Op:] {
		applied, _, err := e.state.run([]*wire.Prepare{p})
		require.NoError(r.t, err)
		e.state.unexecuted = applied
		e.state.publishApplied()
		requests, answered := requestsByOp[p.Header.Op-registers-1], map[sentRequest]bool{}
		host.Decide(p, func(q *wire.Prepare, reply clienttable.Answer) {
			sent := requests[0]
			requests = requests[1:]
			if reply.Op != p.Header.Op || answered[sent] {
				return
			}
			answered[sent] = true
			in, calls := e.sessions.byClient[q.Header.Client], sent.submissions()
			in.last = q.Header.Request
			stored := [][]byte{reply.Body}
			if len(calls) > 1 {
				stored = splitParts(reply.Body)
			}
			e.distribute(calls, stored, in, reply.Op)
			for _, call := range calls {
				requireResult(r.t, call, had)
			}
		})
	}
}

func requireResult(t *testing.T, call *submission, had int) {
	t.Helper()
	position := slices.Index(allCommands, string(call.command))
	if position < had {
		require.ErrorIs(t, call.err, ErrResultLost, "command %s", call.command)
		return
	}
	require.NoError(t, call.err, "command %s", call.command)
	require.Equal(t, resultOf(string(call.command), position), call.result)
}

// A machine on disk commits each batch, and a batch may end within an op. A machine in memory gets
// such a state if it fetches the checkpoint of a peer that has just restarted (R18).
func TestACrashAfterEachCommandOfAnOpAppliesEachCommandOnce(t *testing.T) {
	t.Parallel()
	log := sampleLog()
	want := replayed(t, newFiles(), true, log).diary.Commands
	require.Len(t, want, len(allCommands))
	for i, c := range want {
		require.Equal(t, allCommands[i], string(c.Data))
	}
	for op := registers; op < len(log); op++ {
		before := replayed(t, newFiles(), true, log[:op])
		for had := len(before.diary.Commands); had <= len(want); had++ {
			t.Run(fmt.Sprintf("checkpoint at op %d, %d commands", op, had), func(t *testing.T) {
				files, own := newFiles(), before.checkpoint(false)
				finish := func(r *replayer, from *checkpoint.Snapshot) {
					r.answer(from, log, had)
					require.Equal(t, want, r.diary.Commands)
				}
				restart := func() *replayer { return newReplayer(t, files, own, true, want[:had]) }
				finish(restart(), own)

				slow := restart()
				slow.pace.now = func() uint64 { return uint64(slow.diary.now.Microseconds()) }
				finish(slow, own)

				fetched := restart().checkpoint(true)
				finish(newReplayer(t, files, fetched, true, nil), fetched)
				finish(newReplayer(t, files, fetched, false, nil), fetched)

				again := newReplayer(t, files, fetched, false, nil).checkpoint(true)
				finish(newReplayer(t, files, again, false, nil), again)
			})
		}
	}
}

// position is all that an applier derives from the log, apart from the machine's state.
type position struct {
	last      wire.PrepareID
	timestamp uint64
	header    statefile.Header
	clients   []byte
	// snapshotDue is what the last op has decided.
	snapshotDue bool
}

// positions applies some ops, and returns the position before the first and after each.
func (r *replayer) positions(ops []*wire.Prepare) (all []position) {
	note := func(due bool) {
		clients := r.table.Table().AppendSnapshot(nil)
		all = append(all, position{r.last, r.timestamp, r.header, clients, due})
	}
	note(false)
	for i := range ops {
		_, due, err := r.Run(ops[i:i+1], 2*opPosition, func(*request, []byte, bool) {})
		require.NoError(r.t, err)
		note(due)
	}
	return all
}

// The node may be new, may lag, or may even be ahead of the checkpoint that it has fetched (R21).
func TestANodeThatLoadsACheckpointAtAnyOpGoesOnAsIfItHadAppliedAll(t *testing.T) {
	t.Parallel()
	log := sampleLog()
	whole := replayed(t, newFiles(), true, nil)
	want := whole.positions(log)
	require.True(t, slices.ContainsFunc(want, func(p position) bool { return p.snapshotDue }))
	for _, onDisk := range [][2]bool{{false, false}, {true, true}, {false, true}, {true, false}} {
		for op := 1; op <= len(log); op++ {
			files := newFiles()
			fetched := replayed(t, files, onDisk[0], log[:op]).checkpoint(true)
			rest := slices.Clone(want[op:])
			rest[0].snapshotDue = false
			for own := range len(log) + 1 {
				name := fmt.Sprintf("from op %d to op %d, sender and receiver on disk: %v", own, op, onDisk)
				r := replayed(t, files, onDisk[1], log[:own])
				require.NoError(t, r.Load(fetched, files), name)
				require.Equal(t, rest, r.positions(log[op:]), name)
				require.Equal(t, whole.diary.Commands, r.diary.Commands, name)
			}
		}
	}
}
