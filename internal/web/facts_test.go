package web_test

import (
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/internal/judge/corerun"
	"github.com/viewstamp/viewstamp/internal/util/lists"
	"github.com/viewstamp/viewstamp/model/core"
)

// This file says when a fact of sentences.js is true of a step. A fact of an unknown kind is false.

type fact struct {
	Kind, Request, Word, Detail       string
	Replica, Peer, View, Count, Total int
	Op                                int `json:",string"`
	Replicas, Ops                     []int
	Entries                           []string
	Message                           struct {
		Name, Part string
		View, Op   *int
		Ops        []int
	}
}

// claim is a fact about a step, with the states of its subject.
type claim struct {
	fact
	*step
	old, now replica
}

func (s *step) shows(f fact) bool {
	c := claim{f, s, s.before[f.Replica], s.after[f.Replica]}
	if isAction := f.Kind[0] <= 'Z'; isAction && f.Kind != "LoseBody" && c.action() == nil {
		return false
	}
	if holds := factsOfAnyRun[f.Kind]; holds != nil {
		return holds(c)
	}
	if holds := factsOfCore[f.Kind]; holds != nil && s.taken != nil {
		return holds(c, &s.was.Replicas[f.Replica], &s.taken.After.Replicas[f.Replica])
	}
	if holds := factsOfSessions[f.Kind]; holds != nil && s.frames != nil {
		return holds(c, &s.frames[max(s.number-1, 0)], &s.frames[s.number])
	}
	if holds, m := factsOfMerges[f.Kind], s.merge(); holds != nil && m != nil {
		return holds(c, m)
	}
	return false
}

// action returns the arguments of the recorded action that a fact names, or nil.
func (c claim) action() map[string]string {
	for _, a := range c.actions {
		op, hasOp := a.Args["op"]
		isOfOp := !hasOp || op == strconv.Itoa(c.Op)
		if a.Replica == c.Replica && a.Action == c.Kind && isOfOp {
			return a.Args
		}
	}
	return nil
}

func (r replica) stores(op int) bool {
	return slices.Contains(slices.Collect(maps.Values(r.bodies)), op)
}

func (r replica) has(op int, name string) bool {
	return op <= len(r.log) && r.log[op-1] == name && r.bodies[name] == op
}

func (r replica) is(status string, view int) bool { return r.status == status && r.view == view }

func (c claim) enters() bool { return c.old.view < c.View && c.now.is("view_change", c.View) }
func (c claim) adopts() bool { return c.now.is("normal", c.View) && c.now.primary != c.Replica }
func (c claim) leads() bool  { return c.now.is("normal", c.View) && c.now.primary == c.Replica }

func (c claim) executes() bool { return c.old.executed < c.Op && c.Op <= c.now.executed }

// actor returns the replica that has taken the first action of the step, after that step.
func (c claim) actor() replica {
	if len(c.actions) == 0 {
		return replica{}
	}
	return c.after[c.actions[0].Replica]
}

// holders returns the replicas that have the entry which this step of a model commits.
func (c claim) holders(among []replica) []int {
	actor, name := c.actor(), ""
	switch {
	case c.taken != nil:
		name = corerun.OpName(c.taken.After.Replicas[c.taken.Replica].Tip.Prefix(core.Op(actor.commit)))
	case actor.commit > 0 && actor.commit <= len(actor.log):
		name = actor.log[actor.commit-1]
	case c.to != nil && len(c.to.Acknowledged()) >= actor.commit && actor.commit > 0:
		name = c.to.Acknowledged()[actor.commit-1].String()
	}
	return lists.Filter(lists.Span(0, len(among)-1), func(r int) bool {
		return actor.commit > 0 && among[r].has(actor.commit, name)
	})
}

func (c claim) hasEverBeen(is func(r int, states []replica) bool, r int) bool {
	return slices.ContainsFunc(c.earlier, func(s *step) bool { return is(r, s.after) })
}

func every[T any](list []T, holds func(T) bool) bool {
	return len(list) > 0 && lists.Count(list, holds) == len(list)
}

var digits = regexp.MustCompile(`\d+`)

func numbersIn(text string) []int {
	return lists.Map(digits.FindAllString(text, -1), func(word string) int {
		n, _ := strconv.Atoi(word)
		return n
	})
}

var factsOfAnyRun = map[string]func(c claim) bool{
	"ClientRequest": func(c claim) bool {
		if c.frames != nil {
			return c.now.has(c.Op, c.Request)
		}
		return c.Op > len(c.old.log) && c.old.primary == c.Replica
	},
	"PrimaryStore": func(c claim) bool { return c.now.stores(c.Op) },
	"ReceivePrepare": func(c claim) bool {
		return len(c.now.log) >= c.Op && c.now.has(c.Op, c.now.log[c.Op-1]) == (c.Word != "header")
	},
	"PrimaryCommit":   func(c claim) bool { return c.old.commit < c.Op && c.Op <= c.now.commit },
	"ReceiveCommit":   func(c claim) bool { return c.Op <= c.now.commit },
	"WalkExecute":     claim.executes,
	"PipelineExecute": claim.executes,
	"StallTruncate":   func(c claim) bool { return len(c.now.log) < c.Op && c.Op <= len(c.old.log) },
	"RepairPrepare": func(c claim) bool {
		// A frame has only the bodies of a replica's own log, which a primary-elect has yet to replace.
		hasChosen := c.now.is("view_change", c.View) && c.now.primary == c.Replica &&
			c.now.logView < c.View
		return hasChosen == (c.Word == "chosen") && (c.now.stores(c.Op) || c.frames != nil && hasChosen)
	},
	"loses": func(c claim) bool {
		isKept := c.Op <= min(len(c.now.log), len(c.old.log)) && c.now.log[c.Op-1] == c.old.log[c.Op-1]
		return c.Op <= len(c.old.log) && slices.Equal(c.Entries, c.old.log[c.Op-1:]) && !isKept
	},
	"lostArrow":       claim.neverArrives,
	"StartViewChange": claim.enters,
	"ReceiveStartViewChange": func(c claim) bool {
		isInView := func(r int, states []replica) bool { return states[r].view == c.View }
		return c.enters() && slices.ContainsFunc(lists.Span(0, len(c.after)-1), func(r int) bool {
			return r != c.Replica && c.hasEverBeen(isInView, r)
		})
	},
	"SendDoViewChange": func(c claim) bool { return c.now.view == c.View },
	"MergeVotes": func(c claim) bool {
		return c.now.view == c.View && slices.Equal(c.Replicas, numbersIn(c.action()["quorum"]))
	},
	"BecomePrimary": func(c claim) bool {
		return c.old.status != "normal" && c.now.is("normal", c.View)
	},
	"ReceiveStartView": claim.adopts,
	"Recover":          func(c claim) bool { return c.adopts() && c.old.status != "normal" },
	"Restart":          func(c claim) bool { return c.now.executed <= c.old.executed },
	"AnswerProbe": func(c claim) bool {
		return c.taken != nil && c.taken.Peer == c.Peer || c.action()["to"] == strconv.Itoa(c.Peer)
	},
	"leads":    claim.leads,
	"changes":  func(c claim) bool { return c.now.is("view_change", c.View) },
	"recovers": func(c claim) bool { return c.now.is("recovering", c.View) },
	"follows": func(c claim) bool {
		isVoter := slices.Contains(c.now.voters, c.Replica)
		return c.adopts() && c.now.primary == c.Peer && isVoter == (c.Word == "backup") &&
			c.after[c.Peer].view >= c.View
	},
	"serves": func(c claim) bool {
		return c.adopts() && slices.Contains(c.now.voters, c.Replica) == (c.Word == "backup")
	},
	"behind": func(c claim) bool {
		return c.actor().primary == c.Peer && c.after[c.Peer].view == c.View && c.View < c.actor().view
	},
	"sends": claim.sends,
	"holders": func(c claim) bool {
		return c.Op == c.actor().commit && slices.Equal(c.Replicas, c.holders(c.after))
	},
	"formerHolders": func(c claim) bool {
		holds := func(r int, states []replica) bool { return slices.Contains(c.holders(states), r) }
		return every(c.Replicas, func(r int) bool {
			return c.hasEverBeen(holds, r) && !holds(r, c.after)
		})
	},
	"learners": func(c claim) bool {
		return c.actor().view == c.View &&
			every(c.Replicas, func(r int) bool { return !slices.Contains(c.actor().voters, r) })
	},
	"quorum": func(c claim) bool {
		q := vsr.QuorumsOf(c.Total) // The page has the sizes of the model.
		sizes := map[string]int{
			"PrimaryCommit replication": q.Replication, "MergeVotes view-change": q.ViewChange,
		}
		return c.Total == len(c.actor().voters) && c.Count == sizes[c.actions[0].Action+" "+c.Word]
	},
}

func (c claim) sends() bool {
	if c.frames != nil {
		return every(c.Replicas, func(to int) bool {
			return slices.ContainsFunc(c.sent(), func(m message) bool {
				return c.names(&m, c.Replica, to)
			})
		})
	}
	if c.to == nil {
		return false
	}
	r, v := c.Replica, c.to.View(c.Replica)
	return map[string]bool{
		"Prepare":         len(c.to.Prepares(v)) > len(c.from.Prepares(v)),
		"PrepareOK":       len(c.to.PrepareOKs(v, r)) > len(c.from.PrepareOKs(v, r)),
		"StartViewChange": c.to.StartViewChanges(v).Has(r) && !c.from.StartViewChanges(v).Has(r),
		"DoViewChange":    len(c.to.Votes(v)) > len(c.from.Votes(v)) && c.now.primary != r,
		"StartView":       len(c.to.StartViews(v)) > len(c.from.StartViews(v)),
	}[c.Message.Name]
}

// neverArrives reports whether the peer never acts on the StartView or the Prepare of this step.
func (c claim) neverArrives() bool {
	if len(c.actions) == 0 || c.frames != nil || c.actions[0].Replica != c.Replica {
		return false
	}
	view := c.now.view
	for s := c.next; s != nil; s = s.next {
		peer := s.after[c.Peer]
		acts := s.actions[0].Replica == c.Peer && peer.view == view
		switch name := s.actions[0].Action; {
		case c.Word == "StartView" && acts && name == "ReceiveStartView":
			return false
		case c.Word == "StartView" && s.taken != nil:
			write := s.taken.After.Replicas[c.Peer].Pending
			if write.Kind == core.Adopt && int(write.View) == view {
				return false
			}
		case c.Word == "Prepare" && acts && s.taken != nil && name == "BeginAppend":
			if s.taken.After.Replicas[c.Peer].Tip == c.taken.After.Replicas[c.Replica].Tip {
				return false
			}
		case c.Word == "Prepare" && acts && s.taken == nil && name == "ReceivePrepare":
			if len(peer.log) == len(c.now.log) {
				return false
			}
		}
	}
	return true
}

func (c claim) isAbout(e *core.Entry) bool { return e != nil && int(e.Op) == c.Op }

func (c claim) isAdded(was, is core.Set) bool {
	return slices.ContainsFunc(is, func(e *core.Entry) bool { return c.isAbout(e) && !was.Has(e) })
}

func (c claim) isOfLaterEpoch() bool { return c.was.First(core.View(c.View)) > 0 }

func begins(kind core.Kind) func(c claim, was, is *core.Replica) bool {
	return func(c claim, _, is *core.Replica) bool {
		return is.Pending.Kind == kind && int(is.Pending.View) == c.View
	}
}

func confirms(c claim, _, _ *core.Replica) bool {
	return c.now.view == c.View && c.taken.Peer == c.Peer
}

var factsOfCore = map[string]func(c claim, was, is *core.Replica) bool{
	"BeginAppend": func(c claim, was, is *core.Replica) bool {
		return c.isAbout(is.Tip) && was.Tip != is.Tip
	},
	"DropAppends": func(_ claim, was, is *core.Replica) bool {
		return was.Tip != was.Log && is.Tip == is.Log
	},
	"Acknowledge": func(c claim, _, is *core.Replica) bool {
		return int(c.taken.After.In(is.View).Acks[c.Replica]) >= c.Op
	},
	"BeginExecute": func(c claim, _, is *core.Replica) bool { return c.isAbout(is.Executing) },
	"BeginFill": func(c claim, was, is *core.Replica) bool {
		return c.isAdded(was.Filling, is.Filling)
	},
	"RefuseFill": func(c claim, was, is *core.Replica) bool {
		return c.isAdded(is.Filling, was.Filling)
	},
	"LoseBody": func(c claim, was, is *core.Replica) bool {
		return c.isAdded(is.Stored, was.Stored)
	},

	"RepairHeaders": func(_ claim, was, is *core.Replica) bool { return is.Base < was.Base },
	"ReceiveRead": func(c claim, _, is *core.Replica) bool {
		return len(c.taken.After.In(is.View).Reads) > len(c.was.In(is.View).Reads)
	},
	"Read": func(c claim, _, is *core.Replica) bool {
		return len(c.taken.After.In(is.View).Reads) < len(c.was.In(is.View).Reads)
	},
	"ConfirmReads":     func(c claim, _, _ *core.Replica) bool { return c.now.view == c.View },
	"BeginViewChange":  begins(core.EnterViewChange),
	"BeginAdoptMerged": begins(core.AdoptMerged),
	"BeginLead":        begins(core.Lead),
	"BeginAdopt":       begins(core.Adopt),
	"BeginEpoch": func(c claim, was, is *core.Replica) bool {
		return begins(core.EnterEpoch)(c, was, is) && c.isOfLaterEpoch()
	},
	"EnterEpoch": func(c claim, _, _ *core.Replica) bool {
		return c.now.view == c.View && c.isOfLaterEpoch()
	},
	"AdoptMerged": func(c claim, was, is *core.Replica) bool {
		return c.now.view == c.View && was.Merged != nil && is.Log == was.Merged.Log
	},
	"BeginSeal": func(c claim, _, is *core.Replica) bool {
		return c.now.view == c.View && len(is.Asked) > 0
	},
	"ConfirmSeal":    confirms,
	"ConfirmToWiped": confirms,
	"Seal": func(c claim, _, is *core.Replica) bool {
		return c.now.view == c.View && c.taken.After.In(is.View).Sealed
	},
	"Abstain":         func(c claim, _, is *core.Replica) bool { return int(is.Abstained) == c.View },
	"TakeCheckpoint":  func(c claim, _, is *core.Replica) bool { return int(is.Checkpoint) == c.Op },
	"StartTransfer":   func(c claim, _, is *core.Replica) bool { return c.isAbout(is.Fetching) },
	"AbandonTransfer": func(_ claim, _, is *core.Replica) bool { return is.Fetching == nil },
	"BeginInstall":    func(c claim, _, is *core.Replica) bool { return c.isAbout(is.Installing) },
	"Install":         func(c claim, _, is *core.Replica) bool { return int(is.Checkpoint) == c.Op },
	"Create": func(c claim, _, is *core.Replica) bool {
		return c.now.is("normal", 0) && is.Log == nil
	},
	"Damage": func(_ claim, _, is *core.Replica) bool { return is.Faults != 0 },
	"Wipe": func(_ claim, _, is *core.Replica) bool {
		return is.Wiped && len(is.Stored) == 0
	},
}

// sent returns the messages that a step of a session has put in flight.
func (s *step) sent() []message {
	return lists.Filter(s.frames[s.number].Flight, func(m message) bool {
		return !s.wasInFlight(m.ID)
	})
}

func hasID(id int) func(message) bool { return func(m message) bool { return m.ID == id } }

func (s *step) wasInFlight(id int) bool {
	return slices.ContainsFunc(s.frames[max(s.number-1, 0)].Flight, hasID(id))
}

// names reports whether a message is the one of the fact, between two replicas.
func (c claim) names(m *message, from, to int) bool {
	said := c.Message
	return m != nil && m.From == from && m.To == to &&
		strings.EqualFold(said.Name, strings.ReplaceAll(m.Kind, "_", "")) &&
		(said.Op == nil || *said.Op == m.Op) && (said.View == nil || *said.View == m.View) &&
		slices.Equal(said.Ops, m.Ops) && (said.Part == "grant") == m.Granted &&
		(m.Granted || strings.TrimPrefix(said.Part, "seal ") == m.Seal)
}

func (f *frame) drops(from, to int) bool {
	return slices.ContainsFunc(f.Drops, func(d message) bool {
		return d.Kind == "any" && d.Op == 0 && (d.From == from || d.From < 0) && d.To == to
	})
}

// vanishes says that the message of the fact has had no effect on any replica.
func vanishes(c claim, was, is *frame) bool {
	return c.names(is.Message, c.Replicas[0], c.Peer) && len(is.Events)+len(c.sent()) == 0 &&
		(is.Kind != "receive" || !was.Replicas[c.Peer].Up)
}

func answers(before, after string) func(c claim, was, is *frame) bool {
	return func(c claim, was, is *frame) bool {
		return slices.ContainsFunc(is.Replies, func(m message) bool {
			wasAnswered := m.ID <= len(was.Requests) && was.Requests[m.ID-1] == "answered"
			return m.From == c.Replica && letter(m.ID) == c.Request && is.Requests[m.ID-1] == after &&
				wasAnswered == (before == "answered")
		})
	}
}

func (c claim) records(key string) bool {
	return slices.ContainsFunc(c.actions, func(a action) bool {
		return a.Replica == c.Replica && a.Action == c.Kind && a.Args[key] == c.Word
	})
}

var factsOfSessions = map[string]func(c claim, was, is *frame) bool{
	"starts": func(c claim, _, _ *frame) bool {
		return c.number == 0 && len(c.after) == c.Count &&
			every(c.after, func(r replica) bool { return r.is("normal", 0) && len(r.log) == 0 })
	},
	"runs": func(c claim, _, is *frame) bool { return is.Command == c.Word },
	"requests": func(c claim, was, is *frame) bool {
		i := int(c.Request[0] - 'a')
		return len(was.Requests) <= i && i < len(is.Requests) && is.Replica == c.Peer
	},
	"down": func(c claim, _, is *frame) bool { return !is.Replicas[c.Peer].Up },
	"receives": func(c claim, was, is *frame) bool {
		return is.Kind == "receive" && was.Replicas[c.Replica].Up &&
			c.names(is.Message, c.Peer, c.Replica) && c.wasInFlight(is.Message.ID) == (c.Word != "copy")
	},
	"lost": vanishes,
	"blocked": func(c claim, was, is *frame) bool {
		return vanishes(c, was, is) && was.drops(c.Replicas[0], c.Peer)
	},
	"cut": func(c claim, _, is *frame) bool {
		return is.drops(c.Replicas[0], c.Replicas[1]) && is.drops(c.Replicas[1], c.Replicas[0])
	},
	"mended": func(c claim, _, is *frame) bool {
		return !is.drops(c.Replicas[0], c.Replicas[1]) && !is.drops(c.Replicas[1], c.Replicas[0])
	},
	"deaf":   func(c claim, _, is *frame) bool { return is.drops(-1, c.Peer) },
	"healed": func(_ claim, _, is *frame) bool { return len(is.Drops) == 0 },
	"crashes": func(c claim, was, is *frame) bool {
		return was.Replicas[c.Replica].Up && !is.Replicas[c.Replica].Up
	},
	"pauses":  func(c claim, _, is *frame) bool { return is.Replicas[c.Replica].Paused },
	"resumes": func(c claim, _, is *frame) bool { return !is.Replicas[c.Replica].Paused },
	"idle": func(c claim, _, is *frame) bool {
		return is.Kind == "idle" && len(c.sent())+len(is.Replies) == 0
	},
	"silent": func(c claim, _, is *frame) bool {
		return is.Replica == c.Replica && len(c.sent())+len(is.Replies) == 0
	},
	"timer": func(c claim, _, is *frame) bool {
		return is.Kind == "timer" && is.Replica == c.Replica && c.fitsTimer()
	},
	"acknowledged": claim.countsAcknowledgements,
	"uncommitted":  func(c claim, _, _ *frame) bool { return c.after[c.Peer].commit == c.Op-1 },
	"awaits":       func(c claim, _, _ *frame) bool { return len(c.now.log)+1 == c.Op },
	"sendsEach": func(c claim, _, _ *frame) bool {
		return every(c.Ops, func(op int) bool {
			c.Message.Op = &op
			return c.sends()
		})
	},
	"finishes": func(c claim, _, is *frame) bool {
		isNextLost := c.old.executed < len(c.old.log) && !c.old.stores(c.old.executed+1)
		return is.Kind == "execute" && is.Replica == c.Replica && !isNextLost
	},
	"unreadable": func(c claim, _, is *frame) bool {
		return is.Kind == "execute" && is.Replica == c.Replica && !c.old.stores(c.Op) &&
			c.now.executed == c.Op-1
	},
	"sealed": func(c claim, was, is *frame) bool {
		return c.now.view == c.View && is.Replicas[c.Replica].Sealed && !was.Replicas[c.Replica].Sealed
	},
	"withholds": func(c claim, _, _ *frame) bool {
		return !slices.ContainsFunc(c.sent(), func(m message) bool { return m.Kind == "prepare_ok" })
	},
	"cannotServe": func(c claim, _, is *frame) bool {
		r := is.Replicas[c.Replica]
		return is.Message != nil && slices.Equal(is.Message.Ops, c.Ops) && len(c.sent()) == 0 &&
			every(c.Ops, func(op int) bool {
				return op > r.Base && op <= len(c.now.log) && r.Log[op-r.Base-1].Body == "corrupt"
			})
	},
	"lacks": func(c claim, _, _ *frame) bool { return !c.now.stores(c.Op) },
	"LoseBody": func(c claim, _, _ *frame) bool {
		return c.old.stores(c.Op) && !c.now.stores(c.Op)
	},
	"Admit": func(c claim, _, is *frame) bool { return c.records("class") && c.fitsClass(is) },
	"Refuse": func(c claim, _, is *frame) bool {
		return c.records("reason") && c.fitsReason(is)
	},
	"replies":      answers("waiting", "answered"),
	"repliesAgain": answers("answered", "answered"),
	"rejects":      answers("waiting", "refused"),
	"folded": func(c claim, _, _ *frame) bool {
		return c.Count < c.number && every(c.frames[c.number-c.Count:c.number+1], func(f frame) bool {
			return f.Message != nil && f.Message.Kind == "start_view_change"
		})
	},
	"passes": func(_ claim, _, is *frame) bool {
		return len(is.Broken) == 0 &&
			every(is.Output, func(line string) bool { return strings.HasPrefix(line, "ok") })
	},
	"fails": func(c claim, _, is *frame) bool {
		return slices.Contains(is.Output, "FAILED: "+c.Word)
	},
	"violated": func(c claim, _, is *frame) bool { return is.Broken[c.Word] != "" },
}
