package vsr

import (
	"reflect"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/wire"
)

// Each field is in the key or stands here with the reason why it decides nothing. A new field
// fails the test until it has a place.
func TestEachFieldIsInTheKeyOrDecidesNothing(t *testing.T) {
	t.Parallel()
	const inKey = "in the key"
	for of, fields := range map[reflect.Type]map[string]string{
		reflect.TypeFor[Replica](): {
			"config":        "constant, but the incarnation, which is in the key",
			"quorums":       "a function of the configuration and the view",
			"membership":    "the same",
			"rng":           "jitter only sets timers, which an explorer expires itself",
			"out":           "reset at the beginning of each Step",
			"asked":         "only sets a timer, which an explorer expires itself",
			"answeredBytes": "only sets that timer too",
			"rotation":      "an explorer sets it with the timer that it expires",
			"awaitedBelow":  "only sets that timer too",
			"unstored":      "a function of the log and the stored bodies",
			"refused":       "a metric", "outcomes": "a metric", "transfers": "a metric",
			"status": inKey, "view": inKey, "logView": inKey, "log": inKey, "bodies": inKey,
			"missing": inKey, "untrusted": inKey, "lost": inKey, "checkpoint": inKey, "rebase": inKey,
			"detached": inKey,
			"below":    inKey, "applied": inKey, "handed": inKey, "transfer": inKey,
			"commitMin": inKey, "commitMax": inKey, "executing": inKey, "declined": inKey,
			"appliedAt": "what applied says", "handedAt": "what handed says", "executed": inKey,
			"appending": inKey, "filling": inKey, "pipeline": inKey, "transition": inKey,
			"svcFrom": inKey, "votes": inKey, "vote": inKey, "merged": inKey,
			"startView": inKey, "timers": inKey, "reads": inKey,
			"queue": inKey, "stash": inKey, "preVote": inKey, "seal": inKey,
			"highestDropped": inKey, "viewChangeDoublings": "only counted ticks decide it",
		},
		reflect.TypeFor[preVote](): {
			"enabled": inKey, "suspicion": inKey, "granted": inKey,
			"stalled": "only counted ticks decide it", "awaited": "only resets stalled",
		},
		reflect.TypeFor[transition](): {
			"phase": inKey, "view": inKey, "hasLog": inKey, "log": inKey,
			"apply":   "a function of the input that began it, which the caller adds",
			"dropped": "only traces show it", "logView": "the view, or what the log's last op says",
			"voters": "a function of the configuration and the view",
		},
		reflect.TypeFor[appending](): {
			"prepare": inKey, "stored": inKey, "requests": "what the prepare says",
			"oks": inKey, "probes": inKey,
		},
		reflect.TypeFor[inFlight](): {
			"id": inKey, "prepare": inKey, "oks": inKey, "requests": "what the prepare says",
		},
		reflect.TypeFor[merged](): {
			"log": inKey, "commit": inKey, "open": inKey, "blocked": inKey, "voters": inKey,
			"unstored": "a function of the log and the stored bodies",
		},
		reflect.TypeFor[log]():          {"base": inKey, "headers": inKey, "spare": "unused memory"},
		reflect.TypeFor[storedBodies](): {"base": "the checkpoint's op", "pages": inKey},
		reflect.TypeFor[transfer](): {
			"stage": inKey, "target": inKey, "sender": inKey, "snapshot": inKey, "total": inKey,
			"stored": inKey, "storing": inKey, "delivers": inKey, "timestamp": "what the target says",
			"arriving": "an explorer delivers whole messages",
		},
		reflect.TypeFor[rebase](): {
			"next": inKey, "to": inKey, "repeat": inKey, "repeating": inKey,
		},
		reflect.TypeFor[reads](): {
			"round": inKey, "oks": inKey, "next": inKey, "asked": inKey, "confirmed": inKey,
		},
		reflect.TypeFor[waitingRead](): {"id": inKey, "index": inKey},
		reflect.TypeFor[missing]():     {"faulty": inKey, "maybeAcked": inKey},
		reflect.TypeFor[timer](): {
			"base": "only sets left", "running": inKey, "left": inKey, "attempts": inKey,
		},
		reflect.TypeFor[Executed](): {"ID": inKey, "Result": inKey, "Results": inKey},
		reflect.TypeFor[RequestResult](): {
			"Client": inKey, "Number": inKey, "Operation": inKey, "RequestChecksum": inKey,
			"Body": inKey,
		},
		reflect.TypeFor[queue](): {
			"requests": inKey, "bytes": "that of the requests", "registers": "those of the requests",
		},
	} {
		require.Len(t, fields, of.NumField(), "%v", of)
		for i := range of.NumField() {
			require.Contains(t, fields, of.Field(i).Name, "%v", of)
		}
	}
	require.Len(t, new(timers).all(), reflect.TypeFor[timers]().NumField())
}

func exploredReplica(t *testing.T, id wire.ReplicaID) *Replica {
	t.Helper()
	r := booted(t, Config{Replica: id, RecordEvents: true}, formatted)
	r.ForgetTime()
	return r
}

func TestANamedTimerRunsOutAtOnceAndNoOther(t *testing.T) {
	t.Parallel()
	r := exploredReplica(t, 0)
	before := r.AppendKey(nil)
	require.Empty(t, r.Step(Expire{Timer: TimerNone}).Messages)
	out := r.Step(Expire{Timer: TimerCommit})
	require.Len(t, out.Messages, 2)
	require.IsType(t, &wire.Commit{}, out.Messages[0].Message)
	r.ForgetTime()
	require.Equal(t, before, r.AppendKey(nil), "a heartbeat changes nothing at its sender")
}

func TestTheKeyTellsStatesApart(t *testing.T) {
	t.Parallel()
	seen := map[string]bool{}
	r := exploredReplica(t, 1)
	note := func() {
		r.ForgetTime()
		key := string(r.AppendKey(nil))
		require.False(t, seen[key])
		seen[key] = true
		require.Equal(t, key, string(r.Clone().AppendKey(nil)))
	}
	note()
	r.Step(LeaveView{})
	note()
	r.Step(SuperblockStored{Superblock: Superblock{View: 1}})
	note()
	r.Step(Receive{Message: &wire.StartViewChange{View: 1, Replica: 2}})
	note()
	r.Step(Expire{Timer: TimerNone})
	note()
}

// An explorer takes two replicas with one key for the same, so a key that omits something makes an
// exhaustive search skip states.
func TestEachOptionalPartOfTheStateChangesTheKey(t *testing.T) {
	t.Parallel()
	chain := chainOf(2)
	open := func() *merged { return &merged{open: []wire.Op{1}} }
	seen := map[string]int{}
	for i, change := range []func(*Replica){
		func(*Replica) {},
		func(r *Replica) { r.executed = &Executed{} },
		func(r *Replica) { r.executed = &Executed{Result: []byte{1}} },
		func(r *Replica) { r.pipeline = []inFlight{{}} },
		func(r *Replica) { r.pipeline = []inFlight{{prepare: chain[0]}} },
		func(r *Replica) { r.transition = &transition{view: 1} },
		func(r *Replica) { r.transition = &transition{view: 2} },
		func(r *Replica) { r.svcFrom = 1 },
		func(r *Replica) { r.vote = emptyVote(1) },
		func(r *Replica) { r.votes[0] = emptyVote(0) },
		func(r *Replica) { r.merged = open() },
		func(r *Replica) { r.merged, r.votes[0] = open(), emptyVote(0) },
		func(r *Replica) { r.startView = &wire.StartView{View: 1} },
		func(r *Replica) { r.startView = &wire.StartView{View: 2} },
	} {
		r := running(t, 1)
		change(r)
		key := string(r.AppendKey(nil))
		require.NotContains(t, seen, key, "case %d has the key of case %d", i, seen[key])
		require.Equal(t, r.transition != nil, r.InTransition())
		seen[key] = i
	}
}

func TestTheKeySortsChecksums(t *testing.T) {
	t.Parallel()
	a, b, c := wire.Checksum{Lo: 1}, wire.Checksum{Lo: 2}, wire.Checksum{Hi: 1}
	var got, want keyWriter
	got.ids([]wire.PrepareID{{Checksum: c}, {Checksum: b}, {Checksum: a}})
	want.number(3)
	for _, checksum := range []wire.Checksum{a, b, c} {
		want.id(wire.PrepareID{Checksum: checksum})
	}
	require.Equal(t, want, got)
}
