package metadata

import (
	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/wire"
)

// A primary refuses partitions for which it has no memory, before they enter the log. This file
// tells it what a request would add. Execution uses nothing of this file.

// Growth is what a request would add to the cluster.
type Growth struct {
	// Partitions is the number of new partitions that the request asks for.
	Partitions int
	// Refused is set if the request would fail in the present state for a reason that its sender
	// should learn first: it names nothing, the user may not send it, or its topic exists.
	Refused bool
}

// Partitions returns the number of partitions of all topics.
func (m *Machine) Partitions() int { return len(m.homes) }

// GrowthOf returns what a user's request would add, given its form in the log.
func (m *Machine) GrowthOf(operation wire.Operation, user uint32, body []byte) Growth {
	switch operation { //nolint:exhaustive // No other operation adds partitions.
	case protocol.OperationCreateTopic, OperationCreateTopic2, OperationCreateTopic3:
		var r protocol.CreateTopic
		if protocol.Decode(body, &r) != nil {
			return Growth{}
		}
		s, status := m.findStream(r.Stream)
		refused := status != protocol.StatusOK || !m.allowed(user, actCreateTopic, s, nil)
		if !refused {
			_, refused = s.topics.byName(r.Name)
		}
		return Growth{Partitions: int(r.Partitions), Refused: refused}
	case protocol.OperationCreatePartitions:
		var r protocol.ChangePartitions
		if protocol.Decode(body, &r) != nil {
			return Growth{}
		}
		t, status := m.findTopic(protocol.TopicRef{Stream: r.Stream, Topic: r.Topic})
		refused := status != protocol.StatusOK || !m.allowed(user, actChangeTopic, t.stream, t)
		return Growth{Partitions: int(r.Count), Refused: refused}
	}
	return Growth{}
}
