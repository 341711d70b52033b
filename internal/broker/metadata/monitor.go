package metadata

import (
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker/credentials"
)

// TokenExpiry returns when a token expires, in microseconds since 1970; 0 is never.
func (m *Machine) TokenExpiry(digest credentials.Digest) (expires uint64, found bool) {
	if t := m.tokens[digest]; t != nil {
		return t.expires, true
	}
	return 0, false
}

// Place is a partition as its users name it.
type Place struct {
	Stream    string `json:"stream"`
	Topic     string `json:"topic"`
	Partition uint32 `json:"partition"`
	// ConsumerGroups has the names of the topic's consumer groups by id. Its partitions share it.
	ConsumerGroups map[uint32]string `json:"-"`
}

// Places returns the partition of each group.
func (m *Machine) Places() map[wire.GroupID]*Place {
	places := make(map[wire.GroupID]*Place, len(m.homes))
	for _, s := range m.streams.items {
		for _, t := range s.topics.items {
			names := map[uint32]string{}
			for _, g := range t.consumers.items {
				names[g.id] = g.name
			}
			for i, p := range t.partitions {
				places[p.group] = &Place{s.name, t.name, uint32(i), names}
			}
		}
	}
	return places
}
