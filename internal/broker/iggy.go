package broker

import (
	"archive/zip"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"time"

	"go.uber.org/multierr"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/storage/datadir"
	"github.com/viewstamp/viewstamp/internal/storage/superblock"
)

// This file adapts requests and replies for Apache Iggy's clients, which are recognized by a login
// without a request number. The layouts of bodies are adapted on every cluster, but statuses only
// on a cluster that was created with the Iggy profile, a compatibility mode. All other clients have
// numbered logins (Session.numbered), and always get viewstamp's own layouts and statuses.

// These are codes of Apache Iggy's protocol that have no other use here.
const (
	// codeOldLogin is the login of an older protocol, which is refused with an eviction.
	codeOldLogin protocol.Code = 38
	// codeOldTokenLogin is the same with an access token.
	codeOldTokenLogin protocol.Code = 44
	// codeFlush asks for a sync of a partition, and is refused as unavailable.
	codeFlush protocol.Code = 102
	// operationTruncate is the operation in the reply to a DeleteSegments. Apache Iggy's SDKs read the
	// result only if the reply has this number.
	operationTruncate wire.Operation = 68
	// statusTooManyTopics is Apache Iggy's number for [protocol.StatusTooManyTopics].
	statusTooManyTopics protocol.Status = 2021
)

// usesIggyStatuses reports whether this is an Apache Iggy client on a cluster with the Iggy
// profile.
func (s *Session) usesIggyStatuses() bool { return !s.numbered && s.broker.meta.iggy.Load() }

func (s *Session) clientStatus(status protocol.Status) protocol.Status {
	if !s.usesIggyStatuses() {
		return status
	}
	switch status { //nolint:exhaustive // The others are the same.
	case protocol.StatusInvalidFormat:
		return protocol.StatusInvalidCommand
	case protocol.StatusStreamNameNotFound:
		return protocol.StatusStreamIDNotFound
	case protocol.StatusTopicNameNotFound:
		return protocol.StatusTopicIDNotFound
	case protocol.StatusGroupNameNotFound:
		return protocol.StatusGroupIDNotFound
	case protocol.StatusTooManyTopics:
		return statusTooManyTopics
	case protocol.StatusNoMemberID:
		return protocol.StatusFeatureUnavailable
	}
	return status
}

// isIggyNotFound reports whether the client uses Apache Iggy's statuses, and the status says that a
// stream, topic, partition or consumer group does not exist.
func (s *Session) isIggyNotFound(status protocol.Status) bool {
	status = s.clientStatus(status)
	return s.usesIggyStatuses() && (status == protocol.StatusStreamIDNotFound ||
		status == protocol.StatusTopicIDNotFound || status == protocol.StatusPartitionNotFound ||
		status == protocol.StatusGroupIDNotFound)
}

// trimBody removes the bytes that follow the last field of an Apache Iggy client's request. Apache
// Iggy ignores them, and its Node SDK sends some. trimBody returns false if a request to create or
// update a user has such bytes. In those requests the extra bytes are options, which viewstamp does
// not support for users, so the caller must refuse the request.
func (s *Session) trimBody(m *wire.Request) bool {
	if s.numbered {
		return true
	}
	code := protocol.CodeOf(m.Operation) | protocol.Code(m.Code) // One of them is 0.
	if body := protocol.RequestOf(code); body != nil {
		var refused *protocol.BodyError
		// The decoder reports surplus bytes as an error in the field "end".
		if errors.As(protocol.Decode(m.Body, body), &refused) && refused.Field == "end" {
			m.Body = m.Body[:refused.Offset]
			return code != protocol.CodeCreateUser && code != protocol.CodeUpdateUser
		}
	}
	return true
}

// adaptResult adapts the reply to an executed metadata operation.
func (s *Session) adaptResult(reply *wire.Reply) {
	var result protocol.Result
	if s.numbered || protocol.Decode(reply.Body, &result) != nil {
		return
	}
	for i := range result.Rejections {
		result.Rejections[i].Status = s.clientStatus(result.Rejections[i].Status)
	}
	result.Payload = s.adaptUsers(protocol.CodeOf(reply.Operation), result.Payload)
	reply.Body = protocol.MustAppend(nil, &result)
	if reply.Operation == protocol.OperationDeleteSegments {
		reply.Operation = operationTruncate
	}
}

func (s *Session) adaptUsers(code protocol.Code, payload []byte) []byte {
	var one protocol.UserDetails
	var all protocol.UserList
	switch {
	case s.numbered:
	case code == protocol.CodeListUsers && protocol.Decode(payload, &all) == nil:
		return protocol.MustAppend(nil, (*protocol.IggyUsers)(&all))
	case (code == protocol.CodeGetUser || code == protocol.CodeCreateUser) &&
		protocol.Decode(payload, &one) == nil:
		return protocol.MustAppend(nil, (*protocol.IggyUser)(&one))
	}
	return payload
}

// awaitCounters waits, for at most a second, until this node's replicas have executed the writes
// that it has acknowledged. Apache Iggy's clients expect a topic's counts to include their sends.
func (s *Session) awaitCounters(ctx context.Context) {
	if s.numbered {
		return
	}
	behind := map[*Group]wire.Op{}
	for hosted := range s.broker.runtime.All {
		g := groupOf(hosted)
		if op := g.acknowledged.get(); op > g.executed.get() {
			behind[g] = op
		}
	}
	for waited := time.Duration(0); len(behind) > 0 && waited < time.Second; {
		s.pause(ctx)
		waited += s.broker.config.Tick
		maps.DeleteFunc(behind, func(g *Group, op wire.Op) bool { return g.executed.get() >= op })
	}
	// These replicas have not reached the acknowledged op, which a power loss may have erased. Forget
	// that op, or every query would wait until the log has grown that far again.
	for g, op := range behind { //nolint:maporder // Each group by itself.
		g.acknowledged.forget(op)
	}
}

// diagnostics answers [protocol.CodeSnapshot] with a ZIP archive of the node's statistics and its
// list of nodes. It runs no program and reads no file, whichever kinds of reports are requested.
func (s *Session) diagnostics(ctx context.Context, body []byte) ([]byte, protocol.Status) {
	// The contents of the request are ignored. Its second byte counts the one-byte report kinds that
	// follow.
	if len(body) < 2 || len(body) < 2+int(body[1]) {
		return nil, protocol.StatusInvalidFormat
	}
	stats, status := s.stats(ctx)
	if status != protocol.StatusOK {
		return nil, status
	}
	var archive bytes.Buffer
	w := zip.NewWriter(&archive)
	file, err := w.CreateHeader(&zip.FileHeader{Name: "node.json"})
	if err == nil {
		err = json.NewEncoder(file).Encode(map[string]any{
			"cluster": s.broker.config.Cluster, "replica": s.broker.config.Replica,
			"addresses": s.broker.addresses(), "stats": stats,
		})
	}
	if multierr.Combine(err, w.Close()) != nil {
		return nil, protocol.StatusFeatureUnavailable
	}
	return archive.Bytes(), protocol.StatusOK
}

// FormattedForIggy reports whether the groups of a superblock belong to a directory that was
// formatted for the Iggy profile. The superblock stores the directory's identity as the entry of a
// pseudo-group, datadir.Identity. That entry has no use for a view, so View serves as the flag.
func FormattedForIggy(groups []superblock.GroupState) bool {
	return slices.ContainsFunc(groups, func(g superblock.GroupState) bool {
		return g.Group == datadir.Identity && g.View == 1
	})
}
