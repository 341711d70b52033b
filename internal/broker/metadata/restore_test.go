package metadata_test

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/credentials"
	"github.com/viewstamp/viewstamp/internal/broker/metadata"
)

// A snapshot omits what a restore can derive, such as indexes by name, pointers to parents and
// resolved options. Checksums cover only the snapshot, so they miss a mistake in those. This file
// compares every field of the machines instead, and so also covers a field that is added later.

// localFields are the fields of a machine that may differ between replicas. The clients in joined
// are a superset of the members, and the ends of sessions in the script test them.
var localFields = []string{"observers", "results", "requests", "joined"}

// dump returns a line for each value that can be reached from v. It does not tell nil from empty.
func dump(path string, v reflect.Value, above []uintptr) (lines []string) {
	switch v.Kind() {
	case reflect.Pointer:
		if v.IsNil() || slices.Contains(above, v.Pointer()) {
			return []string{fmt.Sprint(path, " = ancestor ", slices.Index(above, v.Pointer()))}
		}
		return dump(path, v.Elem(), append(slices.Clip(above), v.Pointer()))
	case reflect.Struct:
		for i := range v.NumField() {
			if name := v.Type().Field(i).Name; path != "" || !slices.Contains(localFields, name) {
				lines = append(lines, dump(path+"."+name, v.Field(i), above)...)
			}
		}
	case reflect.Slice:
		for i := range v.Len() {
			lines = append(lines, dump(fmt.Sprintf("%s[%d]", path, i), v.Index(i), above)...)
		}
	case reflect.Map:
		for key, value := range v.Seq2() {
			lines = append(lines, dump(fmt.Sprintf("%s[%v]", path, key), value, above)...)
		}
		slices.Sort(lines)
	default:
		return []string{fmt.Sprintf("%s = %v", path, v)}
	}
	return lines
}

func fieldsOf(m *metadata.Machine) string {
	return strings.Join(dump("", reflect.ValueOf(m), nil), "\n")
}

// scripted is an op that succeeds, or the end of a client's session.
type scripted struct {
	client    uint64
	operation wire.Operation
	body      []byte
}

func (s scripted) run(t *testing.T, m *metadata.Machine, op int) []byte {
	t.Helper()
	client := wire.ClientID{Lo: s.client}
	if s.operation == wire.OperationLogout {
		m.SessionEnded(client)
		return nil
	}
	if s.operation == metadata.OperationEndHandovers {
		require.True(t, m.HandingOver())
		s.body = metadata.HandoversBody(m.Handovers())
	}
	reply := m.Execute(&wire.Prepare{Body: s.body, Header: wire.PrepareHeader{
		Operation: s.operation, Client: client, Timestamp: uint64(1000 + op),
	}})
	code, _ := result(t, reply)
	require.Zero(t, code, "op %d", op)
	return reply
}

// lifeOfACluster makes and removes something of each kind, below and at the highest feature level.
func lifeOfACluster() []scripted {
	stream, topic := named("orders"), named("eu")
	group := body(stream, topic, named("billing"))
	permissions := body(make([]byte, 9), uint8(1), uint8(1), uint32(2), uint8(0), uint8(1),
		make([]byte, 4), uint8(0), uint8(0))
	return []scripted{
		{0, opChangePassword, body(id(0), "", hashOne)},
		{0, opCreateStream, body("gone")},
		{0, opCreateStream, body("new")},
		{0, opUpdateStream, body(named("new"), "orders")},
		{0, opDeleteStream, body(named("gone"))},
		{0, opCreateTopic, body(stream, uint32(1), "us", option("durability", 2, text("persisted")))},
		{0, metadata.OperationCreateTopic2, body(stream, uint32(3), "eu")},
		{0, opUpdateTopic, body(stream, topic, "eu", option("message_expiry", 12, uint64(60_000_000)))},
		{0, opPurgeTopic, body(stream, named("us"))},
		{0, opCreateGroup, body(stream, topic, "gone")},
		{0, opCreateGroup, body(stream, topic, "billing")},
		{0, opDeleteGroup, body(stream, topic, named("gone"))},
		{1, metadata.OperationJoinWithHandover, group},
		{2, opJoinGroup, group},
		{0, metadata.OperationLevel, []byte{metadata.LevelMax(), 0, 2}},
		{0, metadata.OperationEndHandovers, nil},
		{0, metadata.OperationLevel, []byte{metadata.LevelMax(), 1, 2}},
		{3, metadata.OperationJoinWithHandover, group},
		{0, opCreatePartitions, body(stream, topic, uint32(1))},
		{0, opUpdateTopic, body(stream, topic, "eu", option(protocol.OptionKeepUnread, 2, text("true")))},
		{2, wire.OperationLogout, nil},
		{0, opCreateUser, body("ann", hashTwo, uint8(1), uint8(1), uint32(23), permissions)},
		{0, opCreateUser, body("bob", hashOne, uint8(2), uint8(0))},
		{0, opCreateToken, body("ci", uint64(5_000_000), credentials.DigestOf("vst_ci"))},
		{0, opCreateToken, body("admin", uint64(0), credentials.DigestOf("vst_admin"))},
		{0, opDeleteToken, body("ci")},
		{0, opDeleteUser, body(named("bob"))},
		{1, protocol.OperationLeaveGroup, group},
		{0, opDeletePartitions, body(stream, topic, uint32(2))},
		{3, wire.OperationLogout, nil},
		{0, opDeleteTopic, body(stream, named("us"))},
		{0, opCreateTopic, body(stream, uint32(1), "asia")},
		{0, opDeleteStream, body(stream)},
	}
}

// The machine that restores has executed half as many ops, so it also has state to forget (R21).
func TestMetadataThatIsRestoredAtAnyOpEqualsOneThatExecutedAll(t *testing.T) {
	t.Parallel()
	for profile, script := range map[string][]scripted{
		"default": lifeOfACluster(),
		"Iggy":    append([]scripted{{0, metadata.OperationAdoptIggy, nil}}, lifeOfACluster()...),
	} {
		t.Run(profile, func(t *testing.T) {
			t.Parallel()
			whole := metadata.New(metadata.DefaultLimits())
			var replies, snapshots [][]byte
			var fields []string
			var groups [][]metadata.Group
			for op, s := range script {
				replies = append(replies, s.run(t, whole, op))
				snapshots = append(snapshots, whole.AppendSnapshot(nil))
				fields, groups = append(fields, fieldsOf(whole)), append(groups, whole.Groups())
			}
			for at := range script {
				m, followed := metadata.New(metadata.DefaultLimits()), map[wire.GroupID]metadata.Group{}
				for op, s := range script[:at/2] {
					s.run(t, m, op)
				}
				follow(followed, m.TakeChanges())
				require.NoError(t, m.Restore(snapshots[at]))
				require.Equal(t, fields[at], fieldsOf(m), "restored at op %d", at)
				follow(followed, m.TakeChanges())
				require.ElementsMatch(t, groups[at], slices.Collect(maps.Values(followed)))
				for op := at + 1; op < len(script); op++ {
					require.Equal(t, replies[op], script[op].run(t, m, op), "op %d, restored at %d", op, at)
					require.Equal(t, snapshots[op], m.AppendSnapshot(nil), "op %d, restored at %d", op, at)
				}
			}
		})
	}
}
