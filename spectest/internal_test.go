package spectest_test

import (
	"testing"

	"github.com/viewstamp/viewstamp/spectest"
)

const semaphore = `
VARIABLES free, queue
Init == free = 2 /\ queue = <<>>
Acquire(n) == Len(queue) < 3 /\ queue' = Append(queue, n) /\ UNCHANGED free
Release(n) == free + n <= 2 /\ free' = free + n /\ UNCHANGED queue
Grant == queue # <<>> /\ Head(queue) <= free /\ free' = free - Head(queue) /\ queue' = Tail(queue)
Next == Grant \/ \E n \in 1..2 : Acquire(n) \/ Release(n)`

// newSemaphore returns code that wakes at most so many waiters in one call.
func newSemaphore(wakes int) func() spectest.Driver {
	return func() spectest.Driver {
		s := struct {
			Free  int
			Queue []int
		}{Free: 2}
		grant := func() {
			for i := 0; i < wakes && len(s.Queue) > 0 && s.Queue[0] <= s.Free; i++ {
				s.Free, s.Queue = s.Free-s.Queue[0], s.Queue[1:]
			}
		}
		return driverOf(&s, map[string]any{
			"Acquire": func(n int) { s.Queue = append(s.Queue, n); grant() },
			"Release": func(n int) { s.Free += n; grant() },
		})
	}
}

func TestInternalActionsFollowEachInput(t *testing.T) {
	t.Parallel()
	o := spectest.Options{Internal: names("Grant"), Assume: names("Acquire", "Release"), Steps: 100}
	runTrials(t, map[string]trial{
		"right": {body: semaphore, start: newSemaphore(3), options: o, logs: "on all"},
		"wrong": {body: semaphore, start: newSemaphore(1), options: o, fails: "also takes Grant"},
		"endless": {isLong: true, fails: "Spin repeat without end", body: `
VARIABLES n, phase
Init == n = 0 /\ phase = 0
Add == n' = 1 - n /\ UNCHANGED phase
Spin == phase' = 1 - phase /\ UNCHANGED n
Next == Add \/ Spin`, start: func() spectest.Driver {
			return driverOf(map[string]int{"n": 0}, map[string]any{"Add": func() {}})
		}, options: spectest.Options{Internal: names("Spin"), Hidden: names("phase")}},
	})
}

func TestTwoInternalActionsWithOneEffectBothCountAsTaken(t *testing.T) {
	t.Parallel()
	runTrials(t, map[string]trial{"right": {body: `VARIABLE age
Init == age = 0
Tick == age < 2 /\ age' = age + 1
GiveUp == age = 2 /\ age' = 3
Revoke == age = 2 /\ age' = 3
Reset == age = 3 /\ age' = 0
Next == Tick \/ GiveUp \/ Revoke \/ Reset`, start: func() spectest.Driver {
		var s struct{ Age int }
		return driverOf(&s, map[string]any{"Tick": func() { s.Age = 1 - s.Age }})
	}, options: spectest.Options{Internal: names("GiveUp", "Revoke", "Reset")}}})
}
