// Package consumergroups is the Go model of spec/ConsumerGroups.tla. Package explore
// can search it. It has the module's [State], actions, mutants and properties, and at equal bounds
// the same labelled state graph. It imports no production code.
//
// It models the members of a group, their order, their partitions and the generation, as a function
// of the committed log (R5). It includes the end of a session (R18), checkpoints and restarts
// (R17). There is one topic with one group, and there are no views, network, request numbers or
// polls.
//
// # Invariants
//
//   - OneReader: if the group has a member that is present, each partition is assigned to exactly
//     one.
//   - MembersLive: each member has a session.
//   - EndsForAReason: a member stays until it leaves, logs out or is evicted.
//   - MemberOnce: a client appears once in the list of members.
//   - IDsOnce: an id is never reused.
//   - GroupsEqual: replicas and checkpoints at the same op have equal groups.
//   - GenerationTells: each generation has one assignment of partitions.
//   - GenerationRises: the generation never decreases.
//   - FewestMoves: with Config.Sticky, the shares are balanced and no partition moves in vain. With
//     Config.Absences, an absent member keeps its share.
package consumergroups
