package lazy_test

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/util/lazy"
)

func TestATimeoutEndsLikeTheStandardOne(t *testing.T) {
	t.Parallel()
	cause := errors.New("the parent's cause")
	for name, end := range map[string]func(own, parent func()){
		"its time":   func(_, _ func()) { time.Sleep(time.Second + 1) },
		"its cancel": func(own, _ func()) { own() },
		"its parent": func(_, parent func()) { parent() },
	} {
		for _, watched := range []bool{false, true} {
			synctest.Test(t, func(t *testing.T) {
				parent, cancelParent := context.WithCancelCause(t.Context())
				defer cancelParent(nil)
				want, cancelWant := context.WithTimeout(parent, time.Second)
				got, cancel := lazy.WithTimeout(parent, time.Second)
				defer cancel()
				if watched {
					require.NotNil(t, got.Done())
				}
				require.NoError(t, got.Err(), name)
				end(func() { cancel(); cancelWant() }, func() { cancelParent(cause) })
				require.Error(t, want.Err(), name)
				require.Equal(t, want.Err(), got.Err(), name)
				require.Equal(t, context.Cause(want), context.Cause(got), name)
				<-got.Done()
			})
		}
	}
}

func TestTheEarlierDeadlineCounts(t *testing.T) {
	t.Parallel()
	parent, cancelParent := context.WithTimeout(t.Context(), time.Minute)
	defer cancelParent()
	ctx, cancel := lazy.WithTimeout(parent, time.Hour)
	defer cancel()
	want, _ := parent.Deadline()
	got, _ := ctx.Deadline()
	require.Equal(t, want, got)
}
