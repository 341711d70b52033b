package broker

import (
	"context"
	"fmt"
	"reflect"
	"regexp"
	"strings"
	"time"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/metadata"
	"github.com/viewstamp/viewstamp/internal/broker/partition"
)

// Operators need traffic counters for each partition, and a record of who changed the metadata.
// This file supplies both, for the node's metrics and log.

// Traffic is what a replica has executed since the boot.
type Traffic struct {
	// Bytes counts the bodies of all ops.
	Bytes uint64
	// Commits counts the ops that the replica prepared as primary. It stays zero without
	// Config.OnCommit.
	Commits uint64
	// CommitTime is the total time that those ops took from prepare to execution.
	CommitTime time.Duration
}

// count adds an executed op to the group's traffic.
func (g *Group) count(h *wire.PrepareHeader) {
	b := g.broker
	g.traffic.Bytes += uint64(h.BodyBytes())
	if b.config.OnCommit != nil && h.Replica == b.config.Replica && h.Timestamp >= b.started {
		took := time.Duration(max(b.env.Clock.Now(), h.Timestamp)-h.Timestamp) * time.Microsecond
		g.traffic.Commits, g.traffic.CommitTime = g.traffic.Commits+1, g.traffic.CommitTime+took
		b.config.OnCommit(took)
	}
}

// Traffic returns what the group has executed here.
func (g *Group) Traffic() Traffic { return g.traffic }

// Partition returns the group's state machine if it is that of a partition, or else nil.
func (g *Group) Partition() *partition.Machine {
	m, _ := g.retention.machine.(*partition.Machine)
	return m
}

// Places returns the partition of each group, by the metadata that this node has executed.
//
// Errors: the context ends.
func (b *Broker) Places(ctx context.Context) (map[wire.GroupID]*metadata.Place, error) {
	var places map[wire.GroupID]*metadata.Place
	if err := b.meta.do(ctx, func() { places = b.meta.machine.Places() }); err != nil {
		return nil, err
	}
	return places, nil
}

// audit logs a request that has changed the metadata. It shows names and ids, and no secret.
func (s *Session) audit(m *wire.Request, reply *wire.Reply) {
	var result protocol.Result
	code := protocol.CodeOf(m.Operation)
	body := protocol.RequestOf(code)
	if body == nil || code == protocol.CodeJoinGroup || code == protocol.CodeLeaveGroup {
		return
	}
	decoded := protocol.Decode(m.Body, body) == nil && protocol.Decode(reply.Body, &result) == nil
	if !decoded || len(result.Rejections) > 0 {
		return
	}
	attributes := []any{"change", code.String(), "by_user", s.user, "address", s.conn.address}
	for _, field := range []string{"Stream", "Topic", "Group", "User", "Name", "Options", "Count"} {
		value := reflect.Indirect(reflect.ValueOf(body).Elem().FieldByName(field))
		if !value.IsValid() || value.IsZero() {
			continue
		}
		text := fmt.Sprint(value)
		if id, is := value.Interface().(protocol.Identifier); is {
			if text = id.Name; id.Kind == protocol.ByID {
				field, text = field+"_id", id.String()
			}
		}
		attributes = append(attributes, strings.ToLower(field), text)
	}
	if u, is := body.(*protocol.UpdateUser); is && u.Status != nil {
		attributes = append(attributes, "active", *u.Status == protocol.UserActive)
	} else if u, is := body.(*protocol.UpdatePermissions); is {
		all := notGranted.ReplaceAllString(fmt.Sprintf("%+v", u.Permissions), "")
		attributes = append(attributes, "permissions", fmt.Sprintf("%.2000s", all))
	}
	s.broker.config.Log.Info("administrative change", attributes...)
}

// notGranted matches the permissions that are not granted in a printed [protocol.Permissions].
var notGranted = regexp.MustCompile(` ?\w+:(false|\[\])|:true|GlobalPermissions:|&`)
