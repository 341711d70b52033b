// Package members describes which nodes a cluster has, and which of them vote (R30).
//
// A [List] is one version of that description. The log of the cluster's first group (in a broker,
// the metadata) orders the versions. Each node stores the newest one that it has heard of, and
// passes it on. A list never changes in place.
//
// The views of a group are divided into epochs, each with one set of voters (epoch.go). A list has
// the epochs that some group may still be in. The last is the target, to which each group moves by
// itself. A member that is not a voter of a group's epoch is a learner in that group. A reader is a
// member that stays a learner in all groups, because it never proposes its own promotion.
//
// The package does no I/O. docs/vsr/membership.md explains the design.
//
// # Views and epochs
//
// A view has 32 bits in frames, in the WAL, in the superblock and in the client protocol. Its upper
// bits give the epoch, so each comparison of views also orders the epochs. Epoch 0 has the first
// 16,777,216 views. Each epoch from 1 to 65,280 has the next 65,536.
//
// A cluster can change its voters 65,280 times. Each failed view change uses up a view. A group
// that had used up all views of its epoch could never commit the change to the next epoch. So after
// epoch 0, a group's view changes take longer the more of them have failed.
//
// Node numbers run from 0 to 6. A new node may get the number of a removed one, but only after
// every epoch in which that number voted is retired. The new node sends no vote in those epochs,
// not even a blank one. An address belongs to the member list, and changing it needs no epoch.
package members
