package roster_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/members"
	"github.com/viewstamp/viewstamp/internal/runtime/detector"
	"github.com/viewstamp/viewstamp/internal/runtime/roster"
	"github.com/viewstamp/viewstamp/internal/storage"
	"github.com/viewstamp/viewstamp/internal/storage/memdisk"
)

// cluster hands out the directories of one cluster, and a new number for each boot.
type cluster struct {
	t     *testing.T
	nodes int
	boots uint64
	// withoutVote has the learners and readers among the nodes.
	withoutVote members.Nodes
}

type node struct {
	*roster.Roster
	disk   *memdisk.Disk
	config roster.Config
}

// newCluster returns nodes that have all met.
func newCluster(t *testing.T, nodes int) (*cluster, []*node) {
	t.Helper()
	c, all := &cluster{t: t, nodes: nodes}, []*node{}
	for replica := range wire.ReplicaID(nodes) {
		n := c.format(replica, false)
		for _, earlier := range all {
			require.NoError(t, meet(n, earlier))
		}
		all = append(all, n)
	}
	return c, all
}

func (c *cluster) members() *members.List {
	list := members.Founders("test", make([]members.Address, c.nodes))
	list.Epochs[0].Voters &^= c.withoutVote
	return list
}

func (c *cluster) format(replica wire.ReplicaID, replaces bool) *node {
	return c.boot(&node{
		disk: memdisk.New(1), config: roster.Config{
			Self: replica, Members: c.members,
			Replaces: replaces,
		},
	})
}

// boot starts another process on a node's directory.
func (c *cluster) boot(of *node) *node {
	c.boots++
	n := &node{disk: of.disk, config: of.config}
	n.config.Boot = c.boots
	var err error
	n.Roster, err = roster.Open(n.disk, n.config)
	require.NoError(c.t, err)
	return n
}

func (c *cluster) losePower(n *node) *node {
	n.disk.PowerLoss(nil)
	return c.boot(n)
}

// handshake returns the peers whose connections the dialer must end, and the first refusal.
func handshake(dialer, listener *node) (detector.Nodes, error) {
	dialers, listeners := dialer.Card(listener.config.Self), listener.Card(dialer.config.Self)
	_, err := listener.Admit(roster.Meeting{
		Peer: dialer.config.Self, Sent: listeners, AtAddress: true,
		Received: roster.Decode([roster.CardBytes]byte(dialers.Encode())),
	})
	if err != nil {
		return 0, err
	}
	return dialer.Admit(roster.Meeting{
		Peer: listener.config.Self, Sent: dialers, Received: listeners, AtAddress: true,
	})
}

func meet(dialer, listener *node) error {
	_, err := handshake(dialer, listener)
	return err
}

func TestABlankDirectoryIsRefusedInBothDirections(t *testing.T) {
	t.Parallel()
	c, nodes := newCluster(t, 3)
	blank, peer := c.format(2, false), c.losePower(nodes[0])
	require.ErrorIs(t, meet(blank, peer), roster.ErrPeerDirectory)
	require.ErrorIs(t, meet(peer, blank), roster.ErrOwnDirectory)
	require.NoError(t, meet(c.losePower(nodes[2]), peer), "the known directory still counts")
}

func TestEachReplacementShutsOutAllEarlierDirectories(t *testing.T) {
	t.Parallel()
	c, nodes := newCluster(t, 3)
	earlier := []*node{nodes[2]}
	for range 3 {
		replacement := c.format(2, true)
		require.NoError(t, meet(replacement, nodes[0]))
		replacement = c.losePower(replacement)
		require.NoError(t, meet(nodes[1], replacement))
		nodes[1] = c.losePower(nodes[1])
		for _, old := range earlier {
			require.ErrorIs(t, meet(c.boot(old), nodes[0]), roster.ErrPeerDirectory)
			require.ErrorIs(t, meet(nodes[1], c.boot(old)), roster.ErrOwnDirectory)
		}
		earlier = append(earlier, replacement)
	}
}

func TestAPeerThatMissedTheReplacementAdmitsItAndEndsOldConnections(t *testing.T) {
	t.Parallel()
	c, nodes := newCluster(t, 5)
	replacement := c.format(4, true)
	for _, peer := range nodes[:3] {
		require.NoError(t, meet(replacement, peer))
	}
	require.False(t, replacement.Card(3).Claims)
	stale, err := handshake(nodes[3], replacement)
	require.NoError(t, err)
	require.Equal(t, detector.Only(4), stale)
}

func TestAClaimEndsWithTheVotersAlthoughAMemberWithoutAVoteIsDown(t *testing.T) {
	t.Parallel()
	c, nodes := newCluster(t, 4)
	c.withoutVote = members.Only(3)
	var replacements []*node
	for range 2 {
		replacement := c.format(2, true)
		require.NoError(t, meet(replacement, nodes[0]))
		require.NoError(t, meet(replacement, nodes[1]))
		replacements = append(replacements, replacement)
	}
	require.ErrorIs(t, meet(replacements[0], nodes[0]), roster.ErrPeerDirectory,
		"the first replacement has an outdated log")
	require.NoError(t, meet(nodes[3], replacements[1]))
	require.NoError(t, meet(c.format(3, true), nodes[0]))
}

func TestAReplacementMeetsAllPeersAgainAfterARaise(t *testing.T) {
	t.Parallel()
	c, nodes := newCluster(t, 3)
	require.NoError(t, meet(c.format(2, true), nodes[1]), "a replacement that is given up")
	replacement := c.format(2, true)
	require.NoError(t, meet(replacement, nodes[0]))
	before := replacement.Card(0)
	stale, err := handshake(replacement, nodes[1])
	require.NoError(t, err)
	require.Equal(t, detector.Only(0), stale)
	require.True(t, replacement.Card(0).Claims)
	_, err = replacement.Admit(roster.Meeting{Peer: 0, Sent: before, Received: nodes[0].Card(2)})
	require.ErrorIs(t, err, roster.ErrOutdated)
	require.NoError(t, meet(replacement, nodes[0]))
	require.False(t, replacement.Card(0).Claims)
}

func TestASecondProcessIsRefusedWhileTheFirstAnswers(t *testing.T) {
	t.Parallel()
	c, nodes := newCluster(t, 3)
	for name, second := range map[string]*node{
		"a copy of the directory": c.boot(nodes[2]), "an empty directory": c.format(2, true),
	} {
		_, err := nodes[0].Admit(roster.Meeting{
			Peer: 2, Sent: nodes[0].Card(2), Received: second.Card(0), Rival: true,
		})
		require.ErrorIs(t, err, roster.ErrPlaceTaken, name)
	}
	require.NoError(t, meet(nodes[2], nodes[0]))
}

func TestOnlyADirectoryAtTheMembersAddressIsRecorded(t *testing.T) {
	t.Parallel()
	c, nodes := newCluster(t, 3)
	dialsFromElsewhere := func(dialer, listener *node) error {
		_, err := listener.Admit(roster.Meeting{
			Peer: 2, Sent: listener.Card(2), Received: dialer.Card(listener.config.Self),
		})
		return err
	}
	require.ErrorIs(t, dialsFromElsewhere(c.format(2, true), nodes[0]), roster.ErrNotDialed)
	require.ErrorIs(t, dialsFromElsewhere(c.format(2, false), c.format(0, false)), roster.ErrNotDialed)
	require.NoError(t, dialsFromElsewhere(c.boot(nodes[2]), nodes[0]), "a member that has moved")
}

func TestAnErasedDirectoryIsBlank(t *testing.T) {
	t.Parallel()
	c, nodes := newCluster(t, 3)
	require.NoError(t, roster.Erase(nodes[2].disk))
	require.ErrorIs(t, meet(c.losePower(nodes[2]), nodes[0]), roster.ErrPeerDirectory)
}

// unsynced is the disk of a process that ends before it syncs a directory.
type unsynced struct{ storage.Disk }

func (unsynced) SyncDir(string) error { return nil }

func TestAPowerCutKeepsTheIdentityThatABootHasSeen(t *testing.T) {
	t.Parallel()
	c := &cluster{t: t, nodes: 3, boots: 1}
	n := &node{disk: memdisk.New(1), config: roster.Config{
		Boot: 1, Members: c.members,
	}}
	_, err := roster.Open(unsynced{n.disk}, n.config)
	require.NoError(t, err)
	n.disk.Kill()
	shown := c.boot(n).Card(1).Own

	n.disk.PowerLoss(memdisk.Nothing)
	require.Equal(t, shown, c.boot(n).Card(1).Own)
}
