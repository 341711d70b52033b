package clientcmd_test

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/viewstamp/viewstamp/cmd/internal/cli"
)

func TestAMemberThatLosesItsPermissionReleasesItsPartitions(t *testing.T) {
	t.Parallel()
	a := newTopic(t)
	a.ok("group create shop orders billing")
	a.typed("secret\n", "user create ann")
	a.ok("user grant ann read_topic shop orders")
	member := a.as("ann", "secret").start("group join shop orders billing")
	member.await("1/0  old\n")
	a.ok("user revoke ann read_topic shop orders")
	assert.Equal(t, cli.StatusFailed, <-member.status)
	assert.Equal(t, "MEMBER  PARTITIONS\n", a.ok("group show shop orders billing"))
}
