package spectest_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/viewstamp/viewstamp/spectest"
)

const lease = `
VARIABLE isHeld
Init == isHeld = FALSE
Hold == ~isHeld /\ isHeld' = TRUE
Expire == isHeld' = FALSE
Next == Hold \/ Expire`

//nolint:forbidigo // The clock is that of a bubble.
func newLease(bug string) func() spectest.Driver {
	term := time.Hour
	if bug == "late" {
		term *= 2
	}
	return func() spectest.Driver {
		var s struct{ IsHeld bool }
		stop := make(chan struct{})
		d := driverOf(&s, map[string]any{
			"Hold": func() {
				if s.IsHeld {
					return
				}
				s.IsHeld = true
				go func() {
					select {
					case <-time.After(term):
						s.IsHeld = false
					case <-stop:
					}
				}()
			},
			"Expire": func() {
				time.Sleep(time.Hour)
				if bug == "deadlock" {
					<-stop
				}
			},
		})
		if bug != "leak" {
			d.Close = func() { close(stop) }
		}
		return d
	}
}

func TestCodeWithTimersRunsInABubble(t *testing.T) {
	t.Parallel()
	with := func(bug, failure string, isLong bool) trial {
		return trial{body: lease, start: newLease(bug), hasBubble: true, fails: failure, isLong: isLong}
	}
	right := with("", "", false)
	right.logs = "fake time has passed within Expire (up to 1h0m0s);"
	runTrials(t, map[string]trial{
		"right":    right,
		"leak":     with("leak", "if they need time to end\nthe inputs, shrunk from", false),
		"late":     with("late", "Expire: the program has isHeld = true", true),
		"deadlock": with("deadlock", "can never return", true),
	})
}

func TestRunWithinABubbleNamesTheRemedy(t *testing.T) {
	t.Parallel()
	cfg := module(t, lease)
	synctest.Test(t, func(t *testing.T) {
		hasPassed, text := outcome(t, cfg, newLease(""), spectest.Options{})
		assert.False(t, hasPassed)
		assert.Contains(t, text, "Options.Bubble")
	})
}
