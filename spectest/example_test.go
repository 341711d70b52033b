package spectest_test

import (
	"errors"
	"testing"

	"github.com/viewstamp/viewstamp/spectest"
)

// Lock is the code under test.
type Lock struct{ holder string }

// Acquire takes the lock for a client, if it is free.
func (l *Lock) Acquire(client string) error {
	if l.holder != "" {
		return errors.New("the lock is held")
	}
	l.holder = client
	return nil
}

// Release frees the lock, if the client holds it.
func (l *Lock) Release(client string) error {
	if l.holder != client {
		return errors.New("the client does not hold the lock")
	}
	l.holder = ""
	return nil
}

// The file testdata/Lock.cfg has the lines INIT Init and NEXT Next, and Lock.tla beside it has:
//
//	VARIABLE holder
//	Init == holder = ""
//	Acquire(c) == holder = "" /\ holder' = c
//	Release(c) == holder = c /\ holder' = ""
//	Next == \E c \in {"a", "b"} : Acquire(c) \/ Release(c)
//
// The test fails if Release("b") frees the lock of "a", or returns no error for it.
func Example() {
	var t *testing.T // The parameter of your test.

	spectest.Run(t, "testdata/Lock.cfg", func() spectest.Driver {
		lock := &Lock{}
		return spectest.Driver{
			Actions: map[string]any{"Acquire": lock.Acquire, "Release": lock.Release},
			State:   func() any { return map[string]any{"holder": lock.holder} },
		}
	}, spectest.Options{})
}
