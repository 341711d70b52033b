package spectest_test

import (
	"slices"
	"testing"

	"github.com/viewstamp/viewstamp/spectest"
)

// A replica must ignore an update that is older than its version.
const lossy = `
VARIABLES latest, version, msgs
Init == latest = 0 /\ version = 0 /\ msgs = {}
Publish == /\ latest < 2 /\ latest' = latest + 1
           /\ msgs' = msgs \cup {[version |-> latest + 1]} /\ UNCHANGED version
Install(m) == m.version > version /\ version' = m.version /\ UNCHANGED <<latest, msgs>>
Lose(m) == msgs' = msgs \ {m} /\ UNCHANGED <<latest, version>>
Next == Publish \/ \E m \in msgs : Install(m) \/ Lose(m)`

func newReplica(goesBack bool) func() spectest.Driver {
	type update struct{ Version int }
	return func() spectest.Driver {
		var s struct{ Latest, Version int }
		return driverOf(&s, map[string]any{
			"Publish": func() update { s.Latest++; return update{s.Latest} },
			"Install": func(m update) {
				if m.Version > s.Version || goesBack {
					s.Version = m.Version
				}
			},
			"Lose": nil,
		})
	}
}

func TestALossyNetworkStillOffersStaleMessages(t *testing.T) {
	t.Parallel()
	o := spectest.Options{Network: "msgs", Assume: names("Publish")}
	runTrials(t, map[string]trial{
		"wrong": {body: lossy, start: newReplica(true), options: o, fails: "m.version > version"},
		"right": {body: lossy, start: newReplica(false), options: o, omits: "not tested", isLong: true},
	})
}

const bank = `
VARIABLE balance
Init == balance = <<2, 2>>
Transfer(a, b, n) == /\ a # b
                     /\ n > 0
                     /\ n <= balance[a]
                     /\ balance' = [balance EXCEPT ![a] = @ - n, ![b] = @ + n]
Next == \E a, b \in 1..2, n \in -1..2 : Transfer(a, b, n)`

// newBank returns a bank whose type of amounts refuses -1.
func newBank(checksAccounts bool) func() spectest.Driver {
	return func() spectest.Driver {
		s := struct{ Balance []uint }{[]uint{2, 2}}
		return driverOf(&s, map[string]any{"Transfer": func(a, b int, n uint) error {
			if n == 0 || n > s.Balance[a-1] || checksAccounts && a == b {
				return errRefused
			}
			s.Balance[a-1], s.Balance[b-1] = s.Balance[a-1]-n, s.Balance[b-1]+n
			return nil
		}})
	}
}

const follows = `
VARIABLES users, follows
Init == users = {1, 2} /\ follows = {}
Follow(a, b) == a # b /\ follows' = follows \cup {<<a, b>>} /\ UNCHANGED users
Next == \E a, b \in users : Follow(a, b)`

func newFollowers() spectest.Driver {
	pairs := map[[2]int]bool{}
	return driverOf(map[string]any{"users": []int{1, 2}, "follows": pairs},
		map[string]any{"Follow": func(a, b int) { pairs[[2]int{a, b}] = true }})
}

func TestAGuardOnArgumentsAloneIsTested(t *testing.T) {
	t.Parallel()
	runTrials(t, map[string]trial{
		"right": {body: bank, start: newBank(true), omits: "not tested"},
		"wrong": {
			body: bank, start: newBank(false), fails: "is false: a # b",
			logs: "add Options.Assume with that text",
		},
		"assumed": {
			body: bank, start: newBank(false), options: spectest.Options{Assume: names("a # b")},
			isLong: true,
		},
		"from the state": {body: follows, start: newFollowers, fails: "a # b", isLong: true},
	})
}

const (
	fromEmptySet = `VARIABLE free
Init == free = {1, 2}
Take == \E s \in free : free' = free \ {s}
Fill == free' = {1, 2}
Next == Take \/ Fill`
	guardedChoice = `VARIABLE free
Init == free = {1, 2}
Take == \E s \in 1..2 : s \in free /\ free' = free \ {s}
Fill == free' = {1, 2}
Next == Take \/ Fill`
)

func newPool(checksEmpty bool) func() spectest.Driver {
	return func() spectest.Driver {
		s := struct{ Free []int }{[]int{1, 2}}
		return driverOf(&s, map[string]any{
			"Fill": func() { s.Free = []int{1, 2} },
			"Take": func() error {
				if checksEmpty && len(s.Free) == 0 {
					return errRefused
				}
				s.Free = s.Free[1:]
				return nil
			},
		})
	}
}

func TestAConditionThatLeadsToFalseIsAGuard(t *testing.T) {
	t.Parallel()
	counting := func(step string, limit int, failure string) trial {
		return trial{
			body:  "VARIABLE x\nInit == x = 0\nInc == " + step + "\nNext == Inc \\/ Inc",
			fails: failure, isLong: failure == "",
			start: func() spectest.Driver {
				var s struct{ X int }
				return driverOf(&s, map[string]any{"Inc": func() { s.X = min(s.X+1, limit) }})
			},
		}
	}
	const bounded = "IF x < 3 THEN x' = x + 1 ELSE FALSE"
	assumed := counting(bounded, 9, "")
	assumed.options.Assume = names("x")
	runTrials(t, map[string]trial{
		"wrong":   counting(bounded, 9, "is false: "+bounded),
		"a case":  counting("CASE x = 3 -> FALSE [] OTHER -> x' = x + 1", 9, "is false: CASE"),
		"right":   counting(bounded, 3, ""),
		"assumed": assumed,
	})
}

func TestAnActionWithoutAChoiceIsForbidden(t *testing.T) {
	t.Parallel()
	chosen := spectest.Options{Assume: names("s")}
	runTrials(t, map[string]trial{
		"empty set": {body: fromEmptySet, start: newPool(false), fails: "is empty: free", logs: "panic"},
		"guard":     {body: guardedChoice, start: newPool(false), options: chosen, fails: `s \in free`},
		"right":     {body: fromEmptySet, start: newPool(true), isLong: true},
		"no message to pass": {isLong: true, options: spectest.Options{Network: "msgs"}, body: `
VARIABLES last, msgs
Init == last = 0 /\ msgs = {1, 2}
Receive == \E m \in msgs : last' = m /\ msgs' = msgs \ {m}
Next == Receive \/ Receive`, start: func() spectest.Driver {
			var s struct{ Last int }
			return driverOf(&s, map[string]any{"Receive": func(with struct{ M int }) { s.Last = with.M }})
		}},
	})
}

// One handler counts its refusals, and the driver does not show that count before the third one.
const oneHandler = `
VARIABLES owner, misses, alarm, msgs
Init == owner = 0 /\ misses = 0 /\ alarm = FALSE /\ msgs = [from : 1..2]
Grant(m) == owner = 0 /\ owner' = m.from /\ UNCHANGED <<misses, alarm, msgs>>
Refuse(m) == /\ owner # 0 /\ misses' = (misses + 1) % 3 /\ alarm' = (misses = 2)
             /\ UNCHANGED <<owner, msgs>>
Next == \E m \in msgs : Grant(m) \/ Refuse(m)`

func newHandler() spectest.Driver {
	var s struct {
		Owner int
		Alarm bool
	}
	misses := 0
	handle := func(m struct{ From int }) {
		if s.Owner == 0 {
			s.Owner = m.From
		} else {
			s.Alarm, misses = misses == 2, (misses+1)%3
		}
	}
	return driverOf(&s, map[string]any{"Grant": handle, "Refuse": handle})
}

const jobs = `
VARIABLE running
Init == running = {}
Start(j) == j \notin running /\ running' = running \cup {j}
Stop(j) == j \in running /\ running' = running \ {j}
Next == \E j \in [id : 1..2] : Start(j) \/ Stop(j)`

// newJobs returns code that refuses nothing.
func newJobs() spectest.Driver {
	type job struct{ ID int }
	s := struct{ Running map[job]bool }{map[job]bool{}}
	return driverOf(&s, map[string]any{
		"Start": func(j job) error { s.Running[j] = true; return nil },
		"Stop":  func(j job) error { delete(s.Running, j); return nil },
	})
}

func TestAForbiddenInputMayBeTheStepOfAnotherFunction(t *testing.T) {
	t.Parallel()
	runTrials(t, map[string]trial{
		"one handler": {
			body: oneHandler, start: newHandler, logs: "a forbidden Grant was answered like Refuse",
			options: spectest.Options{Network: "msgs", Hidden: names("misses")},
		},
		"neither step": {body: jobs, start: newJobs, fails: "must be refused", isLong: true},
	})
}

func newLamp() spectest.Driver {
	var s struct{ Lamp bool }
	return driverOf(&s, map[string]any{
		"On": func(any) { s.Lamp = true }, "Off": func(any) { s.Lamp = false },
	})
}

func TestAGuardThatNoInputTestsIsListed(t *testing.T) {
	t.Parallel()
	o := spectest.Options{Network: "msgs"}
	const lamp = "VARIABLES lamp, msgs\nInit == lamp = FALSE /\\ msgs = [kind : {\"on\", \"off\"}]\n"
	const off = `
Off(m) == LET kind == m.kind IN kind = "off" /\ lamp' = FALSE /\ UNCHANGED msgs
Next == \E m \in msgs : On(m) \/ Off(m)`
	runTrials(t, map[string]trial{
		"an address, and no constant": {
			body: lamp + `Eager == FALSE
Light(isOn) == isOn /\ lamp' = TRUE /\ UNCHANGED msgs
On(m) == m.kind = "on" /\ (Light(Eager) \/ (lamp' = TRUE /\ UNCHANGED msgs))` + off,
			start: newLamp, options: o, logs: `On at M.tla:7: m.kind = "on"`, omits: "isOn",
		},
		"a true guard, and no branch": {
			body: lamp + `
On(m) == /\ msgs # {} /\ UNCHANGED msgs
         /\ (lamp /\ UNCHANGED lamp) \/ (~lamp /\ lamp' = TRUE)` + off,
			start: newLamp, options: o, logs: "msgs # {}", omits: ": ~lamp",
		},
		"a message that the action looks up": {
			body: lamp + `
On(m) == m.kind = "on" /\ m \in msgs /\ lamp' = TRUE /\ UNCHANGED msgs
Off(m) == m \in msgs /\ m.kind = "off" /\ lamp' = FALSE /\ UNCHANGED msgs
Next == \E m \in [kind : {"on", "off", "noise"}] : On(m) \/ Off(m)`, isLong: true,
			start: newLamp, options: spectest.Options{Network: "msgs", Assume: names("msgs")},
		},
	})
}

func TestCodeMayShowOnlyItsErrors(t *testing.T) {
	t.Parallel()
	start := func(checks bool) func() spectest.Driver {
		return func() spectest.Driver {
			var running []int
			set := func(starts bool) func(struct{ ID int }) error {
				return func(j struct{ ID int }) error {
					if checks && slices.Contains(running, j.ID) == starts {
						return errRefused
					}
					running = slices.DeleteFunc(running, func(id int) bool { return id == j.ID })
					if starts {
						running = append(running, j.ID)
					}
					return nil
				}
			}
			return spectest.Driver{Actions: map[string]any{"Start": set(true), "Stop": set(false)}}
		}
	}
	o := spectest.Options{Hidden: names("running")}
	runTrials(t, map[string]trial{
		"right": {body: jobs, start: start(true), options: o},
		"wrong": {body: jobs, start: start(false), options: o, logs: "answered like", isLong: true},
	})
}
