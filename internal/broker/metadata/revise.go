package metadata

import "github.com/viewstamp/viewstamp/impl/wire"

// OnRevise sets a function that the machine calls while it executes an op. It is called for each
// partition's group whose requests the op may affect: by a purge, a deletion, a new name or option,
// or a change of a consumer group. removed is set if the op deletes the partition. After a change
// of a user, it is called with [MetadataGroup], which means all groups. Creations are not reported,
// since nothing that was allowed before them is wrong after them (R22). The exception is the
// creation of a consumer group for which the topic keeps unread messages.
func (m *Machine) OnRevise(revised func(group wire.GroupID, removed bool)) { m.revised = revised }

// OnNewOptions sets a function that the machine calls while it executes an op, for each partition
// whose topic gets other options. Such an op is also reported to the function of OnRevise.
func (m *Machine) OnNewOptions(changed func(group wire.GroupID)) { m.newOptions = changed }

func (m *Machine) reportNewOptions(t *topic) {
	if m.newOptions == nil {
		return
	}
	for _, p := range t.partitions {
		m.newOptions(p.group)
	}
}

func (m *Machine) revise(group wire.GroupID, removed bool) {
	if m.revised != nil {
		m.revised(group, removed)
	}
}

func (m *Machine) reviseTopic(t *topic) {
	for _, p := range t.partitions {
		m.revise(p.group, false)
	}
}
