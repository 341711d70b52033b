package nodes

import (
	"fmt"

	"github.com/viewstamp/viewstamp/impl/protocol"
	"github.com/viewstamp/viewstamp/impl/vsr"
	"github.com/viewstamp/viewstamp/impl/wire"
	"github.com/viewstamp/viewstamp/internal/broker"
	"github.com/viewstamp/viewstamp/internal/broker/metadata"
	"github.com/viewstamp/viewstamp/internal/broker/partition"
	"github.com/viewstamp/viewstamp/internal/broker/topicconfig"
	"github.com/viewstamp/viewstamp/internal/runtime/statemachine"
)

// A run is too short to spend on its setup. So before the first op, the metadata already has an
// access token, and a topic with one partition for each group that has clients.

const (
	// rootToken is the root user's access token. Hashing a password would take longer than a whole
	// run.
	rootToken = "a token of simulated clients"
	// trimmedExpiry is the age at which a trimmed partition's messages expire, in microseconds. That
	// is 300 ticks, so messages expire several times in a run.
	trimmedExpiry = 3_000_000
)

// groupsStream is the stream of those topics.
var groupsStream = protocol.Named("groups")

// initialGroups returns how many groups exist from the start, including the metadata.
func (p *plan) initialGroups() wire.GroupID {
	if p.space.creation > 0 {
		return wire.GroupID(len(p.shape.policies) - 1)
	}
	return wire.GroupID(len(p.shape.policies))
}

// topicOf returns the request that creates a group's topic. Groups are numbered in the order of
// their creation. A replicated topic names no policy, like the ops of earlier releases.
func (p *plan) topicOf(group wire.GroupID) *protocol.CreateTopic {
	topic := &protocol.CreateTopic{Stream: groupsStream, Name: groupKey(group), Partitions: 1}
	form := p.settings.topicForms >> (2 * group % 64)
	if p.shape.policies[group] == vsr.PolicyPersisted {
		persisted := persistedOption
		if form&1 != 0 { // One log has both, so persisted offsets make the messages persisted too.
			persisted.Key = protocol.OptionOffsetDurability
		}
		topic.Options = append(topic.Options, persisted)
	}
	if p.shape.workloads[group] == (trimmedLog{}) {
		expiry := protocol.NumberOption(protocol.OptionExpiry, trimmedExpiry)
		topic.Options = append(topic.Options, expiry)
		if form&2 != 0 && p.upgrade == upgradeDone {
			topic.Options = append(topic.Options, protocol.TextOption(protocol.OptionKeepUnread, "true"))
		}
	}
	return topic
}

// These options give a topic its policy.
var (
	persistedOption  = protocol.TextOption(protocol.OptionDurability, topicconfig.Persisted.String())
	replicatedOption = protocol.TextOption(protocol.OptionDurability, topicconfig.Replicated.String())
)

// seedMetadata executes the setup on an empty metadata machine.
func (p *plan) seedMetadata(m *metadata.Machine) {
	execute := func(user uint32, operation wire.Operation, body []byte) {
		var r protocol.Result
		result := m.Execute(&wire.Prepare{
			Header: wire.PrepareHeader{Operation: operation, UserID: user}, Body: body,
		})
		if err := protocol.Decode(result, &r); err != nil || len(r.Rejections) > 0 {
			panic(fmt.Sprintf("nodes: initial metadata: %s: %v %v", operation, r.Rejections, err))
		}
	}
	if p.upgrade == upgradeDone {
		for node := range p.shape.replicas {
			execute(rootUser, metadata.OperationLevel,
				[]byte{metadata.LevelMax(), byte(node), byte(p.shape.replicas)})
		}
	}
	if p.clients.connections+p.clients.actors > 0 {
		execute(rootUser, protocol.OperationCreateToken, tokenBody(rootToken))
	}
	if len(p.shape.policies) > 1 {
		execute(rootUser, protocol.OperationCreateStream,
			protocol.MustAppend(nil, &protocol.CreateStream{Name: "groups"}))
	}
	for group := metadataGroup + 1; group < p.initialGroups(); group++ {
		execute(rootUser, metadata.OperationCreateTopic2, protocol.MustAppend(nil, p.topicOf(group)))
	}
	if p.clients.actors > 0 {
		seedActors(execute)
	}
}

// Metadata implements broker.Machines. In a run without a metadata workload, the first group gets
// another state machine. The broker's metadata then never changes after the setup.
func (p *process) Metadata(m *metadata.Machine) broker.Machine {
	p.s.plan.seedMetadata(m)
	return p.firstMachine(m)
}

// firstMachine returns the state machine of the first group.
func (p *process) firstMachine(m *metadata.Machine) broker.Machine {
	if p.s.plan.hasMetadata() {
		observed := &metadataMachine{Machine: m, executionObserver: p.newObserver(metadataGroup)}
		return broker.Machine{Replicated: observed, Metadata: m}
	}
	return p.machine(metadataGroup, partition.Config{Disk: p.Disk, PollBytes: 4 << 20})
}

// Partition implements broker.Machines.
func (p *process) Partition(config partition.Config) broker.Machine {
	p.s.check.groups[config.Segments.Group].partition = config
	return p.machine(config.Segments.Group, config)
}

// hasMetadata reports whether the first group runs the metadata workload.
func (p *plan) hasMetadata() bool { return p.shape.workloads[metadataGroup] == metadataWorkload{} }

// machine returns a new observed state machine for a register or a partition.
func (p *process) machine(group wire.GroupID, config partition.Config) broker.Machine {
	if p.s.workloadOf(group) == (register{}) {
		machine, _ := statemachine.NewRegister().(*statemachine.Register) // It has no other type.
		observed := registerMachine{Register: machine, executionObserver: p.newObserver(group)}
		if p.s.streams(group) {
			return broker.Machine{Replicated: &streamedRegisters{registerMachine: observed, p: p}}
		}
		return broker.Machine{Replicated: &observed}
	}
	config.Segments = segmentConfig(group)
	config.Partition += p.renumbered
	observed := &partitionMachine{
		Machine: partition.New(config), executionObserver: p.newObserver(group),
		damaged: p.damage.segments,
	}
	return broker.Machine{Replicated: observed, Partition: observed.Machine}
}

func (p *process) newObserver(group wire.GroupID) executionObserver {
	return executionObserver{check: &p.s.check, process: p.ID, group: group}
}
