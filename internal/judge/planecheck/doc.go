// Package planecheck checks that a history of metadata operations and partition requests on one
// topic is linearizable (R22).
//
// The models of package linearizability cover one replica group each, so they accept a send that
// a purge deletes although the purge was acknowledged first. This model has one state for both
// planes: the topic, its first partition with its messages, a consumer group with its members and
// its offset, and the permission of one restricted user.
//
// The cluster ends a membership by itself when the member is absent for too long. The model
// therefore always accepts the answer [NotMember], and drops the member at that point. It does not
// judge the assignment among several members. A lone member may lack a partition that was created,
// or given up by its owner, while that member was absent. The model has no segments and no expiry.
//
// [Check] searches with Porcupine under a bound on steps, so a verdict is the same on any machine.
// It then replays the order of a pass on the model.
package planecheck
