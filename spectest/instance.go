package spectest

import (
	"errors"
	"fmt"
	"reflect"
	"runtime/debug"
	"strings"
	"testing/synctest"
	"time"

	"github.com/viewstamp/viewstamp/internal/tla/ownspec/behave"
	"github.com/viewstamp/viewstamp/internal/util/child"
)

// instance is the user's code from its start to its end.
type instance struct {
	// Driver is empty until the start has returned.
	Driver
	// timeout is the real time for one call.
	timeout time.Duration
	// calls has the code to run, and results what became of it. calls is nil after close.
	calls   chan func() error
	results chan error
	// bubble is nil without [Options.Bubble].
	bubble *bubble
	// isOver says that the instance is closed, or that a call has not returned. Nothing may touch the
	// driver then.
	isOver bool
}

// newInstance starts the code. The caller must close the instance, also after an error.
func newInstance(start func() Driver, o Options) (*instance, error) {
	in := &instance{
		timeout: o.Timeout, calls: make(chan func() error, 1), results: make(chan error, 1),
	}
	if o.Bubble != nil {
		in.bubble = newBubble(o.Bubble, in.calls, in.results)
	} else {
		go serve(in.calls, in.results)
	}
	return in, in.run(func() error {
		in.Driver = start()
		in.wait()
		return nil
	})
}

// wait lets the goroutines in a bubble run until they block. Only code within run may call it.
func (in *instance) wait() {
	if in.bubble != nil {
		synctest.Wait()
	}
}

// run calls the user's code. A panic, an exit of the goroutine and a hang are each a
// *[behave.CrashError].
func (in *instance) run(code func() error) error {
	in.calls <- code
	var ended chan struct{}
	if in.bubble != nil {
		ended = in.bubble.ended
	}
	timer := time.NewTimer(in.timeout) //nolint:forbidigo // It is a time limit.
	defer timer.Stop()
	select {
	case err := <-in.results:
		return err
	case <-ended:
		in.isOver = true
		return &behave.CrashError{Cause: fmt.Errorf("the call can never return (%v); if it is meant to "+
			"block, make it in a goroutine", in.bubble.deadlock)}
	case <-timer.C:
		in.isOver = true
		return &behave.CrashError{Cause: fmt.Errorf("%w: the call has not returned within %v; "+
			"Options.Timeout allows more", child.ErrNoAnswer, in.timeout)}
	}
}

// close ends the instance. Its errors are those of run, and a goroutine that is left in the bubble.
func (in *instance) close() (err error) {
	if !in.isOver {
		err = in.run(func() error {
			if in.Close != nil {
				in.Close()
			}
			in.wait()
			return nil
		})
	}
	if in.calls != nil {
		close(in.calls)
	}
	mayLeak := !in.isOver && in.bubble != nil
	in.calls, in.isOver = nil, true
	if mayLeak {
		<-in.bubble.ended // Each goroutine has ended or is blocked, so that takes no time.
		if err == nil && in.bubble.deadlock != nil {
			err = &behave.CrashError{
				Cause: errors.New("some goroutines are still blocked; Driver.Close must end them, and " +
					"sleep if they need time to end"),
			}
		}
	}
	return err
}

// serve sends the result of each call. One goroutine makes all of them, because a new one would
// have to grow its stack each time.
func serve(calls <-chan func() error, results chan<- error) {
	hasExited := true
	defer func() {
		if hasExited {
			go serve(calls, results)
		}
	}()
	for code := range calls {
		caught(code, results)
	}
	hasExited = false
}

// caught sends the result of some code, however it ends.
func caught(code func() error, done chan<- error) {
	var err error = errGoexit
	defer func() {
		if cause := recover(); cause != nil {
			err = &behave.CrashError{Cause: fmt.Errorf("panic: %v", cause), Stderr: usersStack()}
		}
		done <- err
	}()
	err = code()
}

var errGoexit = &behave.CrashError{
	Cause: errors.New("the code has ended its goroutine, as t.Fatal does"),
}

// usersStack returns the frames between a panic and this package, each line after a line break.
func usersStack() string {
	stack := string(debug.Stack())
	stack = stack[max(strings.Index(stack, "\npanic("), 0):]
	stack, _, _ = strings.Cut(stack, "\nreflect.Value.call(")
	stack, _, _ = strings.Cut(stack, "\n"+reflect.TypeFor[Driver]().PkgPath()+".")
	return stack
}

// withStack adds the frames of a panic to the text of an error.
func withStack(err error) error {
	if crash, ok := errors.AsType[*behave.CrashError](err); ok {
		return fmt.Errorf("%w%s", err, crash.Stderr)
	}
	return err
}
