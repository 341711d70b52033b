package node_test

import (
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/client"
	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/internal/runtime/groups"
)

var errNotPermitted = client.StatusError(protocol.StatusUnauthorized)

// reformatForIggy gives all directories the Iggy profile.
func (p *processes) reformatForIggy() {
	for i := range p.dirs {
		p.reformat(i, groups.Identity{Iggy: true})
	}
}

// edit replaces a text in the configuration of a process.
func (p *processes) edit(i int, from, to string) {
	text, err := os.ReadFile(p.configs[i])
	require.NoError(p.t, err)
	require.Contains(p.t, string(text), from)
	edited := strings.Replace(string(text), from, to, 1)
	require.NoError(p.t, os.WriteFile(p.configs[i], []byte(edited), 0o600))
}

// inBothProfiles runs a test on a cluster that has not started, with the name of its root user.
func inBothProfiles(t *testing.T, size int, test func(t *testing.T, p *processes, root string)) {
	t.Helper()
	for _, root := range []string{"root", "iggy"} {
		t.Run(root, func(t *testing.T) {
			t.Parallel()
			p := newProcesses(t, size)
			if root == "iggy" {
				p.reformatForIggy()
			}
			test(t, p, root)
		})
	}
}

func TestRootsFirstPasswordOnABackupIsEnough(t *testing.T) {
	t.Parallel()
	inBothProfiles(t, 3, func(t *testing.T, p *processes, root string) {
		t.Helper()
		for _, i := range []int{0, 2} {
			p.edit(i, "root_password = \"secret\"\n", "")
		}
		p.startAll()
		for i := range 3 {
			connect(t, client.Options{Addresses: p.clients[i : i+1], User: root, Password: rootPassword})
		}
	})
}

func TestADeletedTokenEndsTheSessionsOfApacheIggysClients(t *testing.T) {
	t.Parallel()
	inBothProfiles(t, 1, func(t *testing.T, p *processes, root string) {
		t.Helper()
		p.startAll()
		owner := connect(t, client.Options{Addresses: p.clients, User: root, Password: rootPassword})
		token, err := owner.CreateToken(t.Context(), protocol.CreateToken{Name: "leaked"})
		require.NoError(t, err)
		holder := connect(t, client.Options{Addresses: p.clients, Token: token, Unnumbered: true})
		_, err = holder.CreateStream(t.Context(), "before")
		require.NoError(t, err)
		require.NoError(t, owner.DeleteToken(t.Context(), "leaked"))
		_, err = holder.CreateToken(t.Context(), protocol.CreateToken{Name: "another"})
		require.Error(t, err)
		require.NotErrorIs(t, err, client.ErrUnknown)
	})
}

func TestDeletingAGroupNeedsManageTopicOutsideTheIggyProfile(t *testing.T) {
	t.Parallel()
	inBothProfiles(t, 1, func(t *testing.T, p *processes, root string) {
		t.Helper()
		p.startAll()
		ctx := t.Context()
		admin := connect(t, client.Options{Addresses: p.clients, User: root, Password: rootPassword})
		stream, err := admin.CreateStream(ctx, "s")
		require.NoError(t, err)
		topic, err := admin.CreateTopic(ctx, inS.Stream, topicName, 1)
		require.NoError(t, err)
		userWith := func(name string, may protocol.TopicPermissions) *client.Client {
			may.Topic = topic.ID
			_, err := admin.CreateUser(ctx, protocol.CreateUser{
				Name: name, Password: name, Status: protocol.UserActive,
				Permissions: &protocol.Permissions{Streams: []protocol.StreamPermissions{
					{Stream: stream.ID, Topics: []protocol.TopicPermissions{may}},
				}},
			})
			require.NoError(t, err)
			return connect(t, client.Options{Addresses: p.clients, User: name, Password: name})
		}
		reader := userWith("reader", protocol.TopicPermissions{ReadTopic: true})
		manager := userWith("manager", protocol.TopicPermissions{ManageTopic: true})

		group := protocol.GroupRef{Stream: inS.Stream, Topic: inS.Topic, Group: protocol.Named("g")}
		_, err = reader.CreateGroup(ctx, inS.Stream, inS.Topic, "g")
		require.NoError(t, err)
		err = reader.DeleteGroup(ctx, group)
		if root == "iggy" {
			require.NoError(t, err)
			return
		}
		require.ErrorIs(t, err, errNotPermitted)
		require.ErrorContains(t, err, "manage_topic")
		require.NoError(t, reader.JoinGroup(ctx, group))
		require.NoError(t, reader.LeaveGroup(ctx, group))
		require.NoError(t, manager.DeleteGroup(ctx, group))
	})
}
