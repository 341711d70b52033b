package clientcmd_test

import (
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
	"github.com/viewstamp/viewstamp/cmd/internal/cli/clitest"
	"github.com/viewstamp/viewstamp/impl/client/clienttest"
	"github.com/viewstamp/viewstamp/impl/protocol"
)

func TestAnExpiryWithoutAUnitIsRefused(t *testing.T) {
	t.Parallel()
	a := newNode(t).withTopic("jobs --option message_expiry=86400s")
	for _, number := range []string{"1", "86400", "86399999999"} {
		option := "--option=message_expiry=" + number
		assert.Contains(t, a.fails("topic create shop other", option), "has no unit")
		assert.Contains(t, a.fails("topic update shop jobs", option), "has no unit")
	}
	for _, number := range []string{"0", "86400000000", "18446744073709551615"} {
		a.ok("topic update shop jobs --option message_expiry=" + number)
	}
}

func TestPollPrintsExactlyWhatItHasCommitted(t *testing.T) {
	t.Parallel()
	for from, code := range map[string]protocol.Code{
		"next": protocol.CodePoll, "first": protocol.CodeStoreOffset,
	} {
		a := newAsked(t).withTopic("jobs --partitions 2")
		a.ok("send shop jobs", clitest.Write(t, "lines", "a\nb\n"))
		poll := "poll shop jobs --consumer c --commit --from " + from
		refusal := clienttest.Fault{Code: code, Status: protocol.StatusUnauthorized}
		a.cluster.Inject(refusal)
		a.fails(poll)

		a.cluster.Inject(clienttest.Fault{Code: code})
		a.cluster.Inject(refusal)
		status, stdout, stderr := a.do(poll)
		assert.Equal(t, 3, status, stderr)
		assert.Equal(t, "0/0  a\n", stdout, from)
	}
}

func TestABinaryMessageIsPrintedAsItsBytes(t *testing.T) {
	t.Parallel()
	a := newAsked(t).withTopic("jobs")
	a.ok("send shop jobs", clitest.Write(t, "lines", "caf\xe9\n"))
	for _, command := range []string{"poll shop jobs", "tail shop jobs"} {
		assert.Equal(t, "0/0  caf\xe9\n", a.ok(command+" --raw"))
		assert.Equal(t, `0/0  caf\xe9`+"\n", a.ok(command))
	}
}

func TestAHugePasswordFileIsRefused(t *testing.T) {
	t.Parallel()
	huge := newAsked(t).as("root", strings.Repeat("x", 64<<10+1))
	assert.Contains(t, huge.fails("ping"), "more than 64 KiB")
}

func TestATokenMustBelongToTheNamedUser(t *testing.T) {
	a := newNode(t)
	a.typed("secret\n", "user create ann")
	ann, nobody := a.as("ann", "secret"), &asked{t: t, flags: a.flags[:2]}
	ofRoot, ofAnn := a.ok("token create operator"), ann.ok("token create script")

	t.Setenv("VIEWSTAMP_TOKEN", strings.TrimSpace(ofRoot))
	nobody.ok("user list")
	nobody.ok("user list --user root")
	status, _, stderr := ann.do("token create another")
	assert.Equal(t, cli.StatusUsage, status)
	assert.Contains(t, stderr, `to "root", and not to "ann"`)

	t.Setenv("VIEWSTAMP_TOKEN", strings.TrimSpace(ofAnn))
	ann.ok("token list")
	nobody.fails("token list --password-file", clitest.Write(t, "password", "of root"))
	t.Setenv("VIEWSTAMP_USER", "root")
	nobody.fails("token list")
}

// fullDisk is an output that takes nothing.
type fullDisk struct{ err error }

func (d fullDisk) Write([]byte) (int, error) { return 0, d.err }

// into runs a command whose output fails with an error, and returns its status and its errors.
func (a *asked) into(failure error, line string) (int, string) {
	var stderr strings.Builder
	arguments := append(strings.Fields("client "+line), a.flags...)
	return program.Run(a.t.Context(), arguments, fullDisk{failure}, &stderr), stderr.String()
}

func TestACommandFailsIfItsOutputIsLost(t *testing.T) {
	t.Parallel()
	a := newNode(t).withTopic("jobs --partitions 2")
	a.ok("group create shop jobs workers")
	a.ok("send shop jobs --partition 1", clitest.Write(t, "lines", "a\nb\n"))
	const committed = "committed offsets 0 to 1 of partition 1;"
	for line, text := range map[string]string{
		"poll shop jobs --from next --consumer a --commit":        committed,
		"poll shop jobs --from next --consumer b --commit --json": committed,
		"poll shop jobs --from first --consumer c --commit":       committed,

		"poll shop jobs": "", "tail shop jobs": "", "group join shop jobs workers": "",
		"stream list": "", "stream create other": "", "ping": "", "poll --help": "",
	} {
		status, stderr := a.into(syscall.ENOSPC, line)
		assert.Equal(t, cli.StatusUndecided, status, line)
		assert.Equal(t, 1, strings.Count(stderr, "the output could not be written"), stderr)
		assert.Contains(t, stderr, text, line)
	}
	status, stderr := a.into(syscall.EPIPE, "poll shop jobs")
	assert.Equal(t, cli.StatusPassed, status, stderr)
}
