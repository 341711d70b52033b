package planecheck_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/internal/judge/planecheck"
)

// history reads operations that follow one another: "[guest] KIND RESULT [OFFSET [MESSAGE...]]".
func history(lines string) (all []planecheck.Operation) {
	for i, line := range strings.Split("create_topic ok; "+lines, "; ") {
		line, guest := strings.CutPrefix(line, "guest ")
		f := strings.Fields(line)
		o := planecheck.Operation{
			Guest: guest, Kind: planecheck.Kind(f[0]), Result: planecheck.Result(f[1]), Call: int64(2 * i),
			Return: int64(2*i + 1),
		}
		if len(f) > 2 {
			o.Offset, o.Messages = uint64(f[2][0]-'0'), f[3:]
		}
		all = append(all, o)
	}
	return all
}

// Each case has a right and a wrong last answer.
func TestOnlyTheRightAnswerIsAccepted(t *testing.T) {
	t.Parallel()
	const (
		sent   = "send ok 0 a; "
		member = sent + "create_group ok; join ok; "
	)
	for name, tc := range map[string][3]string{
		"a purge keeps later messages": {"purge ok; " + sent, "poll ok 0 a", "poll ok"},
		"a purge hides earlier ones":   {sent + "purge ok; ", "poll ok", "poll ok 0 a"},
		"offsets go on after a purge":  {sent + "purge ok; ", "send ok 1 b", "send ok 0 b"},
		"a deleted topic is gone":      {"delete_topic ok; ", "send no_topic", "send ok 0 a"},
		"a created topic is there":     {"", "lookup ok", "poll no_topic"},
		"a new topic is empty": {
			sent + "delete_topic ok; create_topic ok; ", "poll ok", "poll ok 0 a",
		},
		"a new partition is empty": {
			sent + "remove_partition ok; add_partition ok; ", "send ok 0 b", "send ok 1 b",
		},
		"no partition is deleted twice": {
			"remove_partition ok; ", "remove_partition no_partition", "remove_partition ok",
		},
		"a grant holds": {"grant ok; ", "guest poll ok", "guest poll denied"},
		"a revocation holds": {
			"grant ok; revoke ok; ", "guest send denied", "guest send ok 0 a",
		},
		"an empty group takes any offset": {member + "leave ok; ", "store ok 0", "store not_assigned"},
		"a lapsed member stays so": {
			member + "store not_member; ", "leave not_member", "leave ok",
		},
		"a lone member is the one": {member, "store ok 0", "store not_assigned"},
		"an offset stays":          {member + "store ok 0; ", "load ok 0", "load no_offset"},
		"a deleted group is gone":  {member + "delete_group ok; ", "store no_group", "store ok 0"},
		"a send is appended once":  {"send unknown 0 a; ", "poll ok 0 a", "poll ok 0 a a"},
		"an absent member gets a new partition late, and keeps it": {
			member + "remove_partition ok; add_partition ok; send ok 0 b; store not_assigned; store ok 0; ",
			"store ok 0", "store not_assigned",
		},
		"an unknown purge is final": {
			sent + "purge unknown; poll ok 0 a; poll ok; ", "poll ok", "poll ok 0 a",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			require.NoError(t, planecheck.Check(history(tc[0]+tc[1]), 1000))
			wrong := history(tc[0] + tc[2])
			require.ErrorContains(t, planecheck.Check(wrong, 1000), wrong[len(wrong)-1].String())
		})
	}
}

func TestAnAbsentMemberGetsThePartitionOfALeaverLate(t *testing.T) {
	t.Parallel()
	h := history("send ok 0 a; create_group ok; join ok; join ok; leave ok; store not_assigned")
	h[3].Client, h[5].Client = 1, 1
	assert.NoError(t, planecheck.Check(h, 1000))
}

// Client 1 takes the steps at the listed places, and client 0 takes the others.
func TestAnOwnerKeepsItsPartitionIfAnotherMemberLeaves(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		steps    string
		other    []int
		accepted bool
	}{
		"it was the first member": {"join ok; join ok; leave ok", []int{1, 2}, false},
		"the other session ends":  {"join ok; join ok; store not_member", []int{1, 2}, false},
		"it has stored an offset": {
			"join ok; join ok; remove_partition ok; add_partition ok; send ok 0 b; store ok 0; leave ok",
			[]int{0, 6},
			false,
		},
		"it has joined again": {"join ok; join ok; join ok; leave ok", []int{1, 3}, true},
		"the other has stored an offset": {
			"join ok; join ok; store ok 0; leave ok", []int{1, 2, 3}, true,
		},
	} {
		h := history("send ok 0 a; create_group ok; " + tc.steps + "; store not_assigned")
		for _, place := range tc.other {
			h[3+place].Client = 1
		}
		assert.Equal(t, tc.accepted, planecheck.Check(h, 1000) == nil, name)
	}
}

func TestConcurrentOperationsTakeEitherOrder(t *testing.T) {
	t.Parallel()
	for _, last := range []string{"poll ok", "poll ok 0 a"} {
		h := history("purge ok; send ok 0 a; " + last)
		h[1].Return = h[2].Return
		assert.NoError(t, planecheck.Check(h, 1000))
	}
}

func TestWhatWasNotCheckedIsUndecided(t *testing.T) {
	t.Parallel()
	require.ErrorIs(t, planecheck.Check(nil, 1000), planecheck.ErrUndecided)
	require.ErrorIs(t, planecheck.Check(history("send ok 0 a; poll ok"), 1), planecheck.ErrUndecided)
}
