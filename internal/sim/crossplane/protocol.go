package crossplane

import (
	"fmt"

	"github.com/viewstamp/viewstamp/impl/batch"
	"github.com/viewstamp/viewstamp/impl/client"
	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/internal/judge/planecheck"
)

var (
	topic  = protocol.TopicRef{Stream: protocol.Named(Stream), Topic: protocol.Named("t")}
	group  = protocol.GroupRef{Stream: topic.Stream, Topic: topic.Topic, Group: protocol.Named("g")}
	one    = protocol.ChangePartitions{Stream: topic.Stream, Topic: topic.Topic, Count: 1}
	offset = protocol.GetOffset{
		Consumer: protocol.Consumer{Kind: protocol.Group, ID: group.Group},
		Stream:   topic.Stream, Topic: topic.Topic, Partition: protocol.InPartition(0),
	}
)

func requestOf(code protocol.Code, body protocol.Body) client.Request {
	return client.Request{Code: code, Body: protocol.MustAppend(nil, body)}
}

func permit(may bool) client.Request {
	return requestOf(protocol.CodeUpdatePermissions, &protocol.UpdatePermissions{
		User: protocol.Named(Guest), Permissions: &protocol.Permissions{
			GlobalPermissions: protocol.GlobalPermissions{Poll: may, Send: may},
		},
	})
}

// fixed are the requests that are always the same.
//
//nolint:exhaustive // The other keys have no entry.
var fixed = map[planecheck.Kind]client.Request{
	planecheck.CreateTopic: requestOf(protocol.CodeCreateTopic, &protocol.CreateTopic{
		Stream: topic.Stream, Name: topic.Topic.Name, Partitions: 1,
		Options: []protocol.Option{protocol.TextOption(protocol.OptionDurability, "persisted")},
	}),
	planecheck.DeleteTopic:     requestOf(protocol.CodeDeleteTopic, &topic),
	planecheck.Lookup:          requestOf(protocol.CodeGetTopic.Linearizable(), &topic),
	planecheck.Purge:           requestOf(protocol.CodePurgeTopic, &topic),
	planecheck.AddPartition:    requestOf(protocol.CodeCreatePartitions, &one),
	planecheck.RemovePartition: requestOf(protocol.CodeDeletePartitions, &one),
	planecheck.CreateGroup: requestOf(protocol.CodeCreateGroup,
		&protocol.CreateGroup{Stream: topic.Stream, Topic: topic.Topic, Name: group.Group.Name}),
	planecheck.DeleteGroup: requestOf(protocol.CodeDeleteGroup, &group),
	planecheck.Join:        requestOf(protocol.CodeJoinGroup, &group),
	planecheck.Leave:       requestOf(protocol.CodeLeaveGroup, &group),
	planecheck.Grant:       permit(true),
	planecheck.Revoke:      permit(false),
	planecheck.Load:        requestOf(protocol.CodeGetOffset.Linearizable(), &offset),
	planecheck.Poll: requestOf(protocol.CodePoll.Linearizable(), &protocol.Poll{
		Consumer: protocol.Consumer{Kind: protocol.Single, ID: protocol.ID(1)},
		Stream:   topic.Stream, Topic: topic.Topic, Partition: offset.Partition,
		Strategy: protocol.FromFirst, Count: 1 << 20,
	}),
}

// request encodes the open operation.
func (a *Actor) request() client.Request {
	if r, known := fixed[a.open.Kind]; known {
		return r
	}
	if a.open.Kind == planecheck.Store {
		return requestOf(protocol.CodeStoreOffset,
			&protocol.StoreOffset{GetOffset: offset, Offset: a.open.Offset, Quorum: true})
	}
	var b batch.Builder
	if err := b.Append(batch.Message{Timestamp: 1, Payload: []byte(a.open.Messages[0])}); err != nil {
		panic(err) // It is a few bytes.
	}
	send := protocol.Send{
		Stream: topic.Stream, Topic: topic.Topic, Messages: 1, Batch: b.Bytes(),
		Partitioning: protocol.Partitioning{Kind: protocol.ToPartition},
	}
	if a.attached.Session == 0 {
		return requestOf(protocol.CodeSend, &send)
	}
	r := requestOf(protocol.CodeSendNumbered, &protocol.NumberedSend{
		Producer: a.producer, Session: a.attached.Session, Number: a.last + 1, Send: send,
	})
	r.Repeat, r.Incarnation = true, a.attached.Incarnation
	return r
}

// refusals are the statuses that the workload can meet.
//
//nolint:exhaustive // The other keys have no entry.
var refusals = map[protocol.Status]planecheck.Result{
	protocol.StatusTopicExists:       planecheck.Exists,
	protocol.StatusGroupExists:       planecheck.Exists,
	protocol.StatusTopicNameNotFound: planecheck.NoTopic,
	protocol.StatusPartitionNotFound: planecheck.NoPartition,
	protocol.StatusInvalidPartitions: planecheck.NoPartition,
	protocol.StatusGroupNameNotFound: planecheck.NoGroup,
	protocol.StatusInvalidOffset:     planecheck.NoOffset,
	protocol.StatusMemberNotFound:    planecheck.NotMember,
	protocol.StatusNotAssigned:       planecheck.NotAssigned,
	protocol.StatusUnauthorized:      planecheck.Denied,
	protocol.StatusPartitionReplaced: failed,
	protocol.StatusProducerExpired:   failed,
}

func resultOf(o *client.Outcome) (planecheck.Result, error) {
	result, known := refusals[o.Status]
	switch {
	case o.Verdict == client.Succeeded:
		return planecheck.OK, nil
	case o.Verdict == client.Unknown:
		return planecheck.Unknown, nil
	case !known:
		return failed, o.Err()
	}
	return result, nil
}

// read fills in the answer of the open operation.
func (a *Actor) read(payload []byte) error {
	switch o := &a.open; {
	case o.Kind == planecheck.Lookup && len(payload) == 0:
		o.Result = planecheck.NoTopic
	case o.Kind == planecheck.Load && len(payload) == 0:
		o.Result = planecheck.NoOffset
	case o.Kind == planecheck.Load:
		var reply protocol.OffsetReply
		err := protocol.Decode(payload, &reply)
		o.Offset = reply.Stored
		return err
	case o.Kind == planecheck.Poll:
		return readPoll(o, payload)
	case o.Kind == planecheck.Send:
		var reply protocol.SendReply
		if protocol.Decode(payload, &reply) != nil || len(reply.Confirmations) != 1 {
			return fmt.Errorf("a send is answered with %x, expected one confirmation", payload)
		}
		o.Offset = reply.Confirmations[0].BaseOffset
		a.offset, a.last = o.Offset, a.last+1
	}
	return nil
}

func readPoll(o *planecheck.Operation, payload []byte) error {
	var reply protocol.PollReply
	if err := protocol.Decode(payload, &reply); err != nil {
		return err
	}
	for rest := reply.Batches; len(rest) > 0; {
		b, behind, err := batch.DecodeFirst(rest)
		if err != nil {
			return err
		}
		if rest = behind; len(o.Messages) == 0 {
			o.Offset = b.First()
		}
		for m := range b.Messages() {
			o.Messages = append(o.Messages, string(m.Payload))
		}
	}
	return nil
}
